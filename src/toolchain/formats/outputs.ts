import { bitstreamRecords } from './bitstream.ts'
import { objectState } from './object-formats.ts'

/** A file that a successful command writes. */
export interface ExpectedOutput {
  /** The path as given on the command line. */
  readonly path: string
  /** Compilers omit an `optional` file, such as `.su` or `.dwo`, when it would be empty. */
  readonly kind: 'object' | 'program' | 'text' | 'optional'
}

/**
 * The first output that is missing or malformed. Objects and `.dwo` files must be complete by their own headers, `.gcno`
 * files must have a header, and assembly, dependency and `.su` files must end with a whole line.
 */
export function defectiveOutput(
  expected: readonly ExpectedOutput[],
  outputs: ReadonlyMap<string, Uint8Array>,
): ExpectedOutput | undefined {
  return expected.find(({ path, kind }) => !IS_SOUND[kind](outputs.get(path), path))
}

type Check = (bytes: Uint8Array | undefined, path: string) => boolean

const IS_SOUND: Readonly<Record<ExpectedOutput['kind'], Check>> = {
  object: (bytes, path) =>
    bytes !== undefined && (isClangInterface(path) ? isWholeInterface(bytes) : objectState(bytes) === 'complete'),
  program: (bytes) => bytes !== undefined && !isDamaged(bytes),
  text: (bytes) => bytes?.at(-1) === NEWLINE && !/\\\r?\n$/.test(Buffer.from(bytes.subarray(-3)).toString('latin1')),
  optional: (bytes, path) => bytes === undefined || !isDamagedExtraOutput(path, bytes),
}

const NEWLINE = 10

/** Whether an extra output is malformed for the format that its extension implies. */
export function isDamagedExtraOutput(path: string, bytes: Uint8Array): boolean {
  if (path.endsWith('.dwo')) return objectState(bytes) !== 'complete'
  if (isClangInterface(path)) return !isWholeInterface(bytes)
  if (path.endsWith('.ddi')) return bytes.at(-1) !== NEWLINE
  if (path.endsWith('.su')) return bytes.length > 0 && bytes.at(-1) !== NEWLINE
  const start = Buffer.from(bytes.subarray(0, 12)).toString('latin1')
  // The magic number in either byte order, then the version and a timestamp.
  if (path.endsWith('.gcno')) return !/^(?:gcno|oncg).{8}$/s.test(start)
  return objectState(bytes) === 'truncated' || start.startsWith('\0\0\0\0')
}

/** Whether a stored main output is corrupt: it is empty, starts with zeros, or is a truncated object. */
export function isDamaged(bytes: Uint8Array): boolean {
  return bytes.subarray(0, 16).every((byte) => byte === 0) || objectState(bytes) === 'truncated'
}

/** Whether a path names a compiled module interface of clang. CMake uses `.bmi` for those of installed libraries. */
export function isClangInterface(path: string): boolean {
  return /\.(?:pcm|bmi)$/.test(path)
}

/** Whether the bytes are an AST file whose blocks are all complete. */
export function isWholeInterface(bytes: Uint8Array): boolean {
  const hasMagic = bytes.length > 4 && Buffer.from(bytes.subarray(0, 4)).toString('latin1') === 'CPCH'
  return hasMagic && bitstreamRecords(bytes, []) !== undefined
}
