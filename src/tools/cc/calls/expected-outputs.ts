import { objectState } from '../../../toolchain/formats/object-formats.ts'
import { isWholeInterface } from '../includes/interface-sources.ts'
import type { CompileInvocation } from './invocation.ts'
import { isClangInterface } from './module-options.ts'

/** A file that a successful command writes. */
export interface ExpectedOutput {
  /** The path as given on the command line. */
  readonly path: string
  /** Compilers omit an `optional` file, such as `.su` or `.dwo`, when it would be empty. */
  readonly kind: 'object' | 'program' | 'text' | 'optional'
}

/** Classifies the outputs of a compile. `paths` begins with the main output. */
export function expectedOutputs(
  { mode, dependency }: Pick<CompileInvocation, 'mode' | 'dependency'>,
  paths: readonly string[],
): readonly ExpectedOutput[] {
  const main = mode === 'object' || mode === 'link' ? 'object' : 'text'
  return paths.map((path, at) => ({ path, kind: at === 0 ? main : path === dependency?.path ? 'text' : 'optional' }))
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

/** Whether an optional output that the compiler may have written is missing. An object names its `.dwo`, if any. */
export function lacksOptionalOutput(
  expected: readonly ExpectedOutput[],
  outputs: ReadonlyMap<string, Uint8Array>,
): boolean {
  const namesDwo = () => Buffer.from(outputs.get(expected[0]?.path ?? '') ?? []).includes('.dwo')
  return expected.some(({ path }) => !outputs.has(path) && (!path.endsWith('.dwo') || namesDwo()))
}

/** Whether a stored main output is corrupt: it is empty, starts with zeros, or is a truncated object. */
export function isDamaged(bytes: Uint8Array): boolean {
  return bytes.subarray(0, 16).every((byte) => byte === 0) || objectState(bytes) === 'truncated'
}
