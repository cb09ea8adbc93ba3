import { withCause } from '../../../action/local-reason.ts'
import { OUTPUTS_MAX } from '../../../base/limits/limits.ts'
import { baseName, isDevice, isFileName, withSuffix } from '../../../base/paths/file-name.ts'
import { compilerFamily, isCxxDriver } from '../../../toolchain/compiler-names.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { LOCAL_REASONS } from '../../reasons.ts'
import type { CommandLine } from '../calls/classified-line.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import { dependencyOutput } from '../calls/dependency-options.ts'
import { unsafeLinkOption } from './link-args.ts'

/** A compiler call that a peer of another platform runs in full, including the link. */
export interface ProgramCall extends Pick<CommandLine, 'mode' | 'sources' | 'options'> {
  /** Inputs other than sources, such as objects and archives, as given on the command line. */
  readonly inputs: readonly string[]
  /** All files that the call may write. The first is always written. */
  readonly outputs: readonly string[]
}

export type ReadProgramCall = ProgramCall | { readonly refused: string }

/** The family whose options a tool accepts. `cc` and `c++` are assumed to be gcc. */
export function familyOf(tool: string): CompilerFamily {
  return compilerFamily(tool) ?? 'gcc'
}

/**
 * Parses a call, or returns the reason why it cannot run remotely. The client uses it to find the inputs, and the
 * worker to validate the untrusted request. Response files in `args` must already be expanded.
 */
export function readProgramCall(tool: string, family: CompilerFamily, args: readonly string[]): ReadProgramCall {
  const commandLine = parseCommandLine(family, args, isCxxDriver(tool))
  const { asks, mode, sources, options, linkerInputs, namedInputs, precompiled } = commandLine
  if (asks) return { mode, sources: [], options, inputs: [], outputs: [] }
  const why = refusalReason(commandLine)
  if (why !== undefined) return { refused: why }
  const outputs = outputsOf(family, commandLine)
  if (outputs === undefined || outputs.length > OUTPUTS_MAX)
    return { refused: 'has outputs that cannot all be returned from a peer' }
  return { mode, sources, options, inputs: [...linkerInputs, ...namedInputs, ...precompiled], outputs }
}

function refusalReason(commandLine: CommandLine): string | undefined {
  const { refusal, sources, linkerInputs, readsStdin, mode, options, precompiles, profilesUsed } = commandLine
  if (refusal !== undefined) return withCause(LOCAL_REASONS[refusal].why, commandLine.refusedOption)
  if (readsStdin) return LOCAL_REASONS['stdin-source'].why
  if (precompiles) return LOCAL_REASONS['precompiled-header'].why
  if (profilesUsed.length > 0) return LOCAL_REASONS.profile.why
  if (sources.length === 0 && (linkerInputs.length === 0 || mode !== 'link')) return LOCAL_REASONS['no-source'].why
  if (mode === 'preprocess' && sources.length > 1) return LOCAL_REASONS['several-sources'].why
  const names = [...sources.map(({ name }) => name), ...linkerInputs]
  if (!names.every((name) => isFileName(name) && !isDevice(name))) return LOCAL_REASONS['stdin-source'].why
  const unsafeOption = unsafeLinkOption(options)
  return unsafeOption === undefined
    ? undefined
    : `has a linker option that is not known to be safe on a peer: ${unsafeOption}`
}

const SUFFIX = { object: '.o', assembly: '.s' } as const

function outputsOf(family: CompilerFamily, commandLine: CommandLine): readonly string[] | undefined {
  const { mode, sources, output, suffixes, namedOutputs, dependencies } = commandLine
  if (mode === 'preprocess') return [...(output === undefined ? [] : [output])]
  const main =
    mode === 'link'
      ? [output ?? 'a.out']
      : sources.map(({ name }) => output ?? withSuffix(baseName(name), SUFFIX[mode]))
  const [source] = sources
  if (new Set(main).size < main.length || !main.every((name) => isFileName(name) && !isDevice(name))) return undefined
  const lists = dependencies.headers !== undefined || dependencies.file !== undefined
  const depends = source && lists ? dependencyOutput(dependencies, { family, source: source.name, output }) : undefined
  const writesMore = suffixes.length + namedOutputs.length > 0
  if (depends === 'unclear' || ((lists || writesMore) && sources.length > 1)) return undefined
  if (writesMore && mode !== 'object') return undefined
  const more = main.slice(0, 1).flatMap((name) => suffixes.map((suffix) => withSuffix(name, suffix)))
  return [...main, ...(depends === undefined || isDevice(depends.path) ? [] : [depends.path]), ...more, ...namedOutputs]
}
