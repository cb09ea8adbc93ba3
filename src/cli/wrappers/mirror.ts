import { lstatSync, readdirSync, realpathSync, statSync, symlinkSync } from 'node:fs'
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { programName } from '../../base/programs/program-name.ts'
import { isScanDeps } from '../../toolchain/compiler-names.ts'
import { isOtherProgram } from '../cc/compiler-programs.ts'
import { isBuildTool, mayStartPrograms } from './build-tools.ts'
import { isWrappedName, targetPrefix } from './compiler-commands.ts'
import { isProgram } from './programs-in-path.ts'
import type { Wrappers } from './wrapper-trees.ts'

/** A directory of wrappers, and the real directory that it mirrors. */
export interface Mirror {
  /** The top of the tree that `mirror` is in. */
  readonly top: string
  readonly mirror: string
  readonly real: string
}

/**
 * Symlinks the files around a compiler into the same places around its wrapper. Builds look for `ar` and `../include`
 * relative to where they found the compiler, and a gcc started by its bare name looks there for `cc1`. Existing entries
 * are never replaced, so the tree's directories and wrappers must be created first.
 */
export function linkSurroundings({ top, mirror, real }: Mirror): void {
  // On Windows, programs get wrappers, and data-files.ts mirrors the other files.
  linkInto(mirror, real, process.platform === 'win32' ? foldersIn(real) : siblingsIn(real))
  // `/bin/..` is `/usr` to the system, and `/` to a program that normalizes paths.
  for (const start of new Set([ifThere(() => realpathSync(real)) ?? real, real])) {
    for (let [ours, theirs] = [mirror, start]; ours.length > top.length;) {
      ;[ours, theirs] = [dirname(ours), dirname(theirs)]
      const names = namesIn(theirs)
      // The top is in PATH, and Windows lets users link only directories.
      const linksFiles = ours !== top && process.platform !== 'win32'
      if (names.length > ENTRIES_MAX) continue
      linkInto(ours, theirs, linksFiles ? names : foldersIn(theirs))
    }
  }
}

/**
 * The entries of a compiler's directory to mirror. The mirror is in PATH, so builds may record the path of anything in
 * it; from a shared directory such as /usr/bin, only toolchain programs are mirrored: those with a well-known name, and
 * those with the target prefix of a compiler in that directory.
 */
export function siblingsIn(folder: string): readonly string[] {
  const names = namesIn(folder)
  const isShared = process.platform === 'win32' || names.some(isBuildTool)
  if (!isShared) return names
  const compilers = names.filter((name) => targetPrefix(name) !== undefined && !isOtherProgram(join(folder, name)))
  const prefixes = [...new Set(compilers.flatMap((name) => targetPrefix(name) ?? []))]
  const isTool = (name: string) => TOOLCHAIN_TOOL.test(name) || prefixes.some((prefix) => name.startsWith(prefix))
  return names.filter((name) => isTool(programName(name)))
}

/**
 * The mirrored programs in these directories that hide another of their name in `path`, and might start it. Such a shim
 * looks for the other one, and a symlink in the mirror would lead it back to itself. So each needs a wrapper, which
 * starts it with the user's PATH. On Windows, all mirrored programs have one.
 */
export function shadowingSiblings(folders: ReadonlySet<string>, path: string): readonly string[] {
  if (process.platform === 'win32') return []
  const entries = path.split(delimiter).filter(isAbsolute)
  const real = (file: string) => ifThere(() => realpathSync.native(file))
  return [...folders].flatMap((folder) => {
    const later = entries.slice(entries.findIndex((entry) => resolve(entry) === folder) + 1)
    const others = later.filter((entry) => real(entry) !== real(folder))
    const isShadowing = (name: string, file: string) =>
      others.some((other) => isProgram(join(other, name)) && real(join(other, name)) !== real(file))
    return siblingsIn(folder).flatMap((name) => {
      const file = join(folder, name)
      if (isWrappedName(name) || isScanDeps(name) || !isShadowing(name, file)) return []
      return isProgram(file) && mayStartPrograms(file) ? file : []
    })
  })
}

