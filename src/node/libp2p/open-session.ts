import type { Connection } from '@libp2p/interface'
import { toError } from '../../base/errors.ts'
import { SESSIONS_PER_PEER_MAX } from '../../base/limits/limits.ts'
import { MeshError, type MeshSession, type PeerId } from '../../protocols/mesh.ts'
import { libp2pSession } from './libp2p-session.ts'

/** Opens a session on the first of a peer's connections that works. */
export async function openSession(
  connections: readonly Connection[],
  peer: PeerId,
  protocol: string,
  signal?: AbortSignal,
): Promise<MeshSession> {
  signal?.throwIfAborted()
  for (const connection of connections) {
    try {
      const options = { maxOutboundStreams: SESSIONS_PER_PEER_MAX, ...(signal && { signal }) }
      return libp2pSession(await connection.newStream(protocol, options), peer)
    } catch (error) {
      signal?.throwIfAborted()
      const failure = OPEN_FAILURES[nameOf(error)] ?? 'lost'
      if (failure === 'unknown') throw protocolUnknown(protocol, error)
      if (failure === 'lost') throw sessionLost(peer, error)
      // The status can stay `open` after the muxer has died, and libp2p would keep returning the connection.
      if (failure === 'zombie') connection.abort(toError(error))
    }
  }
  throw new MeshError({ code: 'MESH_UNREACHABLE', peer }, 'there is no live connection to the peer')
}

/** What an error from opening a stream implies about the connection. Other errors affect only that stream. */
const OPEN_FAILURES: Readonly<Record<string, 'unknown' | 'zombie' | 'silent'>> = {
  UnsupportedProtocolError: 'unknown',
  ConnectionClosedError: 'zombie',
  MuxerClosedError: 'zombie',
  MuxerUnavailableError: 'zombie',
  TimeoutError: 'silent',
  AbortError: 'silent',
}

function protocolUnknown(protocol: string, cause: unknown): MeshError {
  return new MeshError({ code: 'MESH_PROTOCOL_UNKNOWN', protocol }, `the peer does not support ${protocol}`, { cause })
}

function sessionLost(peer: PeerId, cause: unknown): MeshError {
  return new MeshError({ code: 'MESH_SESSION_LOST', peer }, 'the session was lost', { cause })
}

function nameOf(error: unknown): string {
  return error instanceof Error ? error.name : ''
}
