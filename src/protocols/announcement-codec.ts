import { encode } from 'cborg'
import { HybridgridError } from '../base/errors.ts'
import { ANNOUNCEMENT_MAX_BYTES } from '../base/limits/limits.ts'
import { ANNOUNCEMENT, type Announcement } from './announcement.ts'
import { type CodecFailure, frameCodec } from './cbor.ts'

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
  const now = ANNOUNCEMENT.write(announcement)
  if (before === undefined) return encode(now)
  const previous = ANNOUNCEMENT.write(before)
  // A field that is gone is sent as undefined.
  const changed = Object.keys({ ...previous, ...now }).filter((name) => !isSame(now[name], previous[name]))
  return encode(Object.fromEntries(changed.map((name) => [name, now[name]])))
}

/** Decodes an announcement, taking omitted fields from `before`. Throws only `AnnouncementError`, whatever the input. */
export function decodeAnnouncement(frame: Uint8Array, before?: Announcement): Announcement {
  return frames.decode({ read: (wire, name) => ANNOUNCEMENT.read(wire, name, before) }, frame, 'announcement')
}

/** Compares announcement fields, which are primitives except for a few lists. */
function isSame(one: unknown, other: unknown): boolean {
  return one === other || (typeof one === 'object' && JSON.stringify(one) === JSON.stringify(other))
}
