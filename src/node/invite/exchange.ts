import { once } from 'node:events'
import type { Duplex, Readable } from 'node:stream'
import { connect, createServer, type TLSSocket } from 'node:tls'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { fields, word } from '../../base/data/shape.ts'
import { errnoOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import { isName } from '../../protocols/announced-text.ts'
import { isHexKey } from '../settings/mesh-key.ts'
import type { AttemptLimit } from './attempt-limit.ts'
import type { Invitation, Invitations } from './invitations.ts'

/** How an attempt to redeem a code ended. Only `accepted`, `used` and `expired` are authenticated. */
export type Redemption =
  | { readonly outcome: 'accepted'; readonly name: string; readonly meshKey: string }
  | { readonly outcome: 'used' | 'expired' }
  | { readonly outcome: 'wrong' }
  | { readonly outcome: 'limited'; readonly retryAfterSeconds: number }

export interface InviterComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly invitations: Pick<Invitations, 'find'>
  readonly attempts: Pick<AttemptLimit, 'admit'>
}

export interface InviterInit {
  readonly name: string
  /** In hex. */
  readonly meshKey: string
}

/** Serves one joiner, and resolves when the connection may be dropped. */
export type ServeJoiner = (connection: Duplex, host: string) => Promise<void>

/**
 * RFC 7905. This suite has forward secrecy and no certificates, so both sides must know the pre-shared key. TLS 1.3
 * would let a false inviter ignore the key and present a certificate instead.
 */
const TLS = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2' } as const
/** The exchange takes three round trips; the rest is for a busy machine. */
export const EXCHANGE_MAX_MS = 10_000
const REPLY_MAX_BYTES = 1_024
/** The inviter's first byte is this, or the number of seconds that the joiner has to wait. */
const PROCEED = 0

/** The inviter's side of the exchange. Spec: docs/protocols/README.md */
export function joinerHandler(components: InviterComponents, { name, meshKey }: InviterInit): ServeJoiner {
  const { clock, log, invitations, attempts } = components
  return (connection, host) =>
    withDeadline(clock, EXCHANGE_MAX_MS, undefined, async (signal) => {
      const closed = new Promise((resolve) => connection.once('close', resolve).once('end', resolve))
      const admission = attempts.admit(host)
      if ('retryAfterMs' in admission) {
        connection.resume().write(Uint8Array.of(Math.ceil(admission.retryAfterMs / 1000)))
        return void (await closed)
      }
      connection.write(Uint8Array.of(PROCEED))
      let invitation: Invitation | undefined
      const pskCallback = (_socket: TLSSocket, id: string) => {
        invitation = invitations.find(id)
        return invitation?.preSharedKey ?? null
      }
      const server = createServer({ ...TLS, pskCallback }, (secured) => {
        secured.on('error', () => connection.destroy())
        if (invitation === undefined || signal.aborted) return void secured.destroy()
        const outcome = invitation.redeem()
        if (outcome === 'accepted') admission.succeeded()
        log.info('an invitation code was presented', { host, outcome })
        secured.resume().end(JSON.stringify(outcome === 'accepted' ? { outcome, name, meshKey } : { outcome }))
      })
      server.on('tlsClientError', () => log.info('an invitation code was presented', { host, outcome: 'wrong' }))
      server.emit('connection', connection)
      await closed
    }).finally(() => connection.destroy())
}

/** The joiner's side of the exchange. Rejects if the other side does not follow the protocol. */
export async function redeem(
  connection: Duplex,
  { id, psk }: { readonly id: string; readonly psk: Buffer },
  signal: AbortSignal,
): Promise<Redemption> {
  const [greeting = PROCEED] = await readBytes(connection, 1, signal)
  if (greeting !== PROCEED) return { outcome: 'limited', retryAfterSeconds: greeting }
  const secured = connect({
    ...TLS,
    socket: connection,
    pskCallback: () => ({ identity: id, psk }),
    checkServerIdentity: () => undefined, // There is no certificate.
  })
  secured.on('error', () => undefined) // Reported by the reads below.
  try {
    await once(secured, 'secureConnect', { signal })
  } catch (error) {
    // The inviter may drop the connection before its alert is read.
    if (/^(ERR_SSL_|ECONNRESET$)/.test(errnoOf(error))) return { outcome: 'wrong' }
    throw error
  }
  const reply: unknown = JSON.parse(await readToEnd(secured))
  if (isAcceptance(reply) || isRefusal(reply)) return reply
  throw new Error('its reply is malformed')
}

/** Reads exactly `count` bytes and leaves the rest in the stream. */
export async function readBytes(stream: Readable, count: number, signal: AbortSignal): Promise<Buffer> {
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>()
  const fail = () => reject(signal.reason ?? stream.errored ?? new Error('it closed the connection'))
  const read = () => {
    const bytes: Buffer | null = stream.read(count)
    if (bytes === null) return
    stream.off('readable', read)
    if (bytes.length === count) resolve(bytes)
    else fail()
  }
  if (stream.destroyed || signal.aborted) fail()
  stream.on('readable', read).on('close', fail)
  signal.addEventListener('abort', fail)
  try {
    return await promise
  } finally {
    stream.off('readable', read).off('close', fail)
    signal.removeEventListener('abort', fail)
  }
}

async function readToEnd(stream: Readable): Promise<string> {
  let bytes = Buffer.alloc(0)
  for await (const chunk of stream) {
    bytes = Buffer.concat([bytes, chunk])
    if (bytes.length > REPLY_MAX_BYTES) throw new Error('its reply is too long')
  }
  return bytes.toString()
}

const isAcceptance = fields({ outcome: word('accepted'), name: isName, meshKey: isHexKey })
const isRefusal = fields({ outcome: word('used', 'expired') })
