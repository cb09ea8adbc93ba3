import { crc32 } from 'node:zlib'
import { oncePerObject } from '../../base/collections/memoize.ts'
import { ByteReader } from '../../base/data/byte-reader.ts'
import { unlessMalformed } from '../../base/data/bytes.ts'
import { SHA256_BYTES, type Sha256Hex } from '../../base/data/digest.ts'
import { parseJson } from '../../base/data/json.ts'
import { added, count, countUpTo, fields, list, type Shaped, text } from '../../base/data/shape.ts'
import { PART_NAME_BYTES, PART_STATES, RECORD_VERSIONS_MAX } from '../../base/launcher/record-constants.ts'
import { PACK_MAX_BYTES, PACK_PARTS_MAX, PART_OUTPUTS_MAX } from '../../base/limits/cache-limits.ts'
import { isActionKey, isBlobDigest } from '../../cache/digest.ts'
import { isPackName } from '../../cache/pack-entry.ts'
import { RecordWriter } from '../record-writer.ts'
import { type Check, parseCheck } from './checks.ts'

// A pack has the parts of the sources of one option set. src/launcher/records/pack.c reads it.
//
//   head    its length and a CRC-32 of the pack's name and the head, and then four blocks:
//             table    checks of paths, each of which many parts share
//             offsets  where each check begins in the table, and where the last one ends
//             index    for each part its name, its offset behind the head, its length and its CRC-32
//             next     the names of the packs that builds have gone on to
//   parts   each has its state, its ID, a block with the 16-bit numbers of its checks, a block that tells a launcher where
//           this machine has the result, and details in JSON, which only the node reads

const isDetails = fields({
  key: isActionKey,
  /** The name of the source in its directory. It only tells which results to prefetch, and how to explain a miss. */
  source: fields({
    name: (value): value is string => text(value) && /^[^/\0]{1,255}$/.test(value),
    digest: isBlobDigest,
    bytes: count,
  }),
  /** In the order of the option set's outputs. */
  outputs: list(fields({ digest: isBlobDigest, bytes: count, crc32: countUpTo(2 ** 32 - 1) }), PART_OUTPUTS_MAX),
  /** Who vouches for the checks, unless this node has made them. */
  signer: added(text),
})
export type PartDetails = Shaped<typeof isDetails>

/** `unchecked`: just imported. `pending`: a launcher may check it, and then asks the node for the result. */
export type PartState = keyof typeof PART_STATES

export interface Part {
  /** A digest of the call's arguments, in hexadecimal. */
  readonly name: string
  readonly state: PartState
  /** Positions in the pack's table. */
  readonly checks: Uint16Array
  /** Empty unless it is `ready`. */
  readonly local: Uint8Array
  readonly details: PartDetails
}

/** Tells the versions of a call apart. */
export function idOf({ details }: Pick<Part, 'details'>): number {
  return Number.parseInt(details.key.slice(0, 8), 16)
}

/** Where each source has options of its own, packs would only add to the traffic. */
export const SHIPPED_PARTS_MIN = 2
export const NEXT_PACKS_MAX = 4

const writer = new RecordWriter()
const CHECKS_MAX = 2 ** 16
const REFUSALS_PER_SEARCH = PACK_PARTS_MAX / 16
const INDEX_ENTRY_BYTES = PART_NAME_BYTES + 3 * 4
const STATE_NAMES = new Map(Object.entries(PART_STATES).map(([name, code]) => [code as number, name as PartState]))

interface Encoded {
  readonly bytes: Buffer
  readonly crc: number
}

/** The parts of one option set, in memory. */
export class Pack {
  readonly name: Sha256Hex
  /** One character for each byte. */
  #checks: string[] = []
  #parsed: (Check | undefined)[] = []
  #positions = new Map<string, number>()
  #tableBytes = 0
  /** The table may have checks that no part uses. It is compacted when it has grown to this many. */
  #compactAt = 4_096
  /** By name, the latest version first. */
  #parts = new Map<string, readonly Part[]>()
  #next: readonly Sha256Hex[] = []
  #count = 0
  #refusals = 0
  #partBytes = 0
  #encodedTable: Encoded | undefined

  constructor(name: Sha256Hex) {
    this.name = name
  }

  /** Undefined if the bytes are damaged or past a limit. The checks themselves are not parsed. */
  static decode(name: Sha256Hex, bytes: Uint8Array): Pack | undefined {
    return bytes.length > PACK_MAX_BYTES
      ? undefined
      : unlessMalformed(() => new Pack(name).#read(new ByteReader(bytes)))
  }

  /** About the size of its file. */
  get bytes(): number {
    return this.#tableBytes + this.#partBytes
  }

  /** In the order in which their calls were first seen. */
  parts(): readonly Part[] {
    return [...this.#parts.values()].flat()
  }

  /** Whether all its checks are well-formed, and claim nothing about this machine. */
  get isPortable(): boolean {
    return this.#checks.every((_, position) => {
      const check = this.checkAt(position)
      return check !== undefined && (check.kind === 'lookup' || check.isPortable)
    })
  }

  get count(): number {
    return this.#count
  }

