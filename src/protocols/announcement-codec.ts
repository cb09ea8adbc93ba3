import { encode } from 'cborg'
import { HybridgridError } from '../base/errors.ts'
import {
  ANNOUNCEMENT_MAX_BYTES,
  MACHINE_WORD_MAX_LENGTH,
  NAME_MAX_LENGTH,
  PEER_ID_MAX_LENGTH,
  SLOTS_MAX,
  TOOLCHAINS_MAX,
  VERSION_TEXT_MAX_LENGTH,
} from '../base/limits.ts'
import { added, count, countUpTo, flag, list, type Shape } from '../base/shape.ts'
import { TOOL_NAMES } from '../base/tool-names.ts'
import { isProgramList, isToolchainId, isToolchainPath, type UsedToolchain } from '../toolchain/shipping/manifest.ts'
import {
  type AnnouncedToolchain,
  type Announcement,
  SHIPPED_DRIVER_MAX_BYTES,
  SHIPPED_TOOLCHAINS_MAX,
  type ToolOffers,
  WITHDRAWN_TOOLCHAINS_MAX,
  type WithdrawnToolchain,
} from './announcement.ts'
import { type CodecFailure, type Fields, frameReader } from './cbor-fields.ts'
import type { PeerId } from './mesh.ts'
import { fromAnalyzers, toAnalyzers } from './older-peers.ts'

const CODES = {
  tooLong: 'ANNOUNCEMENT_TOO_LONG',
  notCbor: 'ANNOUNCEMENT_NOT_CBOR',
  badField: 'ANNOUNCEMENT_FIELD_BAD',
} as const

/** A peer sent a malformed announcement. */
export class AnnouncementError extends HybridgridError<CodecFailure<typeof CODES>> {}

/**
 * Encodes an announcement: every field, or only those that differ from `before`, the previous one on the session.
 * Values are clamped to the limits in `base/limits.ts` so that no peer rejects them.
 */
export function encodeAnnouncement(announcement: Announcement, before?: Announcement): Uint8Array {
  const fields = wireFields(announcement)
  if (before === undefined) return encode(fields)
  const previous = wireFields(before)
  return encode(Object.fromEntries(Object.entries(fields).filter(([name, value]) => !isSame(value, previous[name]))))
}

/** Compares announcement fields, which are primitives except for a few lists. */
function isSame(one: unknown, other: unknown): boolean {
  return one === other || (typeof one === 'object' && JSON.stringify(one) === JSON.stringify(other))
}

function wireFields(announcement: Announcement): Readonly<Record<string, unknown>> {
  const withdrawn = announcement.withdrawn?.filter(hasValidTarget).slice(0, WITHDRAWN_TOOLCHAINS_MAX)
  return {
    ...announcement,
    ...(announcement.tools && { analyzers: toAnalyzers(announcement.tools) }),
    ...(withdrawn && { withdrawn: withdrawn.map((each) => ({ ...withPrintableVersion(each), reason: each.reason })) }),
    name: printable(announcement.name, NAME_MAX_LENGTH),
    version: announcement.version && printable(announcement.version, VERSION_TEXT_MAX_LENGTH),
    slots: Math.min(announcement.slots, SLOTS_MAX),
    freeMemoryBytes: Math.floor(announcement.freeMemoryBytes),
    toolchains: announcement.toolchains.filter(hasValidTarget).slice(0, TOOLCHAINS_MAX).map(withPrintableVersion),
    startedAt: Math.floor(announcement.startedAt),
    upMs: Math.floor(announcement.upMs),
  }
}

const hasValidTarget = ({ target }: AnnouncedToolchain): boolean => isMachineWord(target)
const withPrintableVersion = ({
  id,
  version,
  target,
  compilesPartitions,
  llvmMajor,
}: AnnouncedToolchain): AnnouncedToolchain => ({
  id,
  version: printable(version, VERSION_TEXT_MAX_LENGTH),
  target,
  ...(compilesPartitions && { compilesPartitions }),
  ...(llvmMajor !== undefined && { llvmMajor }),
})

/**
 * Decodes an announcement, taking omitted fields from `before`, the previous one on the session. Ignores unknown
 * fields. Throws only `AnnouncementError`, whatever the input.
 */
export function decodeAnnouncement(frame: Uint8Array, before?: Announcement): Announcement {
  const fields = parse(frame, 'announcement')
  const read = <K extends keyof Announcement, T>(name: K, shape: Shape<T>): T | Announcement[K] =>
    before === undefined || fields.has(name) ? field(fields, name, shape) : before[name]
  const tools = decodeTools(fields) ?? before?.tools
  const withdrawn = fields.has('withdrawn')
    ? field(fields, 'withdrawn', added(isToolchainList))?.map(decodeWithdrawn)
    : before?.withdrawn
  const unavailable = read('unavailable', added(isMachineWord))
  return {
    name: read('name', isName),
    version: read('version', added(isVersion)),
    arch: read('arch', isMachineWord),
    os: read('os', isMachineWord),
    slots: read('slots', isSlots),
    running: read('running', count),
    queued: read('queued', count),
    ahead: read('ahead', added(count)),
    loadByOthers: read('loadByOthers', isLoad),
    freeMemoryBytes: read('freeMemoryBytes', count),
    coreSpeed: read('coreSpeed', added(count)),
    cpuModel: read('cpuModel', added(count)),
    toolchains:
      before === undefined || fields.has('toolchains')
        ? field(fields, 'toolchains', isToolchainList).map(decodeToolchain)
        : before.toolchains,
    shipsToolchains:
      before === undefined || fields.has('shipsToolchains')
        ? (field(fields, 'shipsToolchains', added(isShippedList)) ?? []).map(decodeUsed)
        : before.shipsToolchains,
    ...(withdrawn && { withdrawn }),
    ...(tools && { tools }),
    ...(unavailable && { unavailable }),
    fetchesToolchains: read('fetchesToolchains', added(flag)) ?? false,
    fetchedPercent: read('fetchedPercent', added(countUpTo(100))),
    sandboxed: read('sandboxed', flag),
    takesTrees: read('takesTrees', flag),
    makesPrograms: read('makesPrograms', added(flag)) ?? false,
    takesProgramDigests: read('takesProgramDigests', added(flag)) ?? false,
    listsIncludes: read('listsIncludes', added(flag)) ?? false,
    confirmsDecisions: read('confirmsDecisions', added(flag)) ?? false,
    scansModules: read('scansModules', added(flag)) ?? false,
    tellsCompilers: read('tellsCompilers', added(flag)) ?? false,
    failing: read('failing', added(flag)) ?? false,
    user: read('user', added(count)),
    coordinatorRole: read('coordinatorRole', flag),
    coordinator: read('coordinator', isPeerIdOrNone),
    startedAt: read('startedAt', count),
    upMs: read('upMs', count),
    cacheBytes: read('cacheBytes', count),
    httpPort: read('httpPort', isPort),
    attentive: read('attentive', added(flag)) ?? false,
    nextMs: read('nextMs', added(count)),
  }
}

