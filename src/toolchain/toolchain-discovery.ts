import { basename, join, posix, win32 } from 'node:path'
import { TOOLCHAIN_CANDIDATES_MAX } from '../base/limits/limits.ts'
import { parseCompilerName } from '../base/programs/compiler-name.ts'
import { isOtherTool } from '../base/programs/tool-names.ts'
import { disk } from '../inputs/reads.ts'
import { findBehindWrappers } from './toolchain-driver.ts'

/** Common compiler locations, searched in addition to PATH because services start with a minimal one. */
const USUAL_FOLDERS = [
  ...['/usr/local/bin', '/usr/bin', '/bin', '/opt/homebrew/bin', '/opt/local/bin'],
  // Homebrew installs LLVM outside PATH so that it does not shadow Apple's clang.
  ...['/opt/homebrew/opt/llvm/bin', '/usr/local/opt/llvm/bin'],
] as const
/** MSYS2's environments, then the default directories of the MinGW and LLVM installers. */
const USUAL_ON_WINDOWS = [
  ...['ucrt64', 'mingw64', 'clang64', 'clangarm64'].map((kind) => `C:\\msys64\\${kind}\\bin`),
  ...['C:\\mingw64\\bin', 'C:\\MinGW\\bin', 'C:\\Program Files\\LLVM\\bin'],
] as const

/** The directories to search for compilers: PATH, the common locations and `more`, without duplicates. */
export function searchFolders(
  pathFolders: readonly string[],
  more: readonly string[] = [],
  platform: NodeJS.Platform = process.platform,
): readonly string[] {
  const [path, usual] = platform === 'win32' ? [win32, USUAL_ON_WINDOWS] : [posix, USUAL_FOLDERS]
  return [...new Set([...pathFolders, ...usual, ...more])].filter((folder) => path.isAbsolute(folder))
}

/**
 * Lists the programs of all tools in `folders`, compilers without a target prefix first because most builds use them. Symlinks to the
 * same driver count once unless their names select different targets.
 */
export function discoverDrivers(folders: readonly string[], isWanted = (_path: string) => true): readonly string[] {
  const candidates = folders.flatMap(compilersIn).filter(isWanted).slice(0, TOOLCHAIN_CANDIDATES_MAX)
  const found = new Map<string, string>()
  for (const path of candidates) {
    const behind = findBehindWrappers(path, folders)
    if (behind === undefined) continue
    const { called, driver } = behind
    const name = basename(called)
    const key = basename(driver).startsWith(prefixOf(name) ?? '') ? driver : `${driver}\0${name}`
    if (!found.has(key)) found.set(key, key === driver ? driver : called)
  }
  return [...found.values()]
}

/** The target prefix of a compiler's file name, also of a wrapped `gcc.br_real`. Undefined for other programs. */
function prefixOf(name: string): string | undefined {
  const parsed = parseCompilerName(name.toLowerCase().replace(/\.(?:exe|\w*real)$/, ''))
  return parsed && name.slice(0, parsed.prefix.length)
}

function compilersIn(folder: string): readonly string[] {
  const names = disk.namesIn(folder).filter((name) => prefixOf(name) !== undefined || isOtherTool(name))
  const { plain = [], cross = [] } = Object.groupBy(names.sort(), (name) => (prefixOf(name) === '' ? 'plain' : 'cross'))
  return [...plain, ...cross].map((name) => join(folder, name))
}
