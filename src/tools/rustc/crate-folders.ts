import { isBelow } from '../../base/paths/is-below.ts'
import { isNormalPath } from '../../base/paths/normal-path.ts'
import { movedText, type PathMap, reversed } from '../shared/path-map.ts'
import type { RustcCommand } from './rustc-command.ts'

/** The directories that keys and stored results name by placeholders, so that other checkouts and other users find them. */
export interface CrateFolders {
  /** The outermost directories that `--remap-path-prefix` renames. Only these may hold sources. */
  readonly remapped: PathMap
  /** Those, the target directory and the toolchain's libraries, the innermost first. */
  readonly all: PathMap
}

/** Placeholders begin with this. */
export const PLACEHOLDER = '\x01'

export function crateFolders(cwd: string, command: RustcCommand, sysroot: string): CrateFolders {
  if (command.recordsOutDir) return { remapped: [], all: [] }
  const remapped = remappedFolders(command).map((folder, at) => [folder, `${PLACEHOLDER}source${at}`] as const)
  const others = Object.entries({ target: targetFolderOf(command), toolchain: `${sysroot}/lib` }).flatMap(
    ([name, folder]) =>
      folder && isMovable(folder) && !isBelow(cwd, folder) ? [[folder, PLACEHOLDER + name] as const] : [],
  )
  return { remapped, all: [...others, ...remapped].sort(([one], [other]) => other.length - one.length) }
}

/** Dependency files and messages escape some characters, and others separate paths. */
function isMovable(folder: string): boolean {
  return /^\/[^\s\\"=:]+$/.test(folder) && isNormalPath(folder)
}

/** `TARGET/PROFILE/`, and then `deps`, `examples`, `build/NAME-HASH` or `build/NAME/HASH/out`. */
const OUT_DIR = /^(.+)\/[^/]+\/(?:build\/[^/]+[-/][\da-f]{16}(?:\/[^/]+)?|(?<!\/[\da-f]{16}\/)(?:deps|examples))$/

/** cargo's target directory; undefined in an unknown layout. A wrong guess only costs hits, since results are searched for it. */
export function targetFolderOf({ outDir, target }: Pick<RustcCommand, 'outDir' | 'target'>): string | undefined {
  const [, folder] = OUT_DIR.exec(outDir) ?? []
  return target !== undefined && folder?.endsWith(`/${target}`) ? folder.slice(0, -target.length - 1) : folder
}

/** The two sides of a `--remap-path-prefix`. */
export function splitRemapping(value: string): readonly [from: string, to: string] {
  const [, from = '', to = value] = /^(.+?)\/?=([^=]*)$/s.exec(value) ?? []
  return [from, to]
}

/** None if some outputs may keep all or part of a real path. */
function remappedFolders({ options }: RustcCommand): readonly string[] {
  const prefixes = options.flatMap(({ name, value }) =>
    name === '--remap-path-prefix' ? splitRemapping(value)[0] : [],
  )
  if (!prefixes.every(isMovable) || options.some(({ name }) => name === '--remap-path-scope')) return []
  return [...new Set(prefixes)].filter((inner) => !prefixes.some((outer) => outer !== inner && isBelow(inner, outer)))
}

/** Replaces these directories wherever a path begins with one. */
export function withPlaceholders({ all }: CrateFolders, paths: string): string {
  return movedText(`${paths}/`, withSlashes(all), /[\s=:]/).slice(0, -1)
}

export function withFolders({ all }: CrateFolders, paths: string): string {
  return movedText(`${paths}/`, withSlashes(reversed(all))).slice(0, -1)
}

function withSlashes(map: PathMap): PathMap {
  return map.map(([from, to]) => [`${from}/`, `${to}/`])
}
