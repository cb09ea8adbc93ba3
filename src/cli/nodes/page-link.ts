import { isIPv6 } from 'node:net'
import { release } from 'node:os'
import { isLoopback } from '../../base/system/tcp-user.ts'
import { readHttpToken } from '../../node/settings/http-token.ts'
import type { NodeStatus } from '../../status/snapshot.ts'

/** A node's status, and the token if the link to its page needs one. */
export type LinkedStatus = NodeStatus & { readonly token?: string | undefined }

/** Adds the token, unless the browser is on the same Linux as the node, which can then tell who connects. */
export function withToken(status: NodeStatus): LinkedStatus {
  const isKnown = process.platform === 'linux' && isLoopback(status.httpHost) && !/microsoft/i.test(release())
  return isKnown ? status : { ...status, token: readHttpToken(status.home) }
}

/** The address of a node's page on its own machine. */
export function pageLink({ httpHost, httpPort, token }: Pick<LinkedStatus, 'httpHost' | 'httpPort' | 'token'>): string {
  const host = httpHost === '0.0.0.0' ? '127.0.0.1' : httpHost === '::' ? '::1' : httpHost
  return `http://${isIPv6(host) ? `[${host}]` : host}:${httpPort}/${token === undefined ? '' : `?token=${token}`}`
}
