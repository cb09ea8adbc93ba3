import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import { cleanText, list } from '../../base/data/shape.ts'
import { folderOf } from '../../base/paths/file-name.ts'
import { isNormalPath } from '../../base/paths/normal-path.ts'
import { InputFolders } from '../../execution/privacy/input-folders.ts'
import { isOfKernel } from '../../observer/observer-log.ts'
import { COMMAND_PATHS_MAX } from './command-constants.ts'

// An input is a letter, and a real path or a variable's name if its kind has one. native/states.c finds its state.
//
//   p  what kind of thing is at a path, with a file's mode or a symlink's target
//   f  the same, with the owner, and a file's contents or a directory's mode
//   r  whether there is nothing, or a file that a compiler would simply replace
//   n  the names in a directory, with their types
//   x  a path's extended attributes
//   m  a fact about the machine that is otherwise part of the context, such as `mhost`
//   v  a variable's value
//   t  which of stdout and stderr are terminals, and `w` for the width
//   s  whether the two streams are one file, or the null device
//   c  the number of usable cores
//   h  this machine, until it restarts
//   d  the offset of the local time from UTC; it marks a result that may hold a date

const PATH_KINDS = { presence: 'p', file: 'f', output: 'r', names: 'n' } as const

/** An input that has a path. */
export interface PathInput {
  readonly kind: keyof typeof PATH_KINDS
  readonly path: string
}

export function encodePathInput({ kind, path }: PathInput): string {
  return PATH_KINDS[kind] + path
}

export const FACTS = ['t', 'w', 's', 'c', 'h', 'd'] as const
export const MAY_HOLD_DATE = 'd'
export const OF_THIS_MACHINE = 'h'

/** A path has at most three inputs. */
export const INPUTS_MAX = 3 * COMMAND_PATHS_MAX + 1024

export function isCommandPath(value: unknown): value is string {
  return cleanText(value) && isPlainPath(value) && !isOfKernel(value)
}

function isPlainPath(path: string): boolean {
  return path === '/' || isNormalPath(path)
}

/** Reading a file of the kernel could block, or never end. */
function isInput(value: unknown): value is string {
  if (!cleanText(value)) return false
  if (value.startsWith('p')) return isPlainPath(value.slice(1))
  if (/^[frnx]/.test(value)) return isCommandPath(value.slice(1))
  return /^[vm]\w+$/.test(value) || FACTS.some((fact) => fact === value)
}

export const isInputList = list(isInput, INPUTS_MAX)

/** The paths of the inputs of these kinds. */
export function pathsAmong(inputs: Iterable<string>, ...kinds: readonly PathInput['kind'][]): readonly string[] {
  const letters: readonly string[] = kinds.map((kind) => PATH_KINDS[kind])
  return Array.from(inputs).flatMap((input) => (letters.includes(input.charAt(0)) ? input.slice(1) : []))
}

/** The key of a command whose inputs have these states. Mirrored by `follow_list` in native/lookup.c. */
export function keyOf(name: Sha256Hex, inputs: readonly string[], states: ReadonlyMap<string, string>): Sha256Hex {
  return sha256(`${name}\0${inputs.map((input) => `${input}\0${states.get(input)}\0`).join('')}`)
}

/** The innermost directories that hold an input or were listed. */
export function foldersOf(inputs: readonly string[]): readonly string[] {
  const folders = new InputFolders()
  const paths = pathsAmong(inputs, 'presence', 'file', 'output').filter((path) => !isOfKernel(path))
  folders.addFolders(paths.map((path) => folderOf(path) || '/'))
  folders.addFolders(pathsAmong(inputs, 'names'))
  return folders.innermostFolders()
}
