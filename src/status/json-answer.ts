import { withDeadline } from '../base/async/deadline.ts'
import type { Clock } from '../base/clock.ts'
import type { Shape } from '../base/data/shape.ts'
import { messageOf } from '../base/errors.ts'
import { STATUS_FORWARD_MS, STATUS_REQUEST_MAX_BYTES, STATUS_SERVE_MS } from '../base/limits/limits.ts'
import type { MeshSession, PeerId } from '../protocols/mesh.ts'
import type { SessionPool } from '../protocols/session-pool.ts'
import { decodeStatusReply, encodeStatusReply, REPLY_HEAD_BYTES, StatusProtocolError } from '../protocols/status.ts'
import { receiveBytes, sendBytes } from '../protocols/transfer.ts'

export interface AskingComponents {
  readonly clock: Clock
  readonly sessions: Pick<SessionPool, 'use'>
}

/** Sends a peer one request, and receives its answer. */
export function askPeer<T>(
  { clock, sessions }: AskingComponents,
  peer: PeerId,
  protocol: string,
  request: Uint8Array,
  shape: Shape<T>,
): Promise<T> {
  return withDeadline(clock, STATUS_FORWARD_MS, undefined, (signal) => {
    const exchange = async (session: MeshSession) => {
      await session.write(request, signal)
      return receiveJson(session, shape, signal)
    }
    return sessions.use(peer, protocol, exchange, signal)
  })
}

/** Answers each request of a session with length-prefixed JSON. Where `answer` gives undefined, the session is closed. */
export function jsonHandler(
  clock: Clock,
  answer: (request: Uint8Array) => unknown,
): (session: MeshSession) => Promise<void> {
  return async (session) => {
    for (;;) {
      const request = await session.read(STATUS_REQUEST_MAX_BYTES)
      const value = request && answer(request)
      if (value === undefined) return session.close()
      const bytes = Buffer.from(JSON.stringify(value))
      await withDeadline(clock, STATUS_SERVE_MS, session.closed, async (signal) => {
        await session.write(encodeStatusReply(bytes.length), signal)
        await sendBytes(session, bytes, signal)
      })
    }
  }
}

/** Receives a value sent by `jsonHandler`. Rejects with `StatusProtocolError` if it does not match `shape`. */
export async function receiveJson<T>(session: MeshSession, shape: Shape<T>, signal: AbortSignal): Promise<T> {
  const head = await session.read(REPLY_HEAD_BYTES, signal)
  if (head === undefined) throw malformed('the peer ended the session without a page')
  const value = parsed(await receiveBytes(session, decodeStatusReply(head), signal))
  if (!shape(value)) throw malformed('the peer sent a page with an unexpected shape')
  return value
}

function parsed(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes))
  } catch (error) {
    throw malformed(`the peer sent a page that is not JSON: ${messageOf(error)}`)
  }
}

function malformed(message: string): StatusProtocolError {
  return new StatusProtocolError({ code: 'STATUS_MALFORMED' }, message)
}
