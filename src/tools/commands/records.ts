import { crc32 } from 'node:zlib'
import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf, type Content, isInStore } from '../../base/data/content.ts'
import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { RECORD_MAX_BYTES } from '../../base/launcher/record-constants.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import { type ActionKey, asBlobDigest, blobDigest } from '../../cache/digest.ts'
import { EVERY_RESULT, ruleName } from '../../cache/result-rules.ts'
import type { CheckableFile } from '../../cache/store/blob-store.ts'
import { Dependencies } from '../../inputs/dependencies.ts'
import { RecordWriter } from '../../repeats/record-writer.ts'
import { EFFECT_KINDS, RECORD_KINDS } from './command-constants.ts'
import type { CommandComponents } from './components.ts'
import { type ListEntry, REST, type ResultEntry, type StoredPiece } from './entries.ts'
import { hasContents, type ReportedHit, type ReportedRun } from './messages.ts'
import { ALWAYS, type Period } from './periods.ts'

// The command runner reads these records beside those of compiler calls. Each is named by a key. It has a CRC-32 of that name
// and the rest, the period in which it holds, slots of the node's state with their values, its kind, and then:
//
//   list        a block of inputs, and a flag that only the node reads
//   result      a block of the inputs that it ignores in the context and the digest of the others, a block of paths that must
//               not exist, the summary for the report of a hit, and the effects
//   unobserved  an empty text, and the summary for the report
//   paused      the same for a command that is still looked up. The text may be a key at which it is observed after all.
//   quick       the same for a command that is observed, but not looked up
//
// An effect has a kind, a path, a symlink's target, a mode, a rank, a size and a block of pieces. For a message, the mode is the
// descriptor. A piece has a position, a block of bytes, and the path of a blob. If that is not empty, its size and CRC-32
// follow, and the offset from which on it has the bytes.

/** Reading these with the record costs less than opening another file. */
const INLINE_MAX_BYTES = 4_096

/** The slots of the node's state that change when one of these entries is withdrawn. Take them before reading the entries. */
export function statesOf({ nodeState }: CommandComponents, keys: readonly string[]): ReadonlyMap<number, number> {
  const noted = new Dependencies()
  for (const name of [EVERY_RESULT, ...keys.map((key) => ruleName(key as ActionKey))]) nodeState.note(name, noted)
  return noted.states
}

interface Validity {
  readonly period: Pick<Period, 'fromMs' | 'untilMs'>
  readonly states: ReadonlyMap<number, number>
}

async function write(
  { records }: CommandComponents,
  name: Sha256Hex,
  { period, states }: Validity,
  addRest: (writer: RecordWriter) => unknown,
): Promise<boolean> {
  const writer = new RecordWriter().u32(0).double(period.fromMs).double(period.untilMs)
  addRest(writer.block(() => [...states].map(([slot, value]) => writer.u32(slot).u32(value))))
  const bytes = Buffer.from(writer.written)
  bytes.writeUInt32LE(crc32(bytes.subarray(4), crc32(name)))
  if (bytes.length <= RECORD_MAX_BYTES) await records.replace(name, bytes)
  return bytes.length <= RECORD_MAX_BYTES
}

export function writeListRecord(
  components: CommandComponents,
  name: Sha256Hex,
  states: Validity['states'],
  { inputs, staysHere }: ListEntry,
): Promise<boolean> {
  return write(components, name, { period: ALWAYS, states }, (writer) =>
    writer.u8(RECORD_KINDS.list).texts(inputs).u8(Number(staysHere)),
  )
}

const STATES_OFFSET = 4 + 2 * 8

/** Undefined if the record is gone, damaged or of another kind. */
export function readListRecord({ records }: CommandComponents, name: Sha256Hex | undefined): ListEntry | undefined {
  return ifThere(() => {
    const bytes = asBuffer((name && records.read(name)) ?? new Uint8Array())
    const kindAt = STATES_OFFSET + 4 + bytes.readUInt32LE(STATES_OFFSET)
    const isWhole = bytes.readUInt32LE() === crc32(bytes.subarray(4), crc32(name ?? ''))
    if (!isWhole || bytes[kindAt] !== RECORD_KINDS.list) return undefined
    return { inputs: bytes.toString('utf8', kindAt + 5, bytes.length - 2).split('\0'), staysHere: bytes.at(-1) !== 0 }
  })
}

/** Mirrors `derived_key` in native/lookup.c. */
export function unobservedName(name: Sha256Hex): Sha256Hex {
  return sha256(`${name}\0unobserved\0`)
}

