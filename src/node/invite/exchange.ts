import { once } from 'node:events'
import type { Duplex, Readable } from 'node:stream'
import { connect, createServer, type TLSSocket } from 'node:tls'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { parseJson } from '../../base/data/json.ts'
import { added, fields, flag, type Shape, word } from '../../base/data/shape.ts'
import { errnoOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import { isName } from '../../protocols/announced-text.ts'
import type { SharedKey } from '../settings/key-location.ts'
import { isHexKey } from '../settings/mesh-key.ts'
import { type AttemptLimit, INVITATION_VALID_MS, type Invitations } from './invitations.ts'
import { isKeyOffer, type KeyOffer, type TrustedNetwork } from './trusted-network.ts'

/** How an attempt to get a key ended. `wrong` and `limited` are not authenticated. */
export type Redemption =
  | ({ readonly outcome: 'accepted'; readonly name: string } & SharedKey)
  | { readonly outcome: 'offered'; readonly offer: KeyOffer }
  | { readonly outcome: 'expired' | 'wrong' }
  | { readonly outcome: 'limited'; readonly retryAfterSeconds: number }

/** What a joiner presents: a code and its name, or `NO_CODE` and its own offer. */
export interface JoinRequest {
  readonly id: string
  readonly psk: Buffer
  readonly name: string
  readonly offer?: KeyOffer | undefined
}

/** The credentials on a trusted network. Everybody knows them, so the exchange is hidden only from those who just listen. */
export const NO_CODE = { id: 'network', psk: Buffer.alloc(32) } as const

export interface InviterComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly invitations: Pick<Invitations, 'find'>
  readonly attempts: Pick<AttemptLimit, 'admit'>
  readonly network: Pick<TrustedNetwork, 'offer' | 'receive' | 'establish'>
  /** Whether an address is on a network that `--trust-network` covers. */
  readonly isNearby: (host: string) => boolean
  /** Called before a machine gets the key. */
  readonly onJoin: (name: string, host: string) => void
}

export interface InviterInit extends SharedKey {
  readonly name: string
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
const MESSAGE_MAX_BYTES = 1_024
/** The inviter's first byte is this, or the number of seconds that the joiner has to wait. */
const PROCEED = 0

/** The inviter's side of the exchange. Spec: docs/protocols/README.md */
export function joinerHandler(components: InviterComponents, init: InviterInit): ServeJoiner {
  const { clock, log, invitations, attempts, isNearby } = components
  return (connection, host) =>
    withDeadline(clock, EXCHANGE_MAX_MS, undefined, async (signal) => {
      const closed = new Promise((resolve) => connection.once('close', resolve).once('end', resolve))
      const admission = attempts.admit(host)
      if ('retryAfterMs' in admission) {
        connection.resume().write(Uint8Array.of(Math.ceil(admission.retryAfterMs / 1000)))
        return void (await closed)
      }
      connection.write(Uint8Array.of(PROCEED))
      let id = ''
      const pskCallback = (_socket: TLSSocket, presented: string) => {
        id = presented
        if (id !== NO_CODE.id) return invitations.find(id)?.preSharedKey ?? null
        admission.succeeded() // There is no secret to guess.
        return components.network.offer !== undefined && isNearby(host) ? NO_CODE.psk : null
      }
      const serve = async (secured: TLSSocket) => {
        const request = await readMessage(secured, isRequest)
        signal.throwIfAborted()
        const reply = replyTo(components, init, { ...request, id, host })
        if (reply.outcome === 'accepted') admission.succeeded()
        secured.resume().end(`${JSON.stringify(reply)}\n`)
      }
      const server = createServer({ ...TLS, pskCallback }, (secured) => {
        secured.on('error', () => connection.destroy())
        serve(secured).catch(() => connection.destroy()) // The joiner reports it.
      })
      server.on(
        'tlsClientError',
        () => id === NO_CODE.id || log.info('a wrong invitation code was presented', { host }),
      )
      server.emit('connection', connection)
      await closed
    }).finally(() => connection.destroy())
}

/** Answers a joiner that has passed the handshake for this id. */
function replyTo(
  { invitations, network, onJoin }: InviterComponents,
  init: InviterInit,
  { id, host, name, offer: theirs }: Omit<JoinRequest, 'psk'> & { readonly host: string },
): Redemption {
  if (id === NO_CODE.id) {
    const { offer } = network
    if (offer === undefined || theirs === undefined) return { outcome: 'expired' }
    if (network.receive(theirs)) onJoin(name, host)
    return { outcome: 'offered', offer }
  }
  if ((invitations.find(id)?.ageMs() ?? INVITATION_VALID_MS) >= INVITATION_VALID_MS) return { outcome: 'expired' }
  network.establish()
  onJoin(name, host)
  return { outcome: 'accepted', ...init }
}

/** The joiner's side of the exchange. Rejects if the other side does not follow the protocol. */
export async function redeem(
  connection: Duplex,
  { id, psk, ...request }: JoinRequest,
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
  secured.write(`${JSON.stringify(request)}\n`)
  return readMessage(secured, isReply)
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

/** Reads one line of JSON, and leaves the stream open. */
async function readMessage<T>(stream: Readable, shape: Shape<T>): Promise<T> {
  let bytes = Buffer.alloc(0)
  for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
    bytes = Buffer.concat([bytes, chunk])
    if (bytes.length > MESSAGE_MAX_BYTES) throw new Error('its message is too long')
    if (bytes.includes('\n')) break
  }
  const message = parseJson(bytes.toString())
  if (shape(message)) return message
  throw new Error(bytes.length === 0 ? 'it closed the connection' : 'its message is malformed')
}

const isRequest = fields({ name: isName, offer: added(isKeyOffer) })
const REPLIES = [
  fields({ outcome: word('accepted'), name: isName, meshKey: isHexKey, isAutomatic: flag }),
  fields({ outcome: word('offered'), offer: isKeyOffer }),
  fields({ outcome: word('expired') }),
]
const isReply = (value: unknown): value is Redemption => REPLIES.some((shape) => shape(value))
