import { isBelowAny } from '../../action/shown-paths.ts'
import { HEADER } from '../../action/tree-files.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { DESTINATION_VARIABLES } from '../../base/launcher/build-variables.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { momentOf } from '../../cache/cacheable.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import { type Call, callOf } from '../../execution/calls/call.ts'
import type { ToolComponents } from '../../execution/planning/components.ts'
import type { RecordedInputs } from '../../execution/privacy/call-inputs.ts'
import { projectRoot, systemMarkerFiles } from '../../execution/privacy/marker.ts'
import { type Privacy, RepeatedBatch } from '../../execution/privacy/privacy.ts'
import { disk } from '../../inputs/reads.ts'
import { LAUNCHER_PROTOCOL_VERSION } from '../../protocols/launcher-messages.ts'
import { foldersOf, pathsAmong } from './inputs.ts'
import type { AboutCommand, CommandQuery, Outcome } from './messages.ts'

/** A command in the form in which privacy knows calls. `isPrivate` makes it private whatever its inputs are. */
export function callOfCommand(
  { clock }: Pick<ToolComponents, 'clock'>,
  { cwd, env, isPrivate }: Pick<AboutCommand, 'cwd' | 'env'> & { readonly isPrivate?: boolean },
): Call {
  const hello = {
    type: 'hello',
    version: LAUNCHER_PROTOCOL_VERSION,
    stderrIsTerminal: false,
    announcesPlace: false,
    umask: 0,
    fileView: '',
    cwd,
    tool: '',
    compiler: '',
    args: [],
    env: isPrivate ? [...env, `${DESTINATION_VARIABLES.remote}=off`] : env,
  } as const
  return callOf(hello, momentOf(clock))
}

/** Counts among the input directories of all that is made from a file which an unobserved step has written. */
const UNKNOWN_ORIGIN = '/dev/null/unobserved'

/** What a command's outputs inherit their privacy from. */
export function originsOf(inputs: readonly string[], hasUnknownOrigin = false): RecordedInputs {
  return {
    folders: [...foldersOf(inputs), ...(hasUnknownOrigin ? [UNKNOWN_ORIGIN] : [])],
    files: pathsAmong(inputs, 'file').filter((path) => !HEADER.test(path)),
  }
}

export type CommandOutputs = Parameters<Privacy['noteRepeated']>[2]

/**
 * The caches that may learn of a command with these inputs; undefined if it is private, or not known not to be. Its outputs
 * inherit that.
 */
export function sharingOf(
  { privacy }: Pick<ToolComponents, 'privacy'>,
  call: Call,
  { inputs, hasUnknownOrigin }: { readonly inputs: readonly string[]; readonly hasUnknownOrigin?: boolean },
  outputs: CommandOutputs = [],
): Sharing | undefined {
  const origins = { ...originsOf(inputs, hasUnknownOrigin), headers: () => pathsAmong(inputs, 'file') }
  const allowed = privacy.noteRepeated(call, origins, outputs, new RepeatedBatch())
  if (typeof allowed === 'string' || inheritsUnknownOrigin(privacy, call)) return undefined
  return { ...NOT_SHARED, replicas: allowed.replicas, storage: allowed.storage }
}

/** Call this after `noteRepeated` has found that the call is not private. */
function inheritsUnknownOrigin(privacy: ToolComponents['privacy'], call: Call): boolean {
  const action = { command: call.hello, inputs: undefined }
  return privacy.inputsOf({ call, action })?.folders.includes(UNKNOWN_ORIGIN) ?? true
}

/** Whether a run has read a file that an unobserved step may have written. The system's packages may be updated at any time. */
export function readsUnobservedOutput(
  { privacy }: Pick<ToolComponents, 'privacy'>,
  { stamps }: Outcome,
  directories: readonly string[],
): boolean {
  const isOfSystem = (path: string) => isBelowAny(path, SYSTEM_DIRECTORIES) && !isBelowAny(path, directories)
  return stamps.some(
    ({ path, size, timesMs }) => !isOfSystem(path) && privacy.isFromUnobservedStep(path, size, timesMs),
  )
}

const SYSTEM_DIRECTORIES = '/usr /bin /sbin /lib /lib32 /lib64 /etc /opt /nix/store /gnu/store'.split(' ')
const ROOTS_MAX = 1_024

/** Knows the directories in which a build works. */
export class BuildDirectories {
  /** By build and directory. */
  readonly #roots = lruCache<string, string>(ROOTS_MAX)

  /** The working directories of a command and of its build tools, and the projects around them. */
  of({ cwd, directories }: CommandQuery, { env, options }: Call): readonly string[] {
    const working = [...new Set([cwd, ...directories])]
    const rootOf = (directory: string) =>
      getOrInsert(this.#roots, `${options.build} ${directory}`, () => projectRoot(systemMarkerFiles, directory))
    // Some people keep their home directory in a repository.
    const roots = working.map(rootOf).filter((root) => !isBelow(env.get('HOME') ?? '/', root))
    return [...working, ...roots].filter((directory) => directory !== '/')
  }
}

/** The mode of the regular file that an input's state describes, if the input covers its contents. */
function modeOf(input: string, state: string): number | undefined {
  const [, mode] = (input.startsWith('f') && /^10(\d{4}) (?!unreadable)/.exec(state)) || []
  return mode === undefined ? undefined : Number.parseInt(mode, 8)
}

/** Whether a run depends on the contents of a file or directory that is neither the build's nor the system's. */
export function readsElsewhere(
  states: ReadonlyMap<string, string>,
  directories: readonly string[],
  home: string | undefined,
): boolean {
  const ofBuild = directories.filter((directory) => home === undefined || !isBelow(home, directory))
  const isInHome = (path: string) => home !== undefined && home !== '/' && isBelow(path, home)
  const isKnown = (path: string) =>
    isBelowAny(path, ofBuild) || (isBelowAny(path, SYSTEM_DIRECTORIES) && !isInHome(path))
  return [...states].some(
    ([input, state]) => (input.startsWith('n') || modeOf(input, state) !== undefined) && !isKnown(input.slice(1)),
  )
}

const READABLE_BY_OTHERS = 0o044

/** Whether a run depends on a file that only its owner may read, although the umask would allow more. */
export function readsProtectedFile(states: ReadonlyMap<string, string>, umask: number): boolean {
  const usual = READABLE_BY_OTHERS & ~umask
  if (usual === 0) return false
  return [...states].some(([input, state]) => ((modeOf(input, state) ?? usual) & READABLE_BY_OTHERS) === 0)
}

/** Whether one of these inputs is now a file that only its owner may read. */
export function hasProtectedFile(inputs: readonly string[]): boolean {
  return pathsAmong(inputs, 'file').some((path) => {
    const stat = disk.stat(path)
    return typeof stat === 'object' && stat.kind === 'file' && (stat.mode & READABLE_BY_OTHERS) === 0
  })
}
