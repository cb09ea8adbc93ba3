import type { InputTree, PlacedPart, TreeFile } from '../action/input-tree.ts'
import type { Resources } from '../action/resources.ts'
import type { CompilerRunner, RunRequest, RunResult } from '../action/runner.ts'
import type { SyncFiles } from '../base/files/sync-files.ts'
import type { Lookup } from '../cache/lookup.ts'
import type { CompileRequest, TreeInput, WorkerRefusal } from '../protocols/compile.ts'
import type { ReceivedTree } from '../protocols/tree-dictionary.ts'
import type { ToolchainInventory } from '../toolchain/shipping/inventory.ts'
import type { AnyToolchain } from '../toolchain/toolchain.ts'

/** How a worker validates and runs the requests of one tool. It does not trust the client. */
export interface WorkerRules {
  /** What its jobs get. A client cannot ask for more. */
  readonly resources?: Resources
  /** Checks arguments, variables and outputs before any file is received. Undefined if the request may run. */
  refusal(
    request: CompileRequest,
    runnable: RunnableToolchain,
    tree: RequestedTree,
    files: SyncFiles,
  ): WorkerRefusal | undefined | Promise<WorkerRefusal | undefined>
  run(
    request: CompileRequest,
    runnable: RunnableToolchain,
    placed: Pick<RunRequest, 'compiler' | 'files' | 'tree' | 'early' | 'resources'>,
    signal: AbortSignal,
  ): Promise<RunResult>
  /** Where the cache has the result of a request, if that follows from the request alone. */
  lookup?(request: CompileRequest, input: TreeInput, tree: ReceivedTree): Lookup | undefined
  /** Whether a shipped toolchain has all that a request needs. By default, it does. */
  suitsCopy?(request: CompileRequest, inventory: ToolchainInventory): boolean
  /** Whether a request uses no directory of its toolchain, which can therefore be anywhere. */
  ignoresLocation?(request: CompileRequest): boolean
  /** Adapts an installed toolchain that the client has at another path. Without this, such a request is refused. */
  relocated?(own: RunnableToolchain, input: TreeInput, request: CompileRequest): RunnableToolchain
}

export interface RequestedTree extends Pick<InputTree, 'folders'> {
  readonly files: readonly Pick<TreeFile, 'path'>[]
}

/** A toolchain with the sandbox that it runs in on this worker. It is either installed here or was shipped. */
export interface RunnableToolchain {
  readonly toolchain: AnyToolchain
  /** Set if it was shipped. */
  readonly inventory?: ToolchainInventory
  readonly runner: Pick<CompilerRunner, 'run' | 'view'>
  /** Whether a client's name for its compiler can start this one. */
  answersTo(compiler: string): boolean
  /** What the sandbox lacks of a tree. Undefined if the tree conflicts with what the sandbox has. */
  partToPlace(tree: InputTree, compiler: string): PlacedPart | undefined
  /** Why it may not run at the moment. */
  objection(): Promise<WorkerRefusal | undefined>
  /** Reports that a compile could not be started. */
  doubt(why: string): void
  /** Reports the end of a compile. Resolves to false if the compiler has changed since the request came. */
  ended(exitCode: number | undefined, stderr?: Uint8Array): Promise<boolean>
}
