import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf, type Content } from '../../base/data/content.ts'
import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import { parseJson } from '../../base/data/json.ts'
import {
  added,
  amount,
  cleanText,
  count,
  countUpTo,
  fields,
  flag,
  type Shape,
  type Shaped,
  text,
} from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { RECORD_MAX_BYTES } from '../../base/launcher/record-constants.ts'
import { OUTPUTS_MAX } from '../../base/limits/limits.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import { isDamagedExtraOutput } from '../../toolchain/formats/outputs.ts'
import type { CommandComponents } from './components.ts'
import { INPUTS_MAX, isCommandPath, isInputList } from './inputs.ts'
import { isEffectKind, isKey, isMode, isPrint, many } from './messages.ts'
import type { Period } from './periods.ts'

// The cache has five kinds of entries for commands. Each is stored as a result whose first output is JSON, and so is evicted,
// signed and shared like any other. None is ever changed, so they may arrive in any order. They may come from another machine.

const keyFor = (key: Sha256Hex, what: string) => sha256(`${key} ${what}`) as ActionKey

/** A list of inputs leads from the key at which a lookup has ended to a key that covers those inputs. */
export const listAt = (key: Sha256Hex) => keyFor(key, 'list')
export const isList = fields({ inputs: isInputList, staysHere: flag })
export type ListEntry = Shaped<typeof isList>

/** What the first run with some inputs has left behind, for a later run to agree with. */
export const runAt = (key: Sha256Hex, variant = '') => keyFor(key, `run ${variant}`)
export const isRunEntry = fields({
  digest: isKey,
  files: many(cleanText),
  beganMs: amount,
  endedMs: amount,
  temporary: many(cleanText),
  context: many(cleanText),
})
export type RunEntry = Shaped<typeof isRunEntry>

/** A run that agrees in a context which the results so far do not allow adds the next version, which allows more. */
export const resultAt = (key: Sha256Hex, { unit, fromMs }: Period, version: number) =>
  keyFor(key, `result ${unit} ${fromMs} ${version}`)
/** Each further version ignores at least one more input of the context. */
export const RESULT_VERSIONS_MAX = 32

/** That a command has been observed in vain. */
export const refusalAt = (name: Sha256Hex, variant: string) => keyFor(name, `refusal ${variant}`)

/** A piece of a large output has an entry of its own, so that no step has to hold the whole file. */
export const pieceAt = (key: Sha256Hex, digest: Sha256Hex) => keyFor(key, `piece ${digest}`)
export const isPieceEntry = fields({ digest: isKey })

const isStoredPiece = fields({
  /** Where it belongs in its file. */
  position: count,
  size: count,
  /** The output that has the bytes, and where. That belongs to the result, or else to the piece's entry with this digest. */
  output: text,
  offset: count,
  digest: added(isKey),
})
export type StoredPiece = Shaped<typeof isStoredPiece>

const isStoredEffect = fields({
  kind: isEffectKind,
  path: isCommandPath,
  mode: isMode,
  target: cleanText,
  /** Orders the times of the paths, from 1. 0 if the effect leaves none. */
  rank: countUpTo(2 * INPUTS_MAX),
  file: added(fields({ size: count, head: text, pieces: many(isStoredPiece) })),
})

export const isResultEntry = fields({
  /** Covers the effects and the messages. */
  digest: isKey,
  context: fields({ ignored: many(cleanText), digest: isKey }),
  /** In the order in which they are carried out. */
  effects: many(isStoredEffect),
  prints: many(isPrint),
  /** The temporary files whose names both runs have used. They must not exist. */
  temporary: many(isCommandPath),
  /** The keys of the compiles within it, and the peers that made their results. */
  innerKeys: many(isKey),
  innerPeers: many(text),
  /** Whether its outputs are private for a reason that its inputs do not show. */
  isPrivate: flag,
  /** Whether an unobserved step has had a part in its inputs. */
  hasUnknownOrigin: flag,
})
export type ResultEntry = Shaped<typeof isResultEntry>

