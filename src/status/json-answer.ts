import type { Shape } from '../base/data/shape.ts'
import { messageOf } from '../base/errors.ts'
import type { MeshSession } from '../protocols/mesh.ts'
import { decodeStatusReply, encodeStatusReply, REPLY_HEAD_BYTES, StatusProtocolError } from '../protocols/status.ts'
import { receiveBytes, sendBytes } from '../protocols/transfer.ts'

/** Sends a value to a peer as length-prefixed JSON. */
export async function sendJson(session: MeshSession, value: unknown, signal: AbortSignal): Promise<void> {
  const bytes = Buffer.from(JSON.stringify(value))
  await session.write(encodeStatusReply(bytes.length), signal)
  await sendBytes(session, bytes, signal)
}

/** Receives a value sent by `sendJson`. Rejects with `StatusProtocolError` if it does not match `shape`. */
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
