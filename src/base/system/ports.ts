import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'

/**
 * Whether this error of `listen` means that another port should be tried. EACCES for an unprivileged port means that it is reserved:
 * Hyper-V and WSL reserve ranges that change with each boot.
 */
export function isPortTaken(errno: string, port: number): boolean {
  return errno === 'EADDRINUSE' || (errno === 'EACCES' && port >= FIRST_UNPRIVILEGED_PORT)
}

/**
 * Whether another program listens on the port although `listen` might succeed. Linux refuses a bind that overlaps another. macOS and
 * Windows let `127.0.0.1:8080` be bound beside `*:8080`, and give it the other program's connections, so there the port is tried first.
 */
export async function wouldShadowListener(
  host: string,
  port: number,
  platform: NodeJS.Platform = process.platform,
): Promise<boolean> {
  const target = LOOPBACK_FOR.get(host) ?? host
  if (platform === 'linux' || port === 0 || !isOwnAddress(target)) return false
  return acceptsConnections(target, port, LOCAL_CONNECT_MS)
}

/** Whether a TCP connection can be made in time. Nothing is sent. */
export function acceptsConnections(host: string, port: number, timeoutMs: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: timeoutMs })
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true))
    socket.once('timeout', () => resolve(false))
    socket.once('error', () => resolve(false))
  }).finally(() => socket.destroy())
}

function isOwnAddress(host: string): boolean {
  return Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === host))
}

const LOOPBACK_FOR: ReadonlyMap<string, string> = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['localhost', '127.0.0.1'],
  ['::', '::1'],
])
const FIRST_UNPRIVILEGED_PORT = 1024
/** The kernel accepts a local connection at once; only a refusal can take longer, on Windows. */
const LOCAL_CONNECT_MS = 200
