import type { AnyToolchain } from './toolchain.ts'
import type { ToolchainDependencies } from './toolchain-kind.ts'

/** The parts of a call that determine which programs a compiler runs. */
export interface CompilerStart {
  /** The path by which the compiler was invoked. */
  readonly compiler: string
  readonly args: readonly string[]
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
}

/** A program that is not a supported compiler or could not be identified. Never saved, since a retry may succeed. */
export interface Unidentified extends ToolchainDependencies {
  readonly path: string
  readonly toolchain: undefined
  /** Why identification failed, for display; undefined if the program is definitely not a supported compiler. */
  readonly why: string | undefined
  /** When to retry, on the monotonic clock. `pauseMs` is the current backoff. */
  readonly retryAt: number
  readonly pauseMs: number
}

export interface Identifying {
  /** The toolchain that the path had before its files changed. */
  readonly former: AnyToolchain | undefined
  readonly done: Promise<AnyToolchain | undefined>
  /** Like `done`, but resolves to undefined if identification takes longer than a call should wait. */
  readonly soon: Promise<AnyToolchain | undefined>
}