  get next(): readonly Sha256Hex[] {
    return this.#next
  }

  /** Returns whether the name is new. It may take the place of the oldest. */
  addNext(name: Sha256Hex): boolean {
    if (this.#next.includes(name) || name === this.name || !isPackName(name)) return false
    this.#next = [...this.#next, name].slice(-NEXT_PACKS_MAX)
    return true
  }

  versionsOf(name: string): readonly Part[] {
    return this.#parts.get(name) ?? []
  }

  find(name: string, id: number): Part | undefined {
    return this.versionsOf(name).find((part) => idOf(part) === id)
  }

  bytesAt(position: number): string {
    return this.#checks[position] ?? ''
  }

  /** Undefined if it is malformed, or of a kind that a part must not have. */
  checkAt(position: number): Check | undefined {
    this.#parsed[position] ??= parseCheck(this.bytesAt(position))
    return this.#parsed[position]
  }

  /** Adds a check to the table if it is new. Undefined if there is no room. The position is valid until a part is added. */
  positionOf(check: string): number | undefined {
    const hasRoom = this.#checks.length < CHECKS_MAX && this.#hasRoomFor(check.length)
    return this.#positions.get(check) ?? (hasRoom ? this.#append(check) : undefined)
  }

  /**
   * Adds a part as the latest version of its call. It takes the place of a version with the same ID. Undefined if the pack is
   * full. All earlier `Part` objects may become outdated.
   */
  add(part: Omit<Part, 'checks'>, checks: readonly string[]): Part | undefined {
    if (this.#checks.length >= this.#compactAt) this.#compact()
    return this.#add(part, checks.length, () => this.#intern(checks))
  }

  /** Like `add` for parts whose checks are in another pack's table. It looks each of those up only once. */
  addAll(parts: readonly Part[], from: Pack): void {
    if (this.#checks.length >= this.#compactAt) this.#compact()
    const positions = new Int32Array(from.#checks.length).fill(-1)
    const translate = (checks: Uint16Array) => {
      const translated = new Uint16Array(checks.length)
      for (let at = 0; at < checks.length; at += 1) {
        const theirs = checks[at] ?? 0
        if (positions[theirs] === -1) {
          const check = from.bytesAt(theirs)
          const ours = this.#positions.get(check) ?? this.#append(check)
          this.#parsed[ours] ??= from.#parsed[theirs]
          positions[theirs] = ours
        }
        translated[at] = positions[theirs] ?? 0
      }
      return translated
    }
    for (const part of parts) this.#add(part, part.checks.length, () => translate(part.checks))
  }

  /** Changes the part with this one's name and ID, if there still is one. False if the pack would become too large. */
  update(part: Part, change: Pick<Part, 'state' | 'local'> & Partial<Pick<Part, 'checks'>>): boolean {
    if (!this.#hasRoomFor(change.local.length - part.local.length)) return false
    const changed = (each: Part) => (idOf(each) === idOf(part) ? { ...each, ...change } : each)
    this.#set(part.name, this.versionsOf(part.name).map(changed))
    return true
  }

  remove(isRemoved: (part: Part) => boolean): void {
    for (const [name, versions] of this.#parts) {
      const kept = versions.filter((part) => !isRemoved(part))
      if (kept.length < versions.length) this.#set(name, kept)
    }
  }

  /** Like `remove`, after a part was refused. A pack that stays full is searched only now and then. */
  makeRoom(isRemoved: (part: Part) => boolean): void {
    if (this.#refusals++ % REFUSALS_PER_SEARCH === 0) this.remove(isRemoved)
  }

  encode(): Buffer {
    const parts = this.parts().map((part) => ({ name: part.name, ...encodedPart(part) }))
    const table = this.#encodeTable()
    writer.clear()
    writer.block(() => {
      let offset = 0
      for (const { name, bytes, crc } of parts) {
        writer.hex(name).u32(offset).u32(bytes.length).u32(crc)
        offset += bytes.length
      }
    })
    const { written: rest } = writer.block(() => writer.hex(this.#next.join('')))
    const start = Buffer.alloc(8)
    start.writeUInt32LE(table.bytes.length + rest.length, 0)
    start.writeUInt32LE(crc32(rest, table.crc), 4)
    return Buffer.concat([start, table.bytes, rest, ...parts.map(({ bytes }) => bytes)])
  }

  #add(part: Omit<Part, 'checks'>, checkCount: number, intern: () => Uint16Array): Part | undefined {
    const others = this.versionsOf(part.name).filter((each) => idOf(each) !== idOf(part))
    const isFull = this.#count >= PACK_PARTS_MAX || this.bytes > PACK_MAX_BYTES / 2
    if (this.#checks.length + checkCount > CHECKS_MAX || (isFull && !this.#parts.has(part.name))) return undefined
    if (!this.#hasRoomFor(2 * checkCount + part.local.length)) return undefined
    const added = { ...part, checks: intern() }
    const kept = isFull ? this.versionsOf(part.name).length : RECORD_VERSIONS_MAX
    this.#set(part.name, [added, ...others].slice(0, kept))
    return added
  }

  /** The margin is for new checks, and because `bytes` is an estimate. */
  #hasRoomFor(bytes: number): boolean {
    return bytes <= 0 || this.bytes + bytes <= 0.75 * PACK_MAX_BYTES
  }

  /** The table and its offsets, with the checksum of the head so far. */
  #encodeTable(): Encoded {
    if (this.#encodedTable !== undefined) return this.#encodedTable
    writer.clear()
    writer.block(() => writer.binary(this.#checks.join('')))
    writer.block(() => {
      let offset = 0
      for (const check of this.#checks) {
        writer.u32(offset)
        offset += check.length
      }
      writer.u32(offset)
    })
    this.#encodedTable = { bytes: Buffer.from(writer.written), crc: crc32(writer.written, crc32(this.name)) }
    return this.#encodedTable
  }

  #intern(checks: readonly string[]): Uint16Array {
    const positions = new Uint16Array(checks.length)
    for (let at = 0; at < checks.length; at += 1) {
      const check = checks[at] ?? ''
      positions[at] = this.#positions.get(check) ?? this.#append(check)
    }
    return positions
  }

  #append(check: string): number {
    this.#encodedTable = undefined
    this.#positions.set(check, this.#checks.length)
    this.#tableBytes += check.length + 4
    return this.#checks.push(check) - 1
  }

  #set(name: string, versions: readonly Part[]): void {
    const bytesOf = (parts: readonly Part[]) =>
      parts.reduce((sum, { checks, local }) => sum + checks.byteLength + local.length + PART_OVERHEAD_BYTES, 0)
    const before = this.versionsOf(name)
    this.#count += versions.length - before.length
    this.#partBytes += bytesOf(versions) - bytesOf(before)
    if (versions.length === 0) this.#parts.delete(name)
    else this.#parts.set(name, versions)
  }

  #compact(): void {
    const old = this.#checks
    this.#checks = []
    this.#parsed = []
    this.#positions = new Map()
    this.#tableBytes = 0
    this.#encodedTable = undefined
    const renumbered = (part: Part) => ({
      ...part,
      checks: this.#intern(Array.from(part.checks, (at) => old[at] ?? '')),
    })
    for (const [name, versions] of this.#parts) this.#parts.set(name, versions.map(renumbered))
    this.#compactAt = Math.max(this.#compactAt, 1.5 * this.#checks.length)
  }

  /** Throws if the bytes are malformed. */
  #read(file: ByteReader): this {
    const [headBytes, crc] = [file.u32(), file.u32()]
    const head = verified(file.take(headBytes), crc, crc32(this.name))
    const table = head.block().toString('latin1')
    const [offsets, index] = [new ByteReader(head.block()), new ByteReader(head.block())]
    const next = head.block().toString('hex', 0, NEXT_PACKS_MAX * SHA256_BYTES)
    for (const name of next.match(/.{64}/g) ?? []) this.addNext(name as Sha256Hex)
    for (let start = offsets.u32(); offsets.bytesLeft > 0;) {
      const end = offsets.u32()
      if (end <= start || end > table.length || this.#append(table.slice(start, end)) >= CHECKS_MAX) throw malformed()
      start = end
    }
    if (index.bytesLeft > PACK_PARTS_MAX * RECORD_VERSIONS_MAX * INDEX_ENTRY_BYTES) throw malformed()
    while (index.bytesLeft > 0) {
      const name = index.take(PART_NAME_BYTES).toString('hex')
      const [, length, partCrc] = [index.u32(), index.u32(), index.u32()]
      const part = this.#readPart(name, verified(file.take(length), partCrc))
      if (this.versionsOf(name).length >= RECORD_VERSIONS_MAX) throw malformed()
      this.#set(name, [...this.versionsOf(name), part])
    }
    return this
  }

  #readPart(name: string, reader: ByteReader): Part {
    const [state] = [STATE_NAMES.get(reader.u8()), reader.u32()]
    const checks = new Uint16Array(new Uint8Array(reader.block()).buffer)
    const local = new Uint8Array(reader.block())
    const details = parseJson(reader.take(reader.bytesLeft - 1).toString())
    const known = this.#checks.length
    if (state === undefined || !isDetails(details) || checks.some((at) => at >= known)) throw malformed()
    return { name, state, checks, local, details }
  }
}

/** Its entry in the index, and its details. */
const PART_OVERHEAD_BYTES = 400

const encodedPart = oncePerObject((part: Part): Encoded => {
  const { state, checks, local, details } = part
  writer.clear()
  writer.u8(PART_STATES[state]).u32(idOf(part))
  writer.block(() => writer.bytes(new Uint8Array(checks.buffer, checks.byteOffset, checks.byteLength)))
  const bytes = Buffer.from(writer.block(() => writer.bytes(local)).text(JSON.stringify(details)).written)
  return { bytes, crc: crc32(bytes) }
})

function verified(bytes: Buffer, crc: number, seed = 0): ByteReader {
  if (crc32(bytes, seed) !== crc) throw malformed()
  return new ByteReader(bytes)
}

function malformed(): RangeError {
  return new RangeError('the pack is malformed')
}