export interface Unobserved {
  readonly kind: 'unobserved' | 'paused' | 'quick'
  readonly untilMs: number
  /** Says why. */
  readonly run: ReportedRun
  readonly observedAt?: string
}

/** Has a command run untouched for a while. */
export function writeUnobservedRecord(
  components: CommandComponents,
  name: Sha256Hex,
  { kind, untilMs, run, observedAt = '' }: Unobserved,
): Promise<boolean> {
  const validity = { period: { fromMs: 0, untilMs }, states: statesOf(components, []) }
  const summary = `"ran":${JSON.stringify({ ...run, isEarlier: true })}`
  return write(components, unobservedName(name), validity, (writer) =>
    writer.u8(RECORD_KINDS[kind]).text(observedAt).text(summary),
  )
}

export interface RecordedResult extends Validity {
  readonly entry: ResultEntry
  readonly result: CompileResult
  /** Gets the entry of a piece that is stored apart. */
  readonly findPiece: (digest: Sha256Hex) => Promise<CompileResult | undefined>
  readonly summary: Omit<ReportedHit, 'outputs' | 'blobs'>
}

/** False if the result lacks a file, or the cache has no room. */
export async function writeResultRecord(
  components: CommandComponents,
  name: Sha256Hex,
  recorded: RecordedResult,
): Promise<boolean> {
  const { entry, result, findPiece, summary } = recorded
  if (entry.effects.some((effect) => hasContents(effect) && effect.file === undefined)) return false
  const sources = new Map<StoredPiece, Source>()
  const contents = new Map<string, Content>(result.outputs)
  for (const piece of entry.effects.flatMap(({ file }) => file?.pieces ?? [])) {
    const outputs = piece.digest === undefined ? contents : new Map((await findPiece(piece.digest))?.outputs)
    const source = await sourceOf(components, outputs, piece)
    if (source === undefined) return false
    sources.set(piece, source)
  }
  const outputs = entry.effects.flatMap(({ path, file }) =>
    file ? { name: path, bytes: file.size, head: file.head } : [],
  )
  const blobs = [...sources.values()].flatMap(({ blob }) => blob?.digest ?? [])
  return write(components, name, recorded, (writer) => {
    const addPiece = (position: number, { inline = new Uint8Array(), blob }: Source = {}) => {
      writer.double(position).block(() => writer.bytes(inline))
      if (blob === undefined) writer.text('')
      else writer.text(blob.path).u32(blob.size).u32(blob.crc32).u32(blob.offset)
    }
    writer.u8(RECORD_KINDS.result).texts(entry.context.ignored).text(entry.context.digest).texts(entry.temporary)
    writer.text(`"hit":${JSON.stringify({ ...summary, outputs, blobs })}`)
    for (const { kind, path, target, mode, rank, file } of entry.effects) {
      writer.u8(EFFECT_KINDS[kind]).text(path).text(target).u32(mode).u32(rank)
      writer.double(file?.size ?? 0)
      writer.block(() => file?.pieces.map((piece) => addPiece(piece.position, sources.get(piece))))
    }
    for (const { stream, hex } of entry.prints) {
      writer.u8(EFFECT_KINDS.print).text('').text('').u32(stream).u32(0)
      writer.double(0).block(() => addPiece(0, { inline: Buffer.from(hex, 'hex') }))
    }
  })
}

/** Where the command runner finds the bytes of a piece. */
interface Source {
  readonly inline?: Uint8Array
  readonly blob?: CheckableFile & { readonly digest: Sha256Hex; readonly size: number; readonly offset: number }
}

async function sourceOf(
  { blobs }: CommandComponents,
  contents: Map<string, Content>,
  { output, offset, size }: StoredPiece,
): Promise<Source | undefined> {
  const content = contents.get(output)
  if (content === undefined || offset + size > content.length) return undefined
  const isAlone = offset <= REST.length && offset + size === content.length
  if (isAlone && isInStore(content))
    return { blob: { ...content.file, digest: content.digest, size: content.length, offset } }
  const whole = bytesOf(content)
  contents.set(output, whole)
  if (size <= INLINE_MAX_BYTES) return { inline: whole.subarray(offset, offset + size) }
  const bytes = isAlone ? whole : whole.subarray(offset, offset + size)
  const digest = asBlobDigest(blobDigest(bytes))
  const file = (await blobs.write(digest, bytes)) ? blobs.checkable(digest, crc32(bytes)) : undefined
  return file && { blob: { ...file, digest, size: bytes.length, offset: bytes.length - size } }
}
