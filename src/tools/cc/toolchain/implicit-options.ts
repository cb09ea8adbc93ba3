import { delimiter, isAbsolute } from 'node:path'
import type { Clock } from '../../../base/clock.ts'
import { oncePerObject } from '../../../base/collections/memoize.ts'
import { disk } from '../../../inputs/reads.ts'
import { findInPath, pathFolders } from '../../../toolchain/toolchain-driver.ts'
import { isAppleTarget, targetOf } from '../calls/call-target.ts'
import type { CompileInvocation, Invocation } from '../calls/invocation.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { SELECTED_SPECS } from '../cause-advice.ts'
import { FAMILIES } from '../families/families.ts'
import { matchOption } from '../option-allowlist/option.ts'
import { type OptionsCall, type OptionsComponents, withConfigOptions } from './config-options.ts'
import { NAMES_INPUT } from './driver-decision.ts'
import { dryRunOf } from './drivers.ts'
import { EnvironmentEffects, type EnvironmentEffectsComponents } from './environment-effects.ts'
import { withoutSpecsFiles } from './specs-files.ts'

export type ImplicitOptionsComponents = OptionsComponents &
  EnvironmentEffectsComponents & { readonly clock: Pick<Clock, 'now'> }

/** Accounts for what a driver takes from `-B`, gcc's specs files, clang's configuration files and the environment. */
export class ImplicitOptions {
  readonly #components: ImplicitOptionsComponents
  readonly #effects: EnvironmentEffects

  constructor(components: ImplicitOptionsComponents) {
    this.#components = components
    this.#effects = new EnvironmentEffects(components)
  }

