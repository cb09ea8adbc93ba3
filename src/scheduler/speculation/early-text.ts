import type { TreeFile } from '../../action/input-tree.ts'
import { sha256 } from '../../base/digest.ts'
import type { EarlyText } from '../calls/call.ts'
import { markedFiles } from '../privacy/named-paths.ts'
import { type FileNames, fileFinder } from '../privacy/scanned-files.ts'
import type { TreeShipment } from '../remote/shipment.ts'

/** Whether a file tests for headers. A file's object is replaced when it changes. */
const testsForHeaders = new WeakMap<TreeFile, boolean>()

/**
 * A guess is preprocessed while other recipes run. A header that they create and remove meanwhile is in neither the
 * scan before nor the scan after. Its name then shows in the text, unless it was only tested for with `__has_include`.
 * System headers test for other system headers, which no build creates.
 *
 * Returns a check for the moment when the build asks, or undefined if the text surely came from the tree's files.
 */
export function doubtsAbout(
  { text, again }: EarlyText,
  { tree, contents }: TreeShipment,
  names: FileNames,
): (() => Promise<boolean>) | undefined {
  const find = fileFinder(tree, names)
  const isCertain = ([name, { isSystem }]: readonly [string, { readonly isSystem: boolean }]) => {
    if (/^<.*>$|\/$/.test(name)) return true // `<built-in>`, or the working directory.
    const index = find(name) ?? -1
    const file = tree.files[index]
    if (file === undefined || isSystem) return file !== undefined
    const tests = testsForHeaders.get(file) ?? Buffer.from(contents(index) ?? HAS_INCLUDE).includes(HAS_INCLUDE)
    testsForHeaders.set(file, tests)
    return !tests
  }
  if ([...markedFiles(text)].every(isCertain)) return undefined
  const digest = sha256(text)
  return async () => sha256((await again()) ?? '') === digest
}

const HAS_INCLUDE = Buffer.from('__has_include')
