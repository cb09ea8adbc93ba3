import { crc32 } from 'node:zlib'
import { ByteReader } from '../base/data/byte-reader.ts'
import { asBuffer } from '../base/data/bytes.ts'
import type { Sha256Hex } from '../base/data/digest.ts'
import { list, type Shape, text } from '../base/data/shape.ts'
import { RECORD_MAX_BYTES, RECORD_VERSIONS_MAX } from '../base/launcher/record-constants.ts'
import { u32 } from '../protocols/launcher-fields.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'

// A call record is named by a digest of the call, which the launcher computes. It holds up to four versions, the latest first.
// Each has the lengths of its body and its details, a CRC-32 of the record's name and the body, and then those two.
//
// The body is for the launcher. It has four blocks: slots of the node's state with their values, streams and variables, paths,
// and commands as the agent would send them. A summary follows, which the launcher passes on in its report.
// Only the node reads the details.

export interface RecordVersion {
  readonly crc: number
  readonly body: Buffer
  /** Begins with a digest of what tells it from the other versions. */
  readonly details: Buffer
}

/** A list in the JSON of a record. */
export const many = <T>(item: Shape<T>) => list(item, RECORD_MAX_BYTES)
export const isToolchain = (value: unknown): value is ToolchainId => text(value)
/** The fields of `ActionFacts` that describe a command. */
export const COMMAND_FACTS = { toolchain: isToolchain, compiler: text, cwd: text, args: many(text), env: many(text) }

const HEAD_BYTES = 12
const IDENTITY_BYTES = 32
const PATHS_BLOCK = 2

/** Undefined if it is too large. */
export function newVersion(name: Sha256Hex, body: Buffer, id: Buffer, details: string): RecordVersion | undefined {
  const version = { crc: crc32(body, crc32(name)), body, details: Buffer.concat([id, Buffer.from(details)]) }
  return Math.max(body.length, version.details.length) <= RECORD_MAX_BYTES ? version : undefined
}

/** The bytes of a record with one more version, which replaces any of the same identity. */
export function withVersion(versions: readonly RecordVersion[], latest: RecordVersion): Buffer {
  const identity = latest.details.subarray(0, IDENTITY_BYTES)
  const others = versions.filter(({ details }) => !identity.equals(details.subarray(0, IDENTITY_BYTES)))
  const kept = [latest, ...others].slice(0, RECORD_VERSIONS_MAX)
  return Buffer.concat(
    kept.flatMap(({ crc, body, details }) => [u32(body.length), u32(details.length), u32(crc), body, details]),
  )
}

/** The versions before the first damaged one. */
export function versionsIn(name: Sha256Hex, record: Uint8Array = new Uint8Array()): readonly RecordVersion[] {
  const bytes = asBuffer(record)
  const versions: RecordVersion[] = []
  for (let at = 0; at + HEAD_BYTES <= bytes.length && versions.length < RECORD_VERSIONS_MAX;) {
    const crc = bytes.readUInt32LE(at + 8)
    const bodyEnd = at + HEAD_BYTES + bytes.readUInt32LE(at)
    const end = bodyEnd + bytes.readUInt32LE(at + 4)
    const body = bytes.subarray(at + HEAD_BYTES, bodyEnd)
    if (end > bytes.length || crc32(body, crc32(name)) !== crc) break
    versions.push({ crc, body, details: bytes.subarray(bodyEnd, end) })
    at = end
  }
  return versions
}

/** Throws if the body is malformed. */
export function pathsOf({ body }: RecordVersion): Buffer {
  const reader = new ByteReader(body)
  for (let block = 0; block < PATHS_BLOCK; block += 1) reader.block()
  return reader.block()
}

export function detailsOf({ details }: RecordVersion): string {
  return details.toString('utf8', IDENTITY_BYTES)
}
