import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation } from '../calls/invocation.ts'

type Files = ReadonlyMap<string, Uint8Array>

/** A run of the local preprocessor. */
export interface PreprocessorRun {
  readonly child: ChildResult
  /** The call's other outputs, such as its dependency file. Undefined if another call may have written them. */
  readonly others: Files | undefined
  /** Those of them that are not in their places, and have to be delivered with the object. */
  readonly unwritten: Files
  /** Whether it shared its process with other sources. */
  readonly isGrouped?: boolean | undefined
}

export interface PreprocessorInit {
  readonly invocation: CompileInvocation
  readonly toolchain: Toolchain
  /** What follows `-E` in `argsFor`. */
  readonly mode: readonly string[]
  readonly argsFor: (invocation: CompileInvocation) => readonly string[]
  /** The outputs to read back. */
  readonly others: readonly string[]
}
