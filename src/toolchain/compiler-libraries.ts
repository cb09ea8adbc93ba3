import { basename, dirname, join, resolve } from 'node:path'
import { hasText } from '../base/files/has-text.ts'
import type { PathTable } from '../inputs/path-table.ts'
import { disk } from '../inputs/reads.ts'
import { type LoaderComponents, loadedLibraries } from './loaded-libraries.ts'
import type { CompilerStart } from './registry-entries.ts'
import { areSamePrograms, type FileStamp, stampFile } from './toolchain-files.ts'
import { askToIdentify, broken } from './toolchain-process.ts'

const SHARED_LIBRARY = /\.(?:so|dylib|dll)\b/

/**
 * The libraries with a program's own code that it loads if no variable selects others. `names` tells them from those,
 * such as the C library, that differ between machines whose compilers make equal objects. Rejects if one cannot be read.
 */
export async function compilerLibraries(
  components: LoaderComponents,
  program: string,
  names: RegExp,
  platform: NodeJS.Platform = process.platform,
): Promise<readonly string[]> {
  const loaded = (await LISTINGS[platform]?.(components, disk.withoutLinks(program) ?? program, names)) ?? []
  const libraries = loaded.filter((path) => names.test(basename(path)))
  const missing = libraries.find((path) => stampFile(path) === undefined)
  if (missing !== undefined) throw broken(`its library ${missing} cannot be read`)
  return libraries
}

type Listing = (components: LoaderComponents, program: string, names: RegExp) => Promise<readonly string[]>

const LISTINGS: Readonly<Partial<Record<NodeJS.Platform, Listing>>> = {
  linux: async (components, program) => (await loadedLibraries(components, program)).libraries,

  // dyld prints nothing for Apple's own compilers, which are linked statically. The system's libraries are not files.
  async darwin({ processes, temporaryFolder: cwd }, program) {
    const env = { DYLD_PRINT_LIBRARIES: '1' }
    const { stderr } = await askToIdentify(processes, [program, '--version'], { cwd, env })
    const lines = stderr.matchAll(/^dyld(?:\[\d+\]:|: loaded:) (?:<[\w-]+> )?(\/(?!System\/|usr\/lib\/).+)$/gm)
    return [...new Set(Array.from(lines, ([, path = '']) => path))]
  },

  // Windows looks beside the program first, whatever PATH says. An import table has the names as plain text.
  async win32(_components, program, names) {
    const folder = dirname(program)
    const beside = disk.namesIn(folder).filter((name) => SHARED_LIBRARY.test(name) && names.test(name))
    const loaded = new Set([program])
    for (const importer of loaded)
      for (const name of beside.toSorted()) if (await hasText(importer, name)) loaded.add(join(folder, name))
    return [...loaded]
  },
}

/** The missing paths in a program's own installation at which a new library would replace one that it loads. */
export function preferredLibraries(program: string, libraries: readonly string[]): readonly string[] {
  return libraries
    .map((path) => resolve(disk.withoutLinks(program) ?? program, '../../lib', basename(path)))
    .filter((path) => !disk.exists(path))
}

/** Whether a call's library path may lead to other compiler libraries than those among a toolchain's `files`. */
export function selectsOtherLibraries(
  table: PathTable,
  files: readonly FileStamp[],
  { cwd, env }: Pick<CompilerStart, 'cwd' | 'env'>,
): boolean {
  const entries = LIBRARY_PATHS.flatMap((name) => env.get(name) || []).flatMap((path) => path.split(/[:;]/))
  const libraries = entries.length === 0 ? [] : files.filter(({ path }) => SHARED_LIBRARY.test(basename(path)))
  if (libraries.length === 0) return false
  if (entries.some((entry) => EXPANDED_BY_LOADER.test(entry))) return true
  const folders = entries.flatMap((entry) => withVariants(entry.startsWith('/') ? entry : `${cwd}/${entry}`))
  return libraries.some(({ path }) =>
    folders.some((folder) => {
      const found = stampFile(`${folder}/${basename(path)}`)
      return found !== undefined && !libraries.some((library) => areSamePrograms(table, found, library))
    }),
  )
}

/** The variables whose directories a loader searches before a program's own. */
const LIBRARY_PATHS = ['LD_LIBRARY_PATH', 'DYLD_LIBRARY_PATH', 'DYLD_VERSIONED_LIBRARY_PATH']
const EXPANDED_BY_LOADER = /\$\{?(?:ORIGIN|LIB|PLATFORM)\b|^@/

/** glibc prefers builds of a library for the machine's processor. */
function withVariants(folder: string): readonly string[] {
  const variants = `${folder}/glibc-hwcaps`
  return [folder, ...disk.namesIn(variants).map((name) => `${variants}/${name}`)]
}
