import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation, Language } from '../calls/invocation.ts'
import { FAMILIES } from '../families/families.ts'
import type { TargetDecision } from '../includes/default-search-path.ts'
import { matchOption, type OptionMatch } from '../option-allowlist/option.ts'
import { driverCommands, withoutTemporaryName } from './driver-commands.ts'
import { type DriverCall, type Drivers, dryRunOf } from './drivers.ts'

// A driver's decision is the commands that it would run for a set of options, without their paths. It shows the effect
// of whatever the driver finds on its machine, so nobody has to list what that may be.

/** Digests the decision in the output of `-###` or `-v`. Paths are left out, because input trees account for them. */
export function decisionIn(printed: string): Sha256Hex {
  const commands = driverCommands(printed.replace(/^#include .*/ms, '')).map((command) => {
    const args = withoutTemporaryName(command.slice(1))
    const takesPath = (at: number) => PATH_OPTION.test(args[at] ?? '') || /^(?!-).*[\\/]/.test(args[at + 1] ?? '')
    return args.filter((arg, at) => !/[\\/]/.test(arg) && !takesPath(at) && !takesPath(at - 1))
  })
  return sha256(JSON.stringify(commands.filter((args) => args.length > 0)))
}

/** Their values may be relative, and have no slash. */
const PATH_OPTION = /^-(?:isysroot|resource-dir)$/

/** The arguments that make a driver print its decision for a command line, whose response files must be expanded. */
export function dryRunArgs(family: CompilerFamily, args: readonly string[], language: Language): readonly string[] {
  return dryRunOf(decidingOptions(family, args).flat(), language)
}

/**
 * The options that a driver interprets, each with its value. Those that it only passes on are left out: they vary from
 * source to source, and preprocessed mode does not send them all.
 */
export function decidingOptions(family: CompilerFamily, args: readonly string[]): readonly (readonly string[])[] {
  const options: (readonly string[])[] = []
  for (let at = 0; at < args.length && args[at] !== '--';) {
    const match = matchOption(FAMILIES[family].driver.options, args, at)
    const option = args.slice(at, at + (match?.argCount ?? 1))
    if (isDeciding(option.join(' '), match)) options.push(option)
    at += option.length
  }
  return options
}

function isDeciding(option: string, match: OptionMatch | undefined): boolean {
  if (SELECTS_INSTALLATION.test(option)) return true
  if (match === undefined || 'local' in match.meaning) return /^-./.test(option)
  const { meaning } = match
  if (PASSED_ON.test(option)) return false
  if ('role' in meaning) return meaning.role === 'architecture'
  return (meaning.stage === 'compile' || meaning.stage === 'both') && meaning.names === undefined
}

/** Options for headers and libraries that also tell clang which runtime library or SDK the code will run with. */
export const SELECTS_INSTALLATION = /^-(?:-sysroot|isysroot|-gcc-|resource-dir|-?rtlib=)/
/** Macros, directories, warnings and names differ from file to file, and each set of them would cost a query. */
export const NAMES_INPUT =
  /^-(?:[DUIFLlW]|i|-(?:include|imacros|define-macro|undefine-macro)|f[\w-]+(?:-map|-seed|-file)=)/
const PASSED_ON = /^-(?:W|frandom-seed=|f[\w-]+-(?:prefix-map=|compilation-dir))|[\\/]/

/** Whether a driver's output is for arm64 Linux, where clang calls libgcc for atomics if it finds a recent gcc. */
export function mayCallLibgccAtomics(printed: string): boolean {
  return /^Target: (?:aarch64|arm64)\S*-linux(?!-android)/m.test(printed)
}

export interface DecisionQuery extends DriverCall {
  readonly invocation: Pick<CompileInvocation, 'family' | 'args' | 'language' | 'environment' | 'confirmedBy'>
  /** From the compile's input tree, if it has one. */
  readonly target: TargetDecision | undefined
}

/** A digest of the decisions of the client's driver, which a worker has to confirm. Undefined if the driver does not answer. */
export function driverDecision(drivers: Drivers, query: DecisionQuery): Promise<Sha256Hex | undefined> {
  const { invocation, target } = query
  const { family, args, language, environment, confirmedBy } = invocation
  const dryRun = {
    kind: 'decision',
    inputs: [target?.digest, target?.gcc?.installation],
    dependsOn: 'installation',
    args: dryRunArgs(family, args, language),
    variables: environment?.variables,
  } as const
  return drivers.ask({ ...query, confirmedBy }, dryRun, ({ stderr }) => decisionIn(stderr))
}
