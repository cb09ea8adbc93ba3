import type { TreeFile } from '../action/input-tree.ts'
import type { ActionKey } from '../cache/digest.ts'
import type { CallFiles } from '../contract/tool.ts'
import type { JobPlace } from '../execution/calls/job-log.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'

/** A build's compile whose inputs are all known, after its launcher has exited. */
export interface EndedCompile {
  readonly key: ActionKey
  readonly toolchain: ToolchainId
  readonly invocation: CallFiles
  /** The variables that are remembered with it. Undefined if it is not to be remembered. */
  readonly env: readonly string[] | undefined
  /** Every file that it may read, the source first. */
  readonly files: readonly TreeFile[]
  /** Set if its launcher has repeated it. Reading `files` is then costly. */
  readonly isRepeated?: boolean
  readonly hello: LauncherHello
  /** Whether it accepted the objects of compatible compilers. */
  readonly compatible: boolean
  /** The variables that give it the same mesh and storage when it is repeated. */
  readonly variables?: readonly string[]
  readonly place: JobPlace
  /** When its launcher connected, in milliseconds since 1970. */
  readonly startedAt: number
  /** Its estimated CPU time. */
  readonly costMs: number
}

/** Learns from builds what they will compile again. */
export interface BuildObserver {
  /** Records a compile. Returns whether its result had been compiled ahead. */
  ended(compile: EndedCompile): boolean
  /** Whether it has compiled this result ahead, and no build has used it yet. */
  hasMade?(key: ActionKey): boolean
  /** A build or a call with `--no-remote` works in these directories. */
  keptLocal(folders: readonly string[]): void
}

/** For a node that does not compile ahead. */
export const NO_BUILD_OBSERVER: BuildObserver = { ended: () => false, keptLocal: () => undefined }