  /** A command line that means the same on every machine as the call does locally, or else one that stays local. */
  async plain(given: OptionsCall): Promise<readonly string[]> {
    const call = { ...given, args: await withoutIdlePrefixes(this.#components, given) }
    if (readsSpecs(call)) return withoutSpecsFiles(this.#components, call)
    return this.#withSdk(call, await withConfigOptions(this.#components, call))
  }

  /** The compile with the files that its options make the driver read, and with the effect of its environment. */
  async withInputs(call: OptionsCall, given: CompileInvocation): Promise<Invocation> {
    const invocation = readsSpecs(call) ? await this.#withSelectedSpecs(call, given) : given
    if (invocation === undefined) return { kind: 'local', reason: 'host-specific', cause: SELECTED_SPECS, light: false }
    const { effect, confirmedBy } = await this.#effects.of(call, invocation)
    if (effect === undefined) return confirmedBy === undefined ? invocation : { ...invocation, confirmedBy }
    const cause = Object.keys(effect.variables).join(', ')
    if (effect.facts !== undefined) return { ...invocation, environment: effect, confirmedBy }
    return { kind: 'local', light: false, ...(cause ? { reason: 'environment', cause } : { reason: 'host-specific' }) }
  }

  /**
   * Follows `Darwin::AddDeploymentTarget` in clang's driver. The option goes first, because an explicit `-isysroot`
   * overrides the variable.
   */
  #withSdk({ env, cwd, toolchain }: OptionsCall, args: readonly string[]): readonly string[] {
    const sdk = env.get('SDKROOT')
    if (sdk === undefined) return args
    const expanded = expandResponseFiles(args, cwd, this.#components.files)
    if (typeof expanded === 'string' || !isAppleTarget(targetOf(expanded, toolchain.target))) return args
    const isTaken = isAbsolute(sdk) && sdk !== '/' && this.#components.files.exists(sdk)
    const isOverridden = expanded.some((arg) => arg.startsWith('-isysroot'))
    return isTaken && !isOverridden && !recordsCommandLine(expanded) ? ['-isysroot', sdk, ...args] : args
  }

  /**
   * Finds the specs files that a compile's options make gcc's driver read, such as `device-specs/specs-atmega328p` for
   * `-mmcu=atmega328p`. They become files of the input tree: so they are part of the action key, a worker compares them
   * with its own, and a shipped toolchain gets them with the compile. Undefined if they are unknown, or make the compiler
   * read or run further files.
   */
  async #withSelectedSpecs(call: OptionsCall, invocation: CompileInvocation): Promise<CompileInvocation | undefined> {
    const { drivers, clock } = this.#components
    const options = withoutInputs(invocation.options)
    const variables = { LIBRARY_PATH: call.env.get('LIBRARY_PATH') }
    const run = await drivers.run(call, { args: dryRunOf(options, invocation.language), variables })
    if (run === undefined) return undefined
    const { read, passed, stamp, isSettled } = run.files
    if (read.length + passed.length === 0) return invocation
    // What the driver reads without any option is part of the toolchain's identity.
    const always = (await drivers.run(call, { args: dryRunOf([], 'c') }))?.files
    if (always === undefined) return undefined
    const paths = [...read, ...passed].filter((path) => !always.read.includes(path) && !always.passed.includes(path))
    if (paths.length === 0) return invocation
    const added = run.commands.flatMap((command) => command.slice(1))
    if (added.some((arg) => READS_MORE.test(arg) && !options.includes(arg))) return undefined
    const state = JSON.stringify([stamp, isSettled || clock.now()])
    // Preprocessed source would be compiled with the worker's own specs files.
    return { ...invocation, specs: { paths, state }, needsTree: invocation.needsTree ?? 'extra-input' }
  }
}

const withoutInputs = oncePerObject((options: CompileInvocation['options']) =>
  options.flatMap(({ args }) => (NAMES_INPUT.test(args[0] ?? '') ? [] : args)),
)

function readsSpecs({ family }: OptionsCall): boolean {
  return FAMILIES[family].driver.implicitOptions === 'specs-files'
}

/** The include scanner and the option allowlist do not see what a specs file adds. */
const READS_MORE = /^(?:@|-(?:include|imacros|fplugin|fprofile-use|fauto-profile))/

/**
 * Drops `-B` options that do not affect a compile. Wrappers such as Nix's add them to every call, for the linker and
 * the start-up files. We compare the driver's `-###` output with and without them.
 */
export async function withoutIdlePrefixes(
  { drivers, files }: OptionsComponents,
  call: OptionsCall,
): Promise<readonly string[]> {
  const { family, toolchain, args, cwd, env } = call
  if (!args.some((arg) => arg.startsWith('-B') || arg.startsWith('@'))) return args
  const expanded = expandResponseFiles(args, cwd, files)
  if (typeof expanded === 'string' || recordsCommandLine(expanded)) return args
  const { prefixes, rest } = withoutPrefixes(family, expanded)
  if (prefixes.length === 0 || !prefixes.every(isAbsolute)) return args
  const invocation = parseInvocation({ ...call, args: rest }, files)
  if (invocation.kind === 'local' || invocation.mode === 'link') return args
  const present = prefixes.flatMap((prefix) => searchedPaths(prefix, toolchain.target)).filter((at) => disk.exists(at))
  // A specs file, or what lies in a directory for the target, could change without our noticing.
  if (present.some((path) => path.endsWith('specs') || path.endsWith(toolchain.target))) return args

  const folders = pathFolders(env.get('PATH'), cwd)
  const options = invocation.options.flatMap(({ args, stage }) => (stage === 'macro' ? [] : args))
  const query = {
    kind: 'prefixes',
    inputs: present,
    dependsOn: 'installation',
    args: dryRunOf([...prefixes.map((prefix) => `-B${prefix}`), ...options], invocation.language),
    variables: { PATH: folders.join(delimiter) },
  } as const
  // The programs with and without the prefixes, if they get the same arguments.
  const programs = await drivers.ask(call, query, async (wanted, runAgain) => {
    const actual = await runAgain(dryRunOf(options, invocation.language))
    if (wanted.exitCode !== 0 || actual?.exitCode !== 0 || wanted.commands.length === 0) return undefined
    const [one, other] = [wanted, actual].map(({ commands }) => JSON.stringify(commands.map((each) => each.slice(1))))
    return one === other ? wanted.commands.map(([program], at) => [program, actual.commands[at]?.[0]]) : undefined
  })
  return programs?.every(([one = '', other = '']) => isSameProgram(one, other, folders)) ? rest : args
}

function withoutPrefixes(family: OptionsCall['family'], args: readonly string[]) {
  const prefixes: string[] = []
  const rest: string[] = []
  for (let at = 0; at < args.length;) {
    const match = matchOption(FAMILIES[family].driver.options, args, at)
    const end = at + (match?.argCount ?? 1)
    if (match?.name === '-B') prefixes.push(match.value ?? '')
    else rest.push(...args.slice(at, end))
    at = end
  }
  return { prefixes, rest }
}

/** What a driver looks for under a prefix when it compiles. A prefix need not be a directory. */
export function searchedPaths(prefix: string, target: string): readonly string[] {
  const programs = ['cc1', 'cc1plus', 'as', 'objcopy'].flatMap((name) => [name, `${target}-${name}`])
  const names = [...programs, 'specs', 'include', 'include-fixed', target]
  const starts = prefix.endsWith('/') ? [prefix] : [prefix, `${prefix}/`]
  return starts.flatMap((start) => names.map((name) => start + name))
}

function isSameProgram(one: string, other: string, folders: readonly string[]): boolean {
  if (one === other) return true
  const paths = [one, other].map((name) => (isAbsolute(name) ? name : findInPath(name, folders)))
  const [first, second] = paths.map((path) => path && disk.realPath(path))
  return first !== undefined && first === second
}
