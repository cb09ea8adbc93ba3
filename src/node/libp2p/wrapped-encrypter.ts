import { Socket } from 'node:net'
import type { ConnectionEncrypter, MessageStream } from '@libp2p/interface'
import { LengthPrefixedDecoder } from '@libp2p/utils'
import { coalesceWrites } from '../../base/async/write-coalescing.ts'

/** Wraps an encrypter so that its connections, in both directions, take less CPU time. */
export function withCheaperConnections<Components, Encrypter extends ConnectionEncrypter>(
  create: (components: Components) => Encrypter,
): (components: Components) => Encrypter {
  return (components) => {
    const encrypter = create(components)
    for (const method of ['secureInbound', 'secureOutbound'] as const) {
      const secure = encrypter[method]
      const changed: ConnectionEncrypter[typeof method] = async (connection, options) => {
        const made = await secure.call(encrypter, coalescing(connection), options)
        quiet(made.connection)
        return made
      }
      encrypter[method] = changed
    }
    return encrypter
  }
}

/**
 * Makes data that is sent together leave in one write. Noise emits lengths and ciphertexts as separate
 * chunks, and the TCP transport writes each by itself, at the cost of a system call, a packet and a wake-up of the
 * peer. The same goes for messages caused by one event, such as a request, its payload and a window update.
 */
function coalescing(connection: MessageStream): MessageStream {
  const send = connection.send.bind(connection)
  const coalesce =
    'socket' in connection && connection.socket instanceof Socket ? coalesceWrites(connection.socket) : undefined
  connection.send = (data) => {
    coalesce?.()
    return send(data instanceof Uint8Array || data.byteLength > COALESCED_MAX_BYTES ? data : data.subarray())
  }
  return connection
}

/** Larger messages consist of a few 64 KiB chunks; concatenating them was measured to cost more than it saves. */
const COALESCED_MAX_BYTES = 32 * 1024

/** The length prefix of a Noise message. */
const LENGTH_BYTES = 2

/**
 * Makes a secured connection's decoder detect an incomplete length prefix without an exception. The library throws
 * and catches one for every chunk, which takes 1-2% of a node's CPU time during a build.
 */
function quiet(connection: MessageStream): void {
  const decoder: unknown = Reflect.get(connection, 'decoder')
  if (decoder instanceof LengthPrefixedDecoder) Reflect.set(decoder, 'lengthDecoder', lengthDecoder(decoder))
}

function lengthDecoder(decoder: LengthPrefixedDecoder) {
  const most: unknown = Reflect.get(decoder, 'maxDataLength')
  // Reporting the maximum length for an incomplete prefix makes the decoder wait for more bytes.
  const unknown = typeof most === 'number' ? most : 0
  return (bytes: { readonly byteLength: number; get(at: number): number }) =>
    bytes.byteLength < LENGTH_BYTES ? unknown : (bytes.get(0) << 8) | bytes.get(1)
}