/** Leaves out the tools of later versions. */
function decodeTools(fields: Fields): ToolOffers | undefined {
  const isIds = list(isToolchainId, TOOLCHAINS_MAX)
  if (fields.get('tools') === undefined) {
    const analyzers = field(fields, 'analyzers', added(isIds))
    return analyzers && fromAnalyzers(analyzers)
  }
  const tools = asFields(fields.get('tools'), 'tools')
  return Object.fromEntries(
    TOOL_NAMES.filter((name) => tools.has(name)).map((name) => [name, field(tools, name, isIds)]),
  )
}

function decodeToolchain(value: unknown): AnnouncedToolchain {
  const fields = asFields(value, 'toolchains')
  const llvmMajor = field(fields, 'llvmMajor', added(count))
  return {
    id: field(fields, 'id', isToolchainId),
    version: field(fields, 'version', isVersion),
    target: field(fields, 'target', isMachineWord),
    ...(field(fields, 'compilesPartitions', added(flag)) && { compilesPartitions: true }),
    ...(llvmMajor !== undefined && { llvmMajor }),
  }
}

function decodeWithdrawn(value: unknown): WithdrawnToolchain {
  return { ...decodeToolchain(value), reason: field(asFields(value, 'withdrawn'), 'reason', isMachineWord) }
}

function decodeUsed(value: unknown): UsedToolchain {
  const fields = asFields(value, 'shipsToolchains')
  return {
    id: field(fields, 'id', isToolchainId),
    driver: field(fields, 'driver', isDriver),
    programs: field(fields, 'programs', added(isProgramList)) ?? [],
  }
}

const { parse, asFields, field } = frameReader(AnnouncementError, CODES, ANNOUNCEMENT_MAX_BYTES)

/** Control, format and private-use characters, which could rewrite a terminal line, and line separators. */
const UNPRINTABLE = /[\p{C}\p{Zl}\p{Zp}]/u
const MACHINE_WORD = /^[A-Za-z0-9][A-Za-z0-9_.+-]*$/
const PEER_ID = /^[A-Za-z0-9]+$/
/** Runnable processes can outnumber cores, but a load above this is false or comes from a broken clock. */
const LOAD_MAX = 1024 * SLOTS_MAX

const isText = (value: unknown, maxLength: number): value is string =>
  typeof value === 'string' && value.length > 0 && value.length <= maxLength
const isNumberIn = (value: unknown, max: number): value is number =>
  typeof value === 'number' && value >= 0 && value <= max

const isSlots = countUpTo(SLOTS_MAX)
const isPort = countUpTo(65_535)
const isLoad: Shape<number> = (value): value is number => isNumberIn(value, LOAD_MAX)
export const isName: Shape<string> = (value): value is string =>
  isText(value, NAME_MAX_LENGTH) && !UNPRINTABLE.test(value)
export const isVersion: Shape<string> = (value): value is string =>
  isText(value, VERSION_TEXT_MAX_LENGTH) && !UNPRINTABLE.test(value)
export const isMachineWord: Shape<string> = (value): value is string =>
  isText(value, MACHINE_WORD_MAX_LENGTH) && MACHINE_WORD.test(value)
const isDriver: Shape<string> = (value): value is string =>
  isToolchainPath(value) && Buffer.byteLength(value) <= SHIPPED_DRIVER_MAX_BYTES
const isShippedList = list((value): value is unknown => value instanceof Map, SHIPPED_TOOLCHAINS_MAX)
const isToolchainList: Shape<readonly unknown[]> = (value): value is readonly unknown[] =>
  Array.isArray(value) && value.length <= TOOLCHAINS_MAX
const isPeerIdOrNone: Shape<PeerId | ''> = (value): value is PeerId | '' =>
  value === '' || (isText(value, PEER_ID_MAX_LENGTH) && PEER_ID.test(value))

/** Replaces characters that are unsafe in a terminal and truncates to `maxLength`. The result is never empty. */
function printable(text: string, maxLength: number): string {
  if (isText(text, maxLength) && !UNPRINTABLE.test(text)) return text
  const visible = Array.from(text, (character) => (UNPRINTABLE.test(character) ? '?' : character))
  while (visible.join('').length > maxLength) visible.pop() // Never splits a surrogate pair.
  return visible.join('') || '?'
}
