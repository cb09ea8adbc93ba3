import type { TreeFile } from '../../../action/input-tree.ts'
import { isPrecompiledName } from '../../../base/paths/file-name.ts'
import { readingsWithoutComments } from '../includes/without-comments.ts'
import type { DirectoryFacts } from './movable.ts'

/** The name in an argument such as `-DDATA_DIR="/project/data"`. Other spellings and names are not examined. */
export function definedMacro(arg: string): string | undefined {
  return /^-D([A-Z][A-Z\d_]{0,127})=[^\n\r]*$/.exec(arg)?.[1]
}

/**
 * Whether nothing can expand the macro that `definition` defines: no input or other argument has its name, nor the pieces
 * from which `##` could make it. This reads each input once, so it is asked only when a result has been found.
 */
export function isUnused(definition: string, { invocation: { args }, tree, contents }: DirectoryFacts): boolean {
  const name = definedMacro(definition)
  if (name === undefined) return false
  const others = args.filter((arg) => arg !== definition).map((arg) => arg.replace(/(?:^|,)-[DU]/g, ' '))
  const pieces = new Set([...BUILT_IN, ...piecesIn(others, name)])
  for (const [index, file] of tree.files.entries()) {
    const known = PIECES.get(file) ?? new Map<string, readonly string[]>()
    if (!known.has(name)) {
      const bytes = isPrecompiledName(file.path) ? undefined : contents?.(index)
      if (bytes === undefined) return false
      PIECES.set(file, known.set(name, piecesIn(readingsWithoutComments(bytes), name)))
    }
    for (const piece of known.get(name) ?? []) pieces.add(piece)
    if (pieces.has(name)) return false
  }
  const reached = new Set([0])
  for (const at of reached) for (const piece of pieces) if (name.startsWith(piece, at)) reached.add(at + piece.length)
  return !reached.has(name.length)
}

/** What the numbers of predefined macros consist of. */
const BUILT_IN = [...'0123456789ULF']
const PIECES = new WeakMap<TreeFile, Map<string, readonly string[]>>()

/** The words that are parts of `name`. They are cut from it, because a match would keep its text in memory. */
function piecesIn(texts: readonly string[], name: string): readonly string[] {
  const words = new Set(texts.flatMap((text) => text.match(new RegExp(`\\b[${name}]+\\b`, 'g')) ?? []))
  return [...words]
    .filter((word) => name.includes(word))
    .map((word) => name.slice(name.indexOf(word)).slice(0, word.length))
}