/**
 * Toolchain programs, with optional target prefix and version suffix: `arm-none-eabi-objcopy`, `llvm-ar-14`, `ld.lld`.
 */
const TOOLCHAIN_TOOL = new RegExp(
  `^(?:(?:llvm|clang|gcov|lld|ld64)\\b.*|(?:[\\w.]+-)*(?:${[
    'addr2line|ar|as|c\\+\\+filt|dlltool|dllwrap|dwp|elfedit|gold|gprof|ld(?:\\.\\w+)?|nm|objcopy|objdump|ranlib|readelf|size|strings|strip',
    'windmc|windres|cc|c\\+\\+|c89|c99|cpp|g\\+\\+|gcc|gcov|gdb|gfortran|lto-dump|clang|clang\\+\\+|llc|opt',
    'codesign|dsymutil|install_name_tool|libtool|lipo|otool|ccmake|cpack|ctest|pkg-config|pkgconf',
  ].join('|')})(?:-[\\d.]+|-posix|-win32)*)$`,
)

/** A larger directory above a compiler, such as /tmp or /nix/store, is no part of its toolchain. */
const ENTRIES_MAX = 500

export function linkInto(mirror: string, real: string, names: readonly string[]): void {
  const present = new Set(namesIn(mirror))
  for (const name of names) {
    // Another build may create the link first, and not every file system supports links.
    if (!present.has(name)) ifThere(() => symlinkSync(join(real, name), join(mirror, name), 'junction'))
  }
}

/** Names that begin with a dot are reserved for our own files. */
export function namesIn(folder: string): readonly string[] {
  return (ifThere(() => readdirSync(folder)) ?? []).filter((name) => !name.startsWith('.'))
}

function foldersIn(folder: string): readonly string[] {
  return namesIn(folder).filter((name) => isDirectory(join(folder, name)))
}

export function isDirectory(path: string): boolean {
  return ifThere(() => statSync(path).isDirectory()) ?? false
}

// Many environments bring their own ninja or make, and no compiler. The tree for such a PATH has only the directories that lead
// to those tools. For all else it links to the tree of the compilers.

/** Links the entries of `shared` into the directories that lead to `tools`, which must exist in `top`. */
export function linkSharedTree(top: string, shared: string, tools: Wrappers, compilers: Wrappers): void {
  // `/bin/../lib` leads to the top.
  const reachesTop = [...compilers.keys()].some((name) => foldersAbove(name).length === 1)
  const atTop = namesIn(shared).filter((name) => isOwnFolder(join(shared, name)) || (reachesTop && name !== 'hgbuild'))
  linkInto(top, shared, atTop)
  for (const below of new Set([...tools.keys()].flatMap(foldersAbove))) {
    const isInShared = [below, ...foldersAbove(below)].every((each) => isOwnFolder(join(shared, each)))
    if (isInShared) linkInto(join(top, below), join(shared, below), namesIn(join(shared, below)))
  }
}

/** Leaves out the wrappers that a tree reaches through a link. They are another tree's. */
export function ownWrappers(top: string, wrappers: Wrappers): Wrappers {
  const isLink = (below: string) => ifThere(() => lstatSync(join(top, below)).isSymbolicLink()) === true
  const linked = new Set([...new Set([...wrappers.keys()].flatMap(foldersAbove))].filter(isLink))
  return new Map([...wrappers].filter(([name]) => !foldersAbove(name).some((below) => linked.has(below))))
}

/** `usr/bin/gcc` → `usr/bin`, `usr`. */
function foldersAbove(name: string): readonly string[] {
  const folder = dirname(name)
  return folder === '.' || folder === name ? [] : [folder, ...foldersAbove(folder)]
}

function isOwnFolder(path: string): boolean {
  return ifThere(() => lstatSync(path).isDirectory()) ?? false
}
