import { timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { sha256 } from '../base/data/digest.ts'
import { isLoopback, type TcpConnection } from '../base/system/tcp-user.ts'

/** Whom a route answers: the node's user, every user of this machine, or everyone who reaches the port. */
export type Audience = 'user' | 'loopback' | 'any'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** `user` if it is missing. */
    readonly audience?: Audience
  }
}

/** The options of a route for everyone. Its responses must hold no path, command or source. */
export const PUBLIC = { config: { audience: 'any' } } as const

export interface AccessComponents {
  /** Whoever presents it counts as the node's user. */
  readonly token: string | undefined
  /** Whether the system knows that the node's user or root has made this connection. */
  readonly isOwnConnection: (connection: TcpConnection) => Promise<boolean>
}

export interface Caller {
  readonly socket: TcpConnection
  readonly headers: IncomingHttpHeaders
  readonly url: string
}

/** Creates the test of whether a caller belongs to an audience. The system is asked once per connection. */
export function audienceCheck({ token, isOwnConnection }: AccessComponents) {
  const known = new WeakMap<TcpConnection, Promise<boolean>>()
  return async (audience: Audience, caller: Caller): Promise<boolean> => {
    const { socket } = caller
    if (audience === 'any' || (audience === 'loopback' && isLoopback(socket.remoteAddress))) return true
    if (token !== undefined && isSame(tokenOf(caller), token)) return true
    const isOwn = known.getOrInsertComputed(socket, () => isOwnConnection(socket))
    return isOwn
  }
}

/**
 * A bearer token, the password of basic authentication, or the parameter `token`, which an `EventSource` needs. Never a
 * cookie, because browsers send those to every port of a host.
 */
function tokenOf({ headers, url }: Caller): string {
  const [, scheme = '', credentials = ''] = /^(bearer|basic) +(\S+)$/i.exec(headers.authorization ?? '') ?? []
  if (scheme === '') return new URLSearchParams(url.split('?')[1]).get('token') ?? ''
  if (scheme.toLowerCase() === 'bearer') return credentials
  return Buffer.from(credentials, 'base64')
    .toString()
    .replace(/^[^:]*:/, '')
}

function isSame(one: string, other: string): boolean {
  return timingSafeEqual(Buffer.from(sha256(one)), Buffer.from(sha256(other)))
}
