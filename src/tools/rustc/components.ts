import { type LruCache, lruCache } from '../../base/collections/lru-cache.ts'
import type { CompileCache } from '../../cache/compile-cache.ts'
import { observerBeside } from '../../observer/observer-program.ts'
import type { ToolchainRegistry } from '../../toolchain/toolchain-registry.ts'
import type { KeyComponents } from '../shared/observed/observed-command.ts'
import { nativeProcessor } from './native-processor.ts'

/** What the tool for Rust uses of a node. */
export interface RustcClientComponents extends KeyComponents {
  readonly cache: Pick<CompileCache, 'look' | 'has' | 'hasOutput'>
  readonly toolchains: Pick<ToolchainRegistry, 'ofProgram' | 'partsOf' | 'runsOtherPrograms'>
  /** The native launcher. The observer is beside it. */
  readonly launcherPath?: string | undefined
}

export interface RustcComponents extends RustcClientComponents {
  /** The directory of the observer. Undefined where there is none. */
  readonly observerDirectory: string | undefined
  /** Finds out what `native` means to a rustc. */
  readonly askProcessor: (driver: string) => Promise<string>
  /** For the dependency file of a crate whose macro read one of the user's variables, the name of that variable. */
  readonly secrets: LruCache<string, string>
  /** The digests of outputs that hold no secret. The cache may not have them yet. */
  readonly cleared: LruCache<string, true>
  /** For the metadata of each running compile, a function that tells whether it holds no secret. */
  readonly compiling: Map<string, () => boolean>
}

const CRATES_MAX = 4_096

export function rustcComponents(node: RustcClientComponents): RustcComponents {
  return {
    ...node,
    observerDirectory: observerBeside(node.launcherPath),
    askProcessor: (driver) => nativeProcessor(node, driver),
    secrets: lruCache(CRATES_MAX),
    cleared: lruCache(CRATES_MAX),
    compiling: new Map(),
  }
}
