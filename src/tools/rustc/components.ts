import { rm, writeFile } from 'node:fs/promises'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { CompileCache } from '../../cache/compile-cache.ts'
import type { ToolComponents } from '../../execution/planning/components.ts'
import { observerBeside } from '../../observer/observer-program.ts'
import type { ToolchainRegistry } from '../../toolchain/toolchain-registry.ts'
import type { KeyComponents } from '../shared/observed/observed-command.ts'

/** What the tool for Rust uses of a node. */
export interface RustcClientComponents extends KeyComponents {
  readonly cache: Pick<CompileCache, 'look' | 'has' | 'hasOutput'>
  readonly toolchains: Pick<ToolchainRegistry, 'ofProgram' | 'partsOf' | 'runsOtherPrograms'>
  /** The native launcher. The observer is beside it. */
  readonly launcherPath?: string | undefined
}

export type RustcComponents = Readonly<ReturnType<typeof rustcComponents>>

const CRATES_MAX = 4_096

export function rustcComponents(node: RustcClientComponents) {
  return {
    ...node,
    /** The directory of the observer. Undefined where there is none. */
    observerDirectory: observerBeside(node.launcherPath),
    /** Finds out what `native` means to a rustc. */
    askProcessor: (driver: string) => nativeProcessor(node, driver),
    /** For the dependency file of a crate whose macro read one of the user's variables, the name of that variable. */
    secrets: lruCache<string, string>(CRATES_MAX),
    /** The digests of outputs that hold no secret. The cache may not have them yet. */
    cleared: lruCache<string, true>(CRATES_MAX),
    /** For the metadata of each running compile, a function that tells whether it holds no secret. */
    compiling: new Map<string, () => boolean>(),
  }
}

/**
 * The processor and the features that `-C target-cpu=native` selects. It has a function compiled, because `--print` shows only
 * the features that Rust has names for. Rejects if rustc does not say.
 */
async function nativeProcessor(
  { random, runInNode, temporaryFolder: cwd }: ToolComponents,
  driver: string,
): Promise<string> {
  const source = `${cwd}/hg-${random.hex(8)}.rs`
  await writeFile(source, 'pub fn probe() {}\n', { flag: 'wx' })
  try {
    const argv = [driver, '--crate-type=lib', '-Ctarget-cpu=native', '--emit=llvm-ir=-', source]
    const child = await runInNode(argv, { cwd, env: [], maxBytes: PRINTED_MAX_BYTES }, new AbortController().signal)
    const [attributes] = /"target-cpu"=.*/.exec(child ? asBuffer(child.stdout).toString() : '') ?? []
    if (attributes === undefined) throw new Error('rustc names no processor')
    return attributes
  } finally {
    await rm(source, { force: true })
  }
}
