import { type BitstreamRecord, bitstreamRecords } from '../../../toolchain/formats/bitstream-records.ts'
import { isWholeInterface } from '../../../toolchain/formats/outputs.ts'

/** Block IDs and record codes of clang's AST files, from `clang/Serialization/ASTBitCodes.h`. */
const CONTROL_BLOCK = 15
const INPUT_FILES_BLOCK = 16
const IMPORT = 2
const INPUT_FILE = 1

/**
 * The source and headers that one of clang's compiled module interfaces was built from. An importer opens them for the
 * columns and checksums of its debug information, and to quote them. Undefined if the interface has an unknown format,
 * or refers to other compiled files by path: header units, precompiled headers and, before clang 18, any import.
 *
 * `clang -module-file-info` cannot be asked instead, because it fails for an interface that imports another.
 */
export function interfaceSources(bytes: Uint8Array): readonly string[] | undefined {
  if (!isWholeInterface(bytes)) return undefined
  const records = bitstreamRecords(bytes, [CONTROL_BLOCK, INPUT_FILES_BLOCK]) ?? []
  const of = (block: number, code: number) => records.filter((each) => each.block === block && each.code === code)
  if (!of(CONTROL_BLOCK, IMPORT).every(importsByName)) return undefined
  const paths = of(INPUT_FILES_BLOCK, INPUT_FILE).flatMap(pathsOf)
  return paths.length > 0 && paths.every((path) => /^\/[^\0\uFFFD]+$/.test(path)) ? paths : undefined
}

function importsByName({ operands, blob }: BitstreamRecord): boolean {
  // Since clang 20, a record per import: kind, location, length of the name, whether it is a named module, and so on.
  if (blob !== undefined) return operands[2] === blob.length && operands[3] === 1
  // Before, one record for all: kind, whether it is a named module, location, length and characters of the name.
  let at = 0
  while (operands[at + 1] === 1) at += 4 + (operands[at + 3] ?? 0)
  return at === operands.length
}

/** The blob has the path that was requested, and then the file's own path if that differs. */
function pathsOf({ operands, blob = new Uint8Array() }: BitstreamRecord): readonly string[] {
  const length = operands.length === INPUT_FILE_OPERANDS ? operands.at(-1) : 0
  const [requested, own] = [blob.subarray(0, length), blob.subarray(length)]
  return (own.length > 0 ? [requested, own] : [requested]).map((path) => Buffer.from(path).toString())
}

/** ID, size, time, four flags, and the length of the requested path. */
const INPUT_FILE_OPERANDS = 8
