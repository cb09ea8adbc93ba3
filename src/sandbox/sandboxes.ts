import type { Resources } from '../action/resources.ts'
import type { RunResult, SandboxLevel } from '../action/runner.ts'
import type { PooledPart } from './pooled-part.ts'

/** The command to run in a sandbox. */
export interface SandboxCommand {
  readonly cwd: string
  /** The first is the compiler's absolute path. */
  readonly argv: readonly string[]
  readonly env: readonly string[]
  readonly isObserved?: boolean | undefined
  /** Whether the sandbox's root contains a tree list to process first. */
  readonly placing: boolean
  readonly resources?: Resources | undefined
}

/** The result of a run. A run that hits its time limit rejects instead. */
export type SandboxEnd = Omit<RunResult, 'outputs'>

/** A single-use environment for one compile. */
export interface Sandbox {
  /** The host path of the directory that the compile sees as `/`. */
  readonly root: string
  /**
   * Resolves when all of the compile's processes have exited. An abort kills them and rejects with the signal's reason.
   */
  run(command: SandboxCommand, signal: AbortSignal): Promise<SandboxEnd>
  /** Removes the sandbox's files. */
  discard(): void
}

/** All that the sandboxes of a shipped toolchain contain, in place of the host's directories. */
export interface ShippedRoot {
  /** `from` is an absolute path on the host, without symlinks. Each is mounted read-only. */
  readonly files: readonly { readonly path: string; readonly from: string }[]
  readonly links: readonly { readonly path: string; readonly target: string }[]
  readonly folders: readonly string[]
  readonly libraryFolders: readonly string[]
}

/** A source of sandboxes. */
export interface Sandboxes {
  readonly sandbox: SandboxLevel
  /** Whether the sandboxes can place input trees. */
  readonly takesTrees: boolean
  /**
   * Rejects with `RunnerError`. A spare sandbox starts sooner, but its run rejects if the host has changed since it was
   * prepared. That never happens to a new one.
   */
  take(which?: 'any' | 'new'): Promise<Sandbox>
  /**
   * A new sandbox that already has `part`, read-only, from the files kept for `client`. Undefined if they cannot be used.
   * Only sandboxes that take trees have this.
   */
  takeWith?(client: string, part: PooledPart): Promise<Sandbox | undefined>
  /** Exposes a host directory in all sandboxes taken from now on. */
  expose(folder: string): void
  /**
   * Hides the host's contents of an exposed subdirectory in all sandboxes taken from now on, so that it can hold client
   * files. Returns false if that is unsupported or MASKED_MAX is reached.
   */
  mask(folder: string): boolean
  /** Restarts whatever creates the sandboxes. Those in use keep running. */
  renew(): Promise<void>
  stop(): Promise<void>
}
