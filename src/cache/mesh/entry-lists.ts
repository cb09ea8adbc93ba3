import { withDeadline } from '../../base/async/deadline.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { messageOf } from '../../base/errors.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'
import { receiveBytes, sendBytes } from '../../protocols/transfer.ts'
import type { EntryChecks } from '../portable-entry.ts'
import type { MeshCacheComponents } from './mesh-cache.ts'

// A list has portable entries that each follow their length in 4 bytes. On the wire, a frame with its whole length precedes it.

/** The pack of a directory of LLVM with 150 sources takes about 100 KB when it is compressed, and so does an object. */
const LIST_MAX_BYTES = 8 * 1024 * 1024
export const EXCHANGE_MAX_MS = 10_000

/** What a protocol needs whose replies are such lists. */
export type ListComponents = EntryChecks &
  Pick<MeshCacheComponents, 'clock' | 'log' | 'sessions' | 'members'> & { readonly mesh: Pick<Mesh, 'handle' | 'self'> }

/** Has `answer` reply to each request of a member. */
export function serveMembers(
  { mesh, members }: ListComponents,
  { protocol, requestMaxBytes }: { readonly protocol: string; readonly requestMaxBytes: number },
  answer: (session: MeshSession, request: Uint8Array) => Promise<void>,
): void {
  mesh.handle(protocol, async (session) => {
    for (let request = await session.read(requestMaxBytes); request; request = await session.read(requestMaxBytes)) {
      if (!members().some(({ id }) => id === session.peer)) throw new Error('the peer is not a member')
      await answer(session, request)
    }
    await session.close()
  })
}

/** Makes one request. If that fails, it logs `failure` and resolves to an empty list. */
export async function requestList(
  { clock, log, sessions }: ListComponents,
  { peer, protocol, failure }: { readonly peer: PeerId; readonly protocol: string; readonly failure: string },
  exchange: (session: MeshSession, signal: AbortSignal) => Promise<readonly Uint8Array[]>,
  stopping: AbortSignal,
): Promise<readonly Uint8Array[]> {
  const request = (signal: AbortSignal) => sessions.use(peer, protocol, (session) => exchange(session, signal), signal)
  return withDeadline(clock, EXCHANGE_MAX_MS, stopping, request).catch((error: unknown) => {
    log.debug(failure, { peer, why: messageOf(error) })
    return []
  })
}

/** Leaves out the entries that would make it too long. */
export function listOf(entries: readonly Uint8Array[]): Buffer {
  let bytes = 0
  const fitting = entries.filter(({ length }) => {
    const fits = bytes + 4 + length <= LIST_MAX_BYTES
    if (fits) bytes += 4 + length
    return fits
  })
  return joinEntries(fitting)
}

export function joinEntries(entries: readonly Uint8Array[]): Buffer {
  return Buffer.concat(entries.flatMap((entry) => [lengthOf(entry), entry]))
}

/** At most `countMax` entries, and none after an incomplete one. */
export function entriesIn(list: Uint8Array, countMax: number): readonly Uint8Array[] {
  const entries: Uint8Array[] = []
  for (let rest = asBuffer(list); rest.length >= 4 && entries.length < countMax;) {
    const end = 4 + rest.readUInt32BE()
    if (end > rest.length) break
    entries.push(rest.subarray(4, end))
    rest = rest.subarray(end)
  }
  return entries
}

export async function sendList(
  session: MeshSession,
  entries: readonly Uint8Array[],
  signal: AbortSignal,
): Promise<void> {
  const list = listOf(entries)
  await session.write(lengthOf(list), signal)
  await sendBytes(session, list, signal)
}

export async function receiveList(
  session: MeshSession,
  countMax: number,
  signal: AbortSignal,
): Promise<readonly Uint8Array[]> {
  const length = asBuffer((await session.read(4, signal)) ?? new Uint8Array()).readUInt32BE()
  if (length > LIST_MAX_BYTES) throw new RangeError('the list of entries is too long')
  return length === 0 ? [] : entriesIn(await receiveBytes(session, length, signal), countMax)
}

function lengthOf({ length }: Uint8Array): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(length)
  return bytes
}
