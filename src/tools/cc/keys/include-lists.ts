import { isUtf8 } from 'node:buffer'
import { posix } from 'node:path'
import type { TreeFile } from '../../../action/input-tree.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { movedPath, type PathMap } from '../../shared/path-map.ts'
import type { DirectoryFacts } from './movable.ts'

/** A generated file that only includes others by their absolute paths, as for CMake's unity builds and precompiled headers. */
export interface IncludeList {
  readonly file: TreeFile
  readonly text: string
  readonly paths: readonly string[]
}

/** Room for a thousand sources. */
const LIST_MAX_BYTES = 256 * 1024

/** The lists among the files that a command line names. Their paths move like those of its arguments. */
export function includeLists(
  { naming, tree, cwd, contents }: DirectoryFacts,
  named: readonly string[],
): readonly IncludeList[] {
  if (!naming.includesByPath) return []
  const wanted = new Set(named.map((path) => posix.resolve(cwd, path)))
  return tree.files.flatMap((file, index) => {
    const bytes = wanted.has(file.path) && file.bytes <= LIST_MAX_BYTES ? contents?.(index) : undefined
    const text = bytes && isUtf8(bytes) ? asBuffer(bytes).toString() : ''
    const paths = text.match(ABSOLUTE)
    return paths && !SPLICE.test(text) && text.split('\n').every((line) => LINE.test(line)) ? { file, text, paths } : []
  })
}

export function movedList({ text }: IncludeList, map: PathMap): string {
  return text.replace(ABSOLUTE, (path) => movedPath(path, map))
}

const ABSOLUTE = /(?<=^#include ?["<])\/[^">\n]*(?=[">]$)/gm
const SPLICE = /[\\\r\0]|\?\?/
const LINE = /^(?:|\/\/.*|\/\*[^*]*\*\/|#include ?(?:"[^"]+"|<[^>]+>)|#(?:ifdef|endif|define|undef|pragma)\b[\w /]*)$/
