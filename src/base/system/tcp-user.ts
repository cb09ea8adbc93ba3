import { readFile } from 'node:fs/promises'
import { isIPv4, type Socket, SocketAddress } from 'node:net'
import { endianness } from 'node:os'

export type TcpConnection = Pick<Socket, 'localAddress' | 'localPort' | 'remoteAddress' | 'remotePort'>

/** Reads a file below /proc; empty if there is none. */
export type ReadProc = (path: string) => Promise<string>

const readProc: ReadProc = (path) => readFile(path, 'latin1').catch(() => '')

/**
 * The ID of the user who opened the other end of a connection, from Linux's socket tables (proc_net(5)). Undefined if
 * that end is on another machine or in another network namespace, or if it has been closed.
 */
export async function remoteUser(connection: TcpConnection, read: ReadProc = readProc): Promise<number | undefined> {
  const { localAddress = '', localPort, remoteAddress = '', remotePort } = connection
  if (localAddress === '' || (remoteAddress !== localAddress && !isLoopback(remoteAddress))) return undefined
  const [from, to] = [remotePort, localPort].map((port = 0) => port.toString(16).toUpperCase().padStart(4, '0'))
  const row = new RegExp(`^ *\\d+: (\\w+):${from} (\\w+):${to} (?:\\S+ +){4}(\\d+) +\\d+ (\\d+) `, 'gm')
  // Java connects to IPv4 addresses from IPv6 sockets. A read can skip a row while others change, so there are two rounds.
  for (const table of ['tcp', 'tcp6', 'tcp', 'tcp6']) {
    for (const [, source = '', target = '', user, inode] of (await read(`/proc/net/${table}`)).matchAll(row)) {
      if (addressOf(source) !== canonical(remoteAddress) || addressOf(target) !== canonical(localAddress)) continue
      // A closed socket has no inode, and may be listed as root's.
      if (inode !== '0') return (await isUnmapped(Number(user), read)) ? undefined : Number(user)
    }
  }
  return undefined
}

/** Whether a socket's address is a loopback address. */
export function isLoopback(address: string | undefined): boolean {
  return address !== undefined && /^(::1|(::ffff:)?127(\.\d{1,3}){3})$/.test(address)
}

/** In a user namespace, all users without an ID of their own appear under one ID (user_namespaces(7)). */
async function isUnmapped(user: number, read: ReadProc): Promise<boolean> {
  if (user !== Number.parseInt(await read('/proc/sys/kernel/overflowuid'), 10)) return false
  return !/^ *0 +0 +4294967295$/m.test(await read('/proc/self/uid_map'))
}

/** The tables print an address as 32-bit words in the machine's byte order. */
function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, 'hex')
  if (endianness() === 'LE') bytes.swap32()
  return canonical(bytes.length === 4 ? bytes.join('.') : bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:'))
}

function canonical(address: string): string {
  return new SocketAddress({ address: isIPv4(address) ? `::ffff:${address}` : address, family: 'ipv6' }).address
}
