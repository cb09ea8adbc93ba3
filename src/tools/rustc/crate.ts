import { basename, dirname } from 'node:path'
import type { TreeFile } from '../../action/input-tree.ts'
import type { FileStat } from '../../base/files/sync-files.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Call } from '../../execution/calls/call.ts'
import { systemMarkerFiles } from '../../execution/privacy/marker.ts'
import { noteUntilRestart, unnoted } from '../../inputs/dependencies.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { AnyToolchain } from '../../toolchain/toolchain.ts'
import { buildScriptFiles } from './build-script.ts'
import type { RustcComponents } from './components.ts'
import { type DepInfo, depInfoAt, hashedFile, includesFiles, macroLibraryAt } from './crate-files.ts'
import { type CrateFolders, crateFolders } from './crate-folders.ts'
import { type Dependencies, findDependencies } from './dependencies.ts'
import { findLinkerWrapper } from './linker-wrapper.ts'
import type { MacroLibrary } from './macro-library.ts'
import type { Obstacle, RustcCommand } from './rustc-command.ts'
import { standardLibrary, sysrootOf } from './rustc-identity.ts'
import { refusedVariable, unusedLibraryFolders } from './variables.ts'

/** One compile of a crate, with what is known of it before it runs. */
export interface Crate {
  readonly call: Call
  /** The working directory without symlinks. Unlike C compilers, rustc ignores PWD. */
  readonly cwd: string
  readonly command: RustcCommand
  readonly toolchain: AnyToolchain
  readonly dependencies: Dependencies
  /** The macros among them, by file name. */
  readonly macros: ReadonlyMap<string, MacroLibrary>
  readonly folders: CrateFolders
  /** The entries of LD_LIBRARY_PATH that do not affect its link. */
  readonly unusedLibraryFolders: ReadonlySet<string>
  /** What `-C target-cpu=native` selects; empty without that option. */
  readonly processor: string
  /** Its root source, its dependencies and, for another target than the host, the standard library. */
  readonly files: readonly TreeFile[]
  /** The files whose privacy it inherits. */
  readonly origins: readonly string[]
}

/** Finds a crate's dependencies, and whatever rules out caching it. */
export async function findCrate(
  components: RustcComponents,
  call: Call,
  command: RustcCommand,
  toolchain: AnyToolchain,
): Promise<Crate | Obstacle> {
  const { toolchains, table, askProcessor, observerDirectory } = components
  const { hello, env } = call
  const cwd = hello.realCwd ?? table.realPath(hello.cwd)
  if (cwd === undefined) return { reason: 'extra-input', cause: hello.cwd }
  const variable = refusedVariable(env)
  if (variable !== undefined) return { reason: 'environment', cause: variable }
  if (command.links && observerDirectory === undefined) return { reason: 'unobserved', cause: 'the linker' }
  const wrapper = command.links ? findLinkerWrapper(table, call, command) : undefined
  if (wrapper !== undefined) return { reason: 'unobserved', cause: wrapper }
  if (toolchains.runsOtherPrograms({ ...hello, compiler: toolchain.driver, env }))
    return { reason: 'other-programs', cause: 'the library path' }
  // `extern crate` also searches these.
  const withCrates = command.options.find(({ name, value }) => name === '-L' && holdsCrates(table, cwd, value))
  if (withCrates !== undefined) return { reason: 'extra-input', cause: withCrates.args.join(' ') }

  const dependencies = findDependencies(table, command)
  if ('reason' in dependencies) return dependencies
  const macros = readMacros(components, dependencies)
  if ('reason' in macros) return macros
  if (command.isForThisProcessor) noteUntilRestart()
  const processor = command.isForThisProcessor ? await table.computed(table.file(toolchain.driver), askProcessor) : ''
  if (processor === undefined) return { reason: 'host-specific' }
  const { target = toolchain.target } = command
  const foreign = target === toolchain.target ? [] : standardLibrary(toolchain.driver, target)
  const paths = [inFolder(cwd, command.source), ...dependencies.files, ...foreign]
  const files = await Promise.all(paths.map((path) => hashedFile(table, path)))
  if (!files.every((file) => file !== undefined))
    return { reason: 'extra-input', cause: paths[files.indexOf(undefined)] }
  // A marker may also lie above a symlink that leads to the working directory.
  const asCalled = cwd === hello.cwd ? [] : [inFolder(hello.cwd, command.source)]
  const origins = [...unnoted(() => crateOrigins(table, { cwd, env }, command, dependencies)), ...asCalled]
  const folders = crateFolders(cwd, command, sysrootOf(toolchain.driver))
  const found = { dependencies, files, origins, macros, processor, folders }
  return { call, cwd, command, toolchain, ...found, unusedLibraryFolders: unusedLibraryFolders(table, env, command) }
}

function holdsCrates(table: PathTable, cwd: string, searched: string): boolean {
  if (/^(?:dependency|native|framework)=/.test(searched)) return false
  const folder = inFolder(cwd, searched.replace(/^(?:all|crate)=/, ''))
  return ['*.rlib', '*.rmeta', '*.dylib'].some((pattern) => table.namesLike(folder, pattern).length > 0)
}

function readMacros(
  { observerDirectory, table }: RustcComponents,
  { macros }: Dependencies,
): Crate['macros'] | Obstacle {
  const libraries = new Map<string, MacroLibrary>()
  for (const path of macros) {
    const library = observerDirectory === undefined ? undefined : macroLibraryAt(table, path)
    if (library === undefined) return { reason: 'unobserved', cause: basename(path) }
    if (library.untrappable) return { reason: 'unobserved', cause: `${basename(path)} uses ${library.untrappable}` }
    libraries.set(basename(path), library)
  }
  return libraries
}

export function outputPaths({ outDir, outputs }: RustcCommand): readonly string[] {
  return outputs.map((name) => `${outDir}/${name}`)
}

/** The first source or dependency that may make the assembler read a file. A dependency can do so through its macros. */
export function findAssemblerInput(
  { table }: RustcComponents,
  { cwd, dependencies }: Crate,
  { sources }: DepInfo,
): string | undefined {
  return [...sources, ...dependencies.files].find((path) => includesFiles(table, inFolder(cwd, path)) !== false)
}

/** The files whose privacy a crate inherits. Dependency files speak for the crates that this node has not compiled. */
function crateOrigins(
  table: PathTable,
  { cwd, env }: Pick<Call, 'env'> & { readonly cwd: string },
  { target }: RustcCommand,
  { files, depFiles }: Dependencies,
): readonly string[] {
  const ofScript = buildScriptFiles(table, env, target)
  const listings = [...depFiles, ...ofScript.filter((path) => path.endsWith('.d'))]
  return [...files, ...ofScript, ...listings.flatMap((path) => oneSourcePerFolder(table, cwd, path))]
}

/** For each version of a dependency file. Every crate above that dependency asks for the same. */
const chosen = new WeakMap<FileStat, readonly string[]>()

function oneSourcePerFolder(table: PathTable, cwd: string, depFile: string): readonly string[] {
  const foldersOf = (path: string) => `${dirname(path)}\0${dirname(systemMarkerFiles.realPath(inFolder(cwd, path)))}`
  const info = depInfoAt(table, depFile)
  const { stat } = table.entry(depFile)
  if (info === undefined || stat === undefined) return []
  return chosen.getOrInsertComputed(stat, () => [
    ...new Map(info.sources.map((path) => [foldersOf(path), path])).values(),
  ])
}
