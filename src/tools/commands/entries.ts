import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf, type Content } from '../../base/data/content.ts'
import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import { parseJson } from '../../base/data/json.ts'
import { added, amount, cleanText, count, fields, flag, type Shape, type Shaped, text } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { RECORD_MAX_BYTES } from '../../base/launcher/record-constants.ts'
import { OUTPUTS_MAX } from '../../base/limits/limits.ts'
import { COMMAND_ENTRY_NAME } from '../../cache/command-entry.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { isDamagedExtraOutput } from '../../toolchain/formats/outputs.ts'
import { isCommandPath, isInputList } from './inputs.ts'
import { isEffectKind, isKey, isMode, isPrint, many } from './messages.ts'
import type { Period } from './periods.ts'

// The cache has three kinds of entries for commands. Each is stored as a result whose first output is JSON, and so is evicted,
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
})
export type RunEntry = Shaped<typeof isRunEntry>

export const resultAt = (key: Sha256Hex, { unit, fromMs }: Period) => keyFor(key, `result ${unit} ${fromMs}`)

const isStoredEffect = fields({
  kind: isEffectKind,
  path: isCommandPath,
  mode: isMode,
  target: cleanText,
  /** The output of the result that has the bytes, and where. */
  bytes: added(fields({ output: text, offset: count, size: count })),
})
export type StoredEffect = Shaped<typeof isStoredEffect>

export const isResultEntry = fields({
  /** Covers the effects and the messages. */
  digest: isKey,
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
})
export type ResultEntry = Shaped<typeof isResultEntry>

/** Holds the contents that have no output of their own. */
const REST = 'rest'
/** The largest files get outputs of their own, so that they share their blobs with the results of compiles. */
const OWN_OUTPUTS = Array.from({ length: OUTPUTS_MAX - 2 }, (_, at) => `${at}`)
export const OUTPUT_NAMES = [COMMAND_ENTRY_NAME, REST, ...OWN_OUTPUTS]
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

/** Spreads the contents of any number of files over the outputs of one result. */
export function packContents(contents: ReadonlyMap<string, Uint8Array>): {
  readonly outputs: ReadonlyMap<string, Uint8Array>
  readonly places: ReadonlyMap<string, StoredEffect['bytes']>
} {
  const outputs = new Map<string, Uint8Array>()
  const places = new Map<string, StoredEffect['bytes']>()
  // The cache takes an output that begins with zeros or like a truncated object for damaged.
  const rest: Uint8Array[] = [Buffer.from(REST)]
  let offset = REST.length
  for (const [path, bytes] of [...contents].sort(([, one], [, other]) => other.length - one.length)) {
    const output = OWN_OUTPUTS[outputs.size]
    const isOwn = output !== undefined && bytes.length >= OWN_OUTPUT_MIN_BYTES && !isDamagedExtraOutput(output, bytes)
    places.set(path, isOwn ? { output, offset: 0, size: bytes.length } : { output: REST, offset, size: bytes.length })
    if (isOwn) outputs.set(output, bytes)
    else offset += rest[rest.push(bytes) - 1]?.length ?? 0
  }
  return { outputs: rest.length > 1 ? outputs.set(REST, Buffer.concat(rest)) : outputs, places }
}
