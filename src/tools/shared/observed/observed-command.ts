import type { CompileCache } from '../../../cache/compile-cache.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { ToolComponents } from '../../../execution/planning/components.ts'
import type { Access } from '../../../observer/observer-log.ts'
import type { AnyToolchain } from '../../../toolchain/toolchain.ts'
import type { ToolchainRegistry } from '../../../toolchain/toolchain-registry.ts'

// A command whose options are not all understood runs as typed, under the observer. Its result is cached by all that it
// read, looked for and started, provided that it wrote nothing but its known outputs. Nobody knows which paths it records,
// so the result stays in its directory. Spec: docs/development/observed-compiles.md

export interface ObservingComponents extends ToolComponents {
  readonly cache: Pick<CompileCache, 'has' | 'look'>
  readonly toolchains: Pick<ToolchainRegistry, 'partsOf'>
  readonly settings: { readonly meshKey?: unknown }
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
  /** What else the result depends on, and the observer cannot see. */
  readonly facts: readonly string[]
  /** Whether its options make the compiler itself draw a random number, for which any is as good as another. */
  readonly drawsSeed?: boolean
  /** Whether its outputs may hold the modification times of the files that it reads. */
  readonly recordsTimes?: boolean
  /** Whether the tool makes this read or system call with any options, and the key needs nothing for it. */
  isRoutine?(access: Access): boolean
  /** Whether a program is one of the tool's stages. Any other might read the clock or the environment unnoticed. */
  mayStart(path: string): boolean
  /** Whether the value of a variable is no secret. A result that depends on any other stays on this machine. */
  isPublic(variable: string): boolean
}
