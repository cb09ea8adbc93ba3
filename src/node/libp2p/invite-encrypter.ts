import { Duplex } from 'node:stream'
import type { ConnectionEncrypter, MessageStream, MultiaddrConnection } from '@libp2p/interface'
import { toError } from '../../base/errors.ts'
import { inviteProtocol } from '../invite/dial-inviter.ts'
import type { ServeJoiner } from '../invite/exchange.ts'
import { hostOf } from './discovery-addresses.ts'

/** A joiner sends only its half of a TLS handshake and one message, together less than a kilobyte. */
const RECEIVED_MAX_BYTES = 4_096

/**
 * Serves invitations on the mesh port. A joiner cannot complete the Noise handshake without the mesh key, so the
 * exchange is registered as a second encrypter. It always rejects in the end: a joiner never becomes a peer this way.
 */
export function inviteEncrypter(version: string, serve: ServeJoiner): () => ConnectionEncrypter {
  return () => ({
    protocol: inviteProtocol(version),
    secureInbound: async (connection) => {
      await serve(asDuplex(connection), hostOf(String((connection as Partial<MultiaddrConnection>).remoteAddr)))
      throw new Error('the invitation exchange is over')
    },
    secureOutbound: () => Promise.reject(new Error('the peer does not support Noise')),
  })
}

function asDuplex(connection: MessageStream): Duplex {
  const duplex = new Duplex({
    read: () => undefined,
    write: (chunk, _encoding, done) => {
      try {
        connection.send(chunk)
        done()
      } catch (error) {
        done(toError(error))
      }
    },
  })
  duplex.on('error', () => undefined) // The exchange ends when the stream closes, for whatever reason.
  let receivedBytes = 0
  connection.addEventListener('message', ({ data }) => {
    receivedBytes += data.byteLength
    if (receivedBytes > RECEIVED_MAX_BYTES) duplex.destroy()
    else duplex.push(data.subarray())
  })
  connection.addEventListener('close', () => duplex.destroy())
  return duplex
}
