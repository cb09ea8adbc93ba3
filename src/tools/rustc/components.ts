import { readFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { TreeFile } from '../../action/input-tree.ts'
import { AgingMap } from '../../base/aging-map.ts'
import { sha256 } from '../../base/digest.ts'
import { sha256OfFile } from '../../base/large-files.ts'
import type { CompileCache } from '../../cache/compile-cache.ts'
import type { ExecutorComponents } from '../../scheduler/execution/components.ts'
import type { ToolComponents } from '../../scheduler/planning/tool.ts'
import type { ToolchainRegistry } from '../../toolchain/toolchain-registry.ts'
import type { DepInfo } from './dep-info.ts'
import { parseDepInfo } from './dep-info.ts'
import { FileFacts } from './file-facts.ts'
import type { MacroLibrary } from './macro-library.ts'
import { readMacroLibrary } from './macro-library.ts'
import { nativeProcessor } from './native-processor.ts'
import { observerBeside } from './observer-check.ts'

/** What the tool for Rust uses of a node. */
export interface RustcClientComponents extends ToolComponents, Pick<ExecutorComponents, 'costs'> {
  readonly cache: Pick<CompileCache, 'look' | 'has' | 'hasOutput'>
  readonly toolchains: Pick<ToolchainRegistry, 'ofProgram' | 'partsOf' | 'runsOtherPrograms'>
  /** The native launcher. The observer is beside it. */
  readonly launcherPath?: string | undefined
}

export interface RustcComponents extends RustcClientComponents {
  /** The directory of the observer. Undefined where there is none. */
  readonly observerFolder: string | undefined
  readonly contents: FileFacts<TreeFile>
  readonly depInfos: FileFacts<DepInfo>
  /** What could be the suffixes of other crates' files, in a crate's metadata. */
  readonly suffixes: FileFacts<readonly string[]>
  readonly macroLibraries: FileFacts<MacroLibrary>
  /** What `native` means to each rustc. */
  readonly processors: FileFacts<string>
  /** Whether a source or a crate's metadata may have inline assembly that includes files, which rustc does not list. */
  readonly includesFiles: FileFacts<boolean>
  /** For the dependency file of a crate whose macro read one of the user's variables, the name of that variable. */
  readonly secrets: AgingMap<string, string>
  /** The digests of outputs that hold no secret. The cache may not have them yet. */
  readonly cleared: AgingMap<string, true>
  /** For the metadata of each running compile, a function that tells whether it holds no secret. */
  readonly compiling: Map<string, () => boolean>
}

/** Smaller files are read faster without the thread pool. */
const SYNC_MAX_BYTES = 256 * 1024
const CRATES_MAX = 4_096

export function rustcComponents(node: RustcClientComponents): RustcComponents {
  return {
    ...node,
    observerFolder: observerBeside(node.launcherPath),
    contents: new FileFacts(node, async (path, { size: bytes }) => {
      const digest = bytes <= SYNC_MAX_BYTES ? sha256(readFileSync(path)) : await sha256OfFile(path)
      return { path, digest, bytes, mtimeSeconds: 0 }
    }),
    depInfos: new FileFacts(node, async (path) => parseDepInfo(readFileSync(path))),
    suffixes: new FileFacts(node, async (path) => suffixesIn(await readFile(path))),
    macroLibraries: new FileFacts(node, async (path) => readMacroLibrary(await readFile(path))),
    processors: new FileFacts(node, (driver) => nativeProcessor(node, driver)),
    includesFiles: new FileFacts(node, async (path) =>
      /\.(?:incbin|include)\s*\\?["{]/i.test(await readFile(path, 'latin1')),
    ),
    secrets: new AgingMap(CRATES_MAX),
    cleared: new AgingMap(CRATES_MAX),
    compiling: new Map(),
  }
}

/** The matches are copied, because a substring would keep the whole text in memory. */
function suffixesIn(metadata: Buffer): readonly string[] {
  const found = metadata.toString('latin1').matchAll(/-[\da-f]{16}/g)
  return [
    ...new Set(Array.from(found, ({ index, 0: match }) => metadata.toString('latin1', index, index + match.length))),
  ]
}
