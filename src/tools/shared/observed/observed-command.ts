import type { TreeFile } from '../../../action/input-tree.ts'
import type { CompileCache } from '../../../cache/compile-cache.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { ToolComponents } from '../../../execution/planning/components.ts'
import type { Access } from '../../../observer/observer-log.ts'
import type { AnyToolchain } from '../../../toolchain/toolchain.ts'
import type { ToolchainRegistry } from '../../../toolchain/toolchain-registry.ts'
import type { ListedInput } from '../input-lists.ts'

/** What it takes to find the key of an observed command. */
export interface KeyComponents extends ToolComponents {
  readonly cache: Pick<CompileCache, 'has' | 'look'>
  readonly toolchains: Pick<ToolchainRegistry, 'partsOf'>
}

export interface ObservingComponents extends KeyComponents {
  /** The directory of `observe` and `observe.so`. */
  readonly observerDirectory: string
}

/** What a tool knows of a command before it runs. Its program, arguments and directory are those of the call. */
export interface ObservedCommand {
  readonly call: Call
  readonly toolchain: AnyToolchain
  /** As the command line names them. The main output comes first. */
  readonly source: string
  readonly outputs: readonly string[]
  /** Directories from which it will probably read, and to which the build may write meanwhile. */
  readonly directories: readonly string[]
  /** The inputs that the tool has found and hashed already. */
  readonly files?: readonly TreeFile[]
  /** Without it, nobody knows which paths the result records, so that serves only in its own directory. */
  readonly relocation?: Relocation
  /** What else the result depends on, and the observer cannot see. */
  readonly facts: readonly string[]
  /** Whether its options make the compiler itself draw a random number, for which any is as good as another. */
  readonly drawsSeed?: boolean
  /** Whether its outputs may hold the modification times of the files that it reads. */
  readonly recordsTimes?: boolean
  /** The paths whose privacy it inherits. By default, those of the listed files. */
  originsOf?(inputs: readonly ListedInput[]): readonly string[]
  /** Whether the tool makes this read or system call with any options, and the key needs nothing for it. */
  isRoutine?(access: Access): boolean
  /** Whether a program is one of the tool's stages. Any other might read the clock or the environment unnoticed. */
  mayStart(path: string): boolean
  /** Whether the value of a variable is no secret. A result that depends on any other stays on this machine. */
  isPublic(variable: string): boolean
}

/**
 * Lets a result serve other checkouts and users. Its key has placeholders for some directories, and neither real paths nor
 * times. If a result depends on those after all, the tool has to add inputs of the kinds `path` and `metadata`.
 */
export interface Relocation {
  /** The call as the key has it. `env` has the variables that count whatever the run reads. */
  readonly keyed: Pick<Call['hello'], 'compiler' | 'calledAs' | 'cwd' | 'args' | 'env'>
  /** The stored names of the outputs. */
  readonly names: readonly string[]
  /** Puts the placeholders into a path or an input. */
  readonly stored: <Text extends string>(text: Text) => Text
  readonly restored: <Text extends string>(text: Text) => Text
  /** A path with placeholders that users can read. */
  readonly shown: (path: string) => string
}
