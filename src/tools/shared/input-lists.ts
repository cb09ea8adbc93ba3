import { posix } from 'node:path'
import { asBuffer } from '../../base/data/bytes.ts'
import { sha256 } from '../../base/data/digest.ts'
import { parseJson } from '../../base/data/json.ts'
import { cleanText, list } from '../../base/data/shape.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Manifest } from '../../cache/manifests.ts'
import type { ActionIdentity } from '../../contract/action.ts'
import { noting, waitUnnoted } from '../../inputs/dependencies.ts'
import { isOfKernel } from '../../observer/observer-log.ts'

// The inputs of some actions are known only after they have run. So the cache holds their list, under the key of what was
// known before, and the result under a key that also covers the listed inputs. If a later run needs inputs that the list
// lacks, its own list is stored under the key at which its lookup ended. No entry ever has to be replaced.

/**
 * `file`: what is at a path, if anything. `times`: its metadata. `names`: the entries of a directory. `program`: where PATH
 * has a name. `place`: where a path really leads. `terminal`: whether messages go to one.
 */
export type ListedInput = `${'file' | 'times' | 'names' | 'variable' | 'program' | 'place' | 'terminal'}:${string}`

/** A key, and the listed inputs that it covers. */
export interface ListedKey extends ActionIdentity {
  readonly inputs: readonly ListedInput[]
}

/** The key of an action, with these inputs as they are now. */
export type KeyOf = (inputs: readonly ListedInput[]) => Promise<ListedKey>

export interface ListSearch {
  readonly keyOf: KeyOf
  readonly cache: { has(key: ActionKey): boolean }
  findList(list: Omit<Manifest, 'bytes'>, at: ListedKey): Promise<Uint8Array | undefined>
}

/** The largest known crates have some thousand sources. */
export const LISTED_INPUTS_MAX = 32_768
const LISTS_MAX = 4
const LIST_NAME = 'inputs'

/** Follows the stored lists of inputs to the key under which an action's result would be. */
export async function followLists({ keyOf, cache, findList }: ListSearch): Promise<ListedKey> {
  let found = await keyOf([])
  for (let lists = 0; lists < LISTS_MAX && !cache.has(found.key); lists += 1) {
    // A list only leads to a key, which then covers all that it names.
    const inputs = decodeInputs(await waitUnnoted(() => findList(listAt(found), found)))
    if (inputs === undefined) break
    noting()?.results.set(listAt(found).key, !found.isLocal) // The result is of no use to others without it.
    found = await keyOf(inputs)
  }
  return found
}

/** The key for the result of a run that missed at `looked`. Its manifest leads later lookups from there to the result. */
export async function keyAfterRun(
  keyOf: KeyOf,
  looked: ListedKey,
  needed: ReadonlySet<ListedInput>,
): Promise<ListedKey> {
  if (new Set([...looked.inputs, ...needed]).size === new Set(looked.inputs).size) return keyOf(looked.inputs)
  const inputs = [...needed].sort()
  return {
    ...(await keyOf(inputs)),
    manifest: () => ({ ...listAt(looked), bytes: Buffer.from(JSON.stringify(inputs)) }),
  }
}

function listAt({ key }: ListedKey): Omit<Manifest, 'bytes'> {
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
    /^(?:file|times|names|variable|program|place|terminal):/.test(value) &&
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
