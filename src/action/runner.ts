import { HybridgridError } from '../base/errors.ts'
import type { TreeFile } from './input-tree.ts'
import type { Resources } from './resources.ts'

/** A compile to be run on this machine for a peer. Paths are the client's. */
export interface RunRequest {
  /** Absolute path of the compiler driver on this machine. */
  readonly compiler: string
  /** A link to `compiler` in the tree, by which it is started. */
  readonly calledAs?: string
  /** Directories of the compiler's shared libraries, for a loader that cannot find them in the sandbox. */
  readonly libraryFolders?: readonly string[]
  readonly args: readonly string[]
  /** An absolute path. It is created in the sandbox, as are the directories of all `outputs`. */
  readonly cwd: string
  /** The complete environment, as `NAME=value` entries. */
  readonly env: readonly string[]
  /** The client's files at their original absolute paths. Only these and the toolchain are visible. */
  readonly tree?: RunTree
  /** Files to create before the run, relative to `cwd` or absolute. `mtimeSeconds` is a Unix time. */
  readonly files: readonly { readonly path: string; readonly bytes: Uint8Array; readonly mtimeSeconds?: number }[]
  /** Runs it under the observer, whose log is the output `OBSERVER_LOG`. Only the full sandbox can do that. */
  readonly isObserved?: boolean
  /** Extra directories to create, relative to `cwd` or absolute. */
  readonly folders?: readonly string[]
  /** Files to return if they exist, relative to `cwd` or absolute. */
  readonly outputs: readonly string[]
  /** One of `outputs` to pass on as soon as it exists. The run does not end before that is done. */
  readonly early?: { readonly path: string; readonly send: OnEarlyOutput } | undefined
  /** The outputs need not equal a local compiler's, so they may contain the sandbox's path. */
  readonly mayRecordPaths?: boolean
  readonly resources?: Resources | undefined
}

export type OnEarlyOutput = (bytes: Uint8Array) => Promise<void>

/** The input tree to create in the sandbox before a compile. It must not contain paths for which `shows` is true. */
export interface RunTree {
  /** Each `path` is absolute, normalized and crosses none of `links`. */
  readonly files: readonly RunFile[]
  /** The verified content of a file, relative to the runner's `contentFolder`. Only files to be copied are asked for. */
  sourceOf(file: RunFile): string
  /** If set, directories without outputs may be read-only, and their files are kept for this client's later runs. */
  readonly client?: string
  readonly links: readonly { readonly path: string; readonly target: string }[]
  readonly folders: readonly string[]
  /** The runner's `view` when the tree was checked. Files omitted because the sandbox exposes them rely on it. */
  readonly view: number
}

export type RunFile = Pick<TreeFile, 'path' | 'digest' | 'bytes' | 'mtimeSeconds'>

/** The time and memory that a run used. */
export interface RunUsage {
  readonly wallMs: number
  readonly userMs: number
  readonly systemMs: number
  readonly maxRssBytes: number
}

/** The exit status, output streams and output files of a finished run. */
export interface RunResult {
  /** Undefined if the compiler was killed by `signal`. */
  readonly exitCode: number | undefined
  readonly signal: number | undefined
  readonly stdout: Uint8Array
  readonly stderr: Uint8Array
  readonly outputs: readonly { readonly path: string; readonly bytes: Uint8Array }[]
  readonly usage: RunUsage
}

/** Why a run failed, as opposed to the compiler reporting an error. */
export type RunnerFailure =
  | { readonly code: 'RUNNER_STOPPED' }
  /** The sandbox exited during the run. */
  | { readonly code: 'RUNNER_LOST' }
  /** The set of host files that the sandbox exposes has changed since the tree was checked. */
  | { readonly code: 'RUNNER_VIEW_CHANGED' }
  /** Host files that the sandbox exposed have been removed or replaced. A new sandbox will expose the current ones. */
  | { readonly code: 'RUNNER_OUTDATED' }
  /** The request names a path where client files are not allowed. */
  | { readonly code: 'RUNNER_PATH_REFUSED' }
  /** The compiler is installed in a directory that the sandbox does not expose. */
  | { readonly code: 'RUNNER_COMPILER_REFUSED' }
  | { readonly code: 'RUNNER_NOT_STARTED'; readonly step: string; readonly errno: number }
  | { readonly code: 'RUNNER_TIME_LIMIT' }
  | { readonly code: 'RUNNER_TOO_LARGE'; readonly what: 'arguments' | 'input' | 'output' | 'printed' }

/** A run could not be started or completed, or exceeded a limit. */
export class RunnerError extends HybridgridError<RunnerFailure> {}

/** Whether a run failed only because its sandbox had an outdated view of the host's files. */
export function isOutdated(error: unknown): boolean {
  return error instanceof RunnerError && error.reason.code === 'RUNNER_OUTDATED'
}

/** The full sandbox, or the reason for its absence. `restrictsFiles` means that Landlock guards the host's files. */
export type SandboxLevel =
  { readonly kind: 'namespaces' } | { readonly kind: 'none'; readonly why: string; readonly restrictsFiles?: boolean }

/** Whether compiles can read only the host's files that the runner `shows`. */
export function hidesFiles(level: SandboxLevel): boolean {
  return level.kind === 'namespaces' || level.restrictsFiles === true
}

/** Runs compilers for peers. Implemented in `src/sandbox/sandbox-runner.ts` and simulated in `test/sim`. */
export interface CompilerRunner {
  /** Whether runs are sandboxed and, if not, why. Announced to peers and shown by `hg doctor`. */
  readonly sandbox: SandboxLevel
  /** Whether this runner supports input trees. */
  readonly takesTrees: boolean
  /**
   * Whether the sandbox exposes the host's own file at `path`, as it does in toolchain directories. A client's file at
   * such a path must be identical and is not copied in. A `compiler` installed elsewhere adds its own directories.
   */
  shows(path: string, compiler?: string): boolean
  /** A version number that changes whenever the sandbox stops exposing some paths. */
  readonly view: number
  /**
   * Stops exposing the host's files at these paths, so that each client can supply its own. This works for header
   * directories inside library directories, and for the directory of a gcc that the host does not have. Otherwise it
   * changes nothing and returns false.
   */
  mask(paths: readonly string[]): boolean
  /** Gives all later runs an empty directory among the host's libraries. No client may place files in it. */
  addEmptyFolder(folder: string): boolean
  /** Whether `path` is a masked directory or an ancestor of one. Every run sees those, even if the host lacks them. */
  leadsToMasked(path: string): boolean
  /** Rejects with `RunnerError` when the run cannot be made; kills the whole run when `signal` is aborted. */
  run(request: RunRequest, signal: AbortSignal): Promise<RunResult>
  /** Recreates the sandbox without interrupting current runs. Resolves when finished, even after a failure. */
  renew(): Promise<void>
  /** Ends all runs; leaves no files. Safe to call twice. */
  stop(): Promise<void>
}
