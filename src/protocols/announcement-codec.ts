import { encode } from 'cborg'
import { HybridgridError } from '../base/errors.ts'
import { ANNOUNCEMENT_MAX_BYTES } from '../base/limits/limits.ts'
import { ANNOUNCEMENT, type Announcement } from './announcement.ts'
import { type CodecFailure, frameCodec } from './cbor.ts'
import { fromAnalyzers, toAnalyzers } from './older-peers.ts'

const CODES = {
  tooLong: 'ANNOUNCEMENT_TOO_LONG',
  notCbor: 'ANNOUNCEMENT_NOT_CBOR',
  badField: 'ANNOUNCEMENT_FIELD_BAD',
} as const

/** A peer sent a malformed announcement. */
export class AnnouncementError extends HybridgridError<CodecFailure<typeof CODES>> {}

const frames = frameCodec(AnnouncementError, CODES, ANNOUNCEMENT_MAX_BYTES)

/** Encodes an announcement: every field, or only those that differ from `before`, the previous one on the session. */
export function encodeAnnouncement(announcement: Announcement, before?: Announcement): Uint8Array {
  const previous = before && wireFields(before)
  const isNew = ([name, value]: readonly [string, unknown]) => previous === undefined || !isSame(value, previous[name])
  return encode(Object.fromEntries(Object.entries(wireFields(announcement)).filter(isNew)))
}

/** Decodes an announcement, taking omitted fields from `before`. Throws only `AnnouncementError`, whatever the input. */
export function decodeAnnouncement(frame: Uint8Array, before?: Announcement): Announcement {
  const read = (wire: unknown, name: string) => {
    if (wire instanceof Map && wire.get('tools') === undefined && wire.get('analyzers') !== undefined)
      wire.set('tools', fromAnalyzers(wire.get('analyzers')))
    return ANNOUNCEMENT.read(wire, name, before)
  }
  return frames.decode({ read }, frame, 'announcement')
}

function wireFields(announcement: Announcement): Readonly<Record<string, unknown>> {
  const wire = ANNOUNCEMENT.write(announcement)
  return announcement.tools === undefined ? wire : { ...wire, analyzers: toAnalyzers(announcement.tools) }
}

/** Compares announcement fields, which are primitives except for a few lists. */
function isSame(one: unknown, other: unknown): boolean {
  return one === other || (typeof one === 'object' && JSON.stringify(one) === JSON.stringify(other))
}