/**
 * Holds the contents that have no output of their own. It begins with its name, because the cache takes an output that begins
 * with zeros or like a truncated object for damaged.
 */
export const REST = 'rest'
/** The largest files get outputs of their own, so that they share their blobs with the results of compiles. */
const OWN_OUTPUTS = Array.from({ length: OUTPUTS_MAX - 2 }, (_, at) => `${at}`)
/** The first output of every entry that `--cache-commands` stores. No compile can write to this path. */
const COMMAND_ENTRY_NAME = '/dev/null/command'
const OUTPUT_NAMES = [COMMAND_ENTRY_NAME, REST, ...OWN_OUTPUTS]
const OWN_OUTPUT_MIN_BYTES = 1024

export function entryResult(entry: object, files: ReadonlyMap<string, Content> = new Map()): CompileResult {
  const outputs = new Map([[COMMAND_ENTRY_NAME, Buffer.from(JSON.stringify(entry))], ...files])
  return { outputs, stdout: new Uint8Array(), stderr: new Uint8Array() }
}

/** Undefined if it is malformed. */
export function entryIn<T>(shape: Shape<T>, { outputs }: CompileResult): T | undefined {
  const json = outputs.get(COMMAND_ENTRY_NAME)
  const bytes = json !== undefined && json.length <= RECORD_MAX_BYTES ? ifThere(() => bytesOf(json)) : undefined
  const entry = bytes && parseJson(asBuffer(bytes).toString())
  return shape(entry) ? entry : undefined
}

/** Spreads any number of pieces over the outputs of one result. */
export function packContents<Key>(contents: ReadonlyMap<Key, Uint8Array>): {
  readonly outputs: ReadonlyMap<string, Uint8Array>
  readonly places: ReadonlyMap<Key, Pick<StoredPiece, 'output' | 'offset'>>
} {
  const outputs = new Map<string, Uint8Array>()
  const places = new Map<Key, Pick<StoredPiece, 'output' | 'offset'>>()
  const rest: Uint8Array[] = [Buffer.from(REST)]
  let offset = REST.length
  for (const [key, bytes] of [...contents].sort(([, one], [, other]) => other.length - one.length)) {
    const output = OWN_OUTPUTS[outputs.size]
    const isOwn = output !== undefined && bytes.length >= OWN_OUTPUT_MIN_BYTES && !isDamagedExtraOutput(output, bytes)
    places.set(key, isOwn ? { output, offset: 0 } : { output: REST, offset })
    if (isOwn) outputs.set(output, bytes)
    else offset += rest[rest.push(bytes) - 1]?.length ?? 0
  }
  return { outputs: rest.length > 1 ? outputs.set(REST, Buffer.concat(rest)) : outputs, places }
}

/** Lookups have deadlines of their own. */
const NEVER_ABORTED = new AbortController().signal

export interface Found<Entry> {
  readonly key: ActionKey
  readonly entry: Entry
  /** Its large outputs may be evicted at any time. The command runner then finds their files missing. */
  readonly result: CompileResult
}

export async function findEntry<Entry>(
  { cache }: CommandComponents,
  key: ActionKey,
  shape: Shape<Entry>,
  sharing: Sharing,
): Promise<Found<Entry> | undefined> {
  const { result } = (await cache.look(key, OUTPUT_NAMES, 'mesh', NEVER_ABORTED, sharing)) ?? {}
  const entry = result && entryIn(shape, result)
  result?.stored?.release()
  return result && entry && { key, entry, result }
}

/** Like `findEntry`, but decides whom it may ask only if this machine lacks the entry. That takes longer than reading one. */
export async function findEntryAnywhere<Entry>(
  components: CommandComponents,
  key: ActionKey,
  shape: Shape<Entry>,
  sharing: () => Sharing,
): Promise<Found<Entry> | undefined> {
  const local = components.cache.has(key) ? await findEntry(components, key, shape, NOT_SHARED) : undefined
  return local ?? findEntry(components, key, shape, sharing())
}
