import { posix } from 'node:path'
import { asBuffer } from '../../base/data/bytes.ts'
import { sha256 } from '../../base/data/digest.ts'
import { parseJson } from '../../base/data/json.ts'
import { cleanText, list } from '../../base/data/shape.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Manifest } from '../../cache/manifests.ts'
import type { ActionIdentity } from '../../contract/action.ts'
import { isOfKernel } from '../../observer/observer-log.ts'

/** The kinds of inputs, by what a key covers of each. */
const KINDS = [
  'file', // Its contents.
  'place', // What is at a path, if anything.
  'times', // A file's size and modification time.
  'metadata', // All that `stat` tells.
  'names', // The names in a directory.
  'entries', // The same in the file system's order, and with their types.
  'path', // The real spelling of a directory that has a placeholder.
  'variable',
  'program', // Where PATH has a name.
  'terminal', // Whether messages go to one.
] as const

export type ListedInput = `${(typeof KINDS)[number]}:${string}`

/** A key, and the listed inputs that it covers. */
export interface ListedKey extends ActionIdentity {
  readonly inputs: readonly ListedInput[]
}

/** The largest known crates have some thousand sources. */
export const LISTED_INPUTS_MAX = 32_768
const LIST_NAME = 'inputs'

/** Where the list is stored that leads on from a key. */
export function listAt({ key }: ListedKey): Omit<Manifest, 'bytes'> {
  return { key: sha256(`${key} ${LIST_NAME}`) as ActionKey, name: LIST_NAME }
}

/** A list may come from a peer. Reading a file of the kernel could block, or never end. */
export function decodeInputs(bytes: Uint8Array | undefined): readonly ListedInput[] | undefined {
  const inputs = bytes && bytes.length <= PRINTED_MAX_BYTES ? parseJson(asBuffer(bytes).toString()) : undefined
  return isInputList(inputs) ? inputs : undefined
}

const isInputList = list(
  (value): value is ListedInput =>
    cleanText(value) &&
    KINDS.some((kind) => value.startsWith(`${kind}:`)) &&
    !isOfKernel(posix.normalize(value.replace(/^\w+:/, ''))),
  LISTED_INPUTS_MAX,
)

export function kindAndName(input: ListedInput): readonly [kind: string, name: string] {
  const colon = input.indexOf(':')
  return [input.slice(0, colon), input.slice(colon + 1)]
}

/** The paths or names of the inputs of these kinds. */
export function namesAmong(inputs: Iterable<ListedInput>, ...kinds: readonly string[]): readonly string[] {
  return Array.from(inputs, kindAndName).flatMap(([kind, name]) => (kinds.includes(kind) ? name : []))
}
