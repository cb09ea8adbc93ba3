import { createSocket } from 'node:dgram'
import { existsSync, readFileSync } from 'node:fs'
import { connect, isIPv4 } from 'node:net'
import { networkInterfaces } from 'node:os'
import { win32 } from 'node:path'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { errnoOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { runToEnd } from '../../base/system/child-processes.ts'
import { type Attachment, attachmentsOf, type Interfaces, isLinkLocal, type RouteTables } from './attachments.ts'
import * as parse from './route-tables.ts'

/** What the operating system knows about the networks of this machine. */
export interface Networks {
  readonly platform: NodeJS.Platform
  interfaces(): Interfaces
  /** Reads the routing and neighbour tables. Sends nothing, and never rejects. */
  attachments(): Promise<readonly Attachment[]>
  /** Contacts the gateway, so that the system resolves its MAC address, and resolves with whether it answered. */
  probeGateway(attachment: Attachment): Promise<boolean>
  /** The local address from which the system would reach a host. Sends nothing. */
  sourceFor(host: string): Promise<string | undefined>
  /** Whether this is a container that has only virtual interfaces, and so cannot see where its host is. */
  isContainer(): boolean
}

export function systemNetworks(clock: Clock): Networks {
  return {
    platform: process.platform,
    interfaces,
    attachments,
    probeGateway: (attachment) => probeGateway(clock, attachment),
    sourceFor,
    isContainer,
  }
}

/** A gateway answers within milliseconds, but WiFi's power saving can add a few hundred. */
const PROBE_MAX_MS = 1_000
/** DNS, which most routers either serve or refuse. Both are an answer. */
const PROBE_PORT = 53
/** The commands take milliseconds, and the first reading delays the node's start. */
const COMMAND_MAX_MS = 3_000

interface TableReader {
  routes(): Promise<readonly parse.Route[]>
  ipv4Neighbours(): Promise<readonly parse.Neighbour[]>
  ipv6Neighbours(): Promise<readonly parse.Neighbour[]>
}

const READERS: Partial<Record<NodeJS.Platform, TableReader>> = {
  linux: {
    routes: async () => [
      ...parse.linuxRoutes(readFileSync('/proc/net/route', 'utf8')),
      ...(existsSync('/proc/net/ipv6_route')
        ? parse.linuxIpv6Routes(readFileSync('/proc/net/ipv6_route', 'utf8'))
        : []),
    ],
    ipv4Neighbours: async () => parse.linuxNeighbours(readFileSync('/proc/net/arp', 'utf8')),
    ipv6Neighbours: () =>
      outputOf(['/sbin/ip', '/bin/ip'].find(existsSync) ?? 'ip', '-6', 'neighbour').then(parse.linuxIpv6Neighbours),
  },
  darwin: {
    routes: () => outputOf('/usr/sbin/netstat', '-rn').then(parse.macRoutes),
    ipv4Neighbours: () => outputOf('/usr/sbin/arp', '-an').then(parse.macNeighbours),
    ipv6Neighbours: () => outputOf('/usr/sbin/ndp', '-an').then(parse.macIpv6Neighbours),
  },
  win32: {
    routes: () => outputOf(system32('route.exe'), 'print').then(parse.windowsRoutes),
    ipv4Neighbours: () => outputOf(system32('arp.exe'), '-a').then(parse.windowsNeighbours),
    ipv6Neighbours: () =>
      outputOf(system32('netsh.exe'), 'interface', 'ipv6', 'show', 'neighbors').then(parse.windowsNeighbours),
  },
}

function interfaces(): Interfaces {
  return ifThere(() => networkInterfaces()) ?? {} // Some sandboxes forbid the call. No network is trusted then.
}

async function attachments(): Promise<readonly Attachment[]> {
  const reader = READERS[process.platform]
  const combine = (tables: RouteTables | undefined) => attachmentsOf(interfaces(), tables, process.platform)
  // A table that cannot be read leaves the networks unidentified.
  const routes = await reader?.routes().catch(() => undefined)
  if (reader === undefined || routes === undefined) return combine(undefined)
  const gateways = combine({ routes, neighbours: [] }).flatMap(({ gateway }) => gateway ?? [])
  const neighbours = await Promise.all([
    gateways.some(isIPv4) ? reader.ipv4Neighbours().catch(() => []) : [],
    gateways.every(isIPv4) ? [] : reader.ipv6Neighbours().catch(() => []),
  ])
  return combine({ routes, neighbours: neighbours.flat() })
}

async function probeGateway(clock: Clock, { gateway, zone, addresses }: Attachment): Promise<boolean> {
  if (gateway === undefined) return false
  const route = isIPv4(gateway)
    ? { host: gateway, localAddress: addresses.find(({ family }) => family === 'IPv4')?.address }
    : { host: isLinkLocal(gateway) ? `${gateway}%${zone}` : gateway }
  const socket = connect({ ...route, port: PROBE_PORT })
  const answer = new Promise<boolean>((resolve) => {
    socket.on('connect', () => resolve(true)).on('error', (error) => resolve(errnoOf(error) === 'ECONNREFUSED'))
  })
  const within = (ms: number) => withDeadline(clock, ms, undefined, () => answer).catch(() => undefined)
  // In a busy process the timer fires before an answer that has arrived in time is read, so wait one more turn.
  const hasAnswered = (await within(PROBE_MAX_MS)) ?? (await within(1)) ?? false
  socket.destroy()
  return hasAnswered
}

/** See `Networks`. */
export function isContainer(): boolean {
  const isMarked =
    ['/.dockerenv', '/run/.containerenv'].some(existsSync) || process.env.KUBERNETES_SERVICE_HOST !== undefined
  return isMarked && !Object.keys(interfaces()).some((name) => existsSync(`/sys/class/net/${name}/device`))
}

function sourceFor(host: string): Promise<string | undefined> {
  const socket = createSocket(isIPv4(host) ? 'udp4' : 'udp6')
  return new Promise<string | undefined>((resolve) => {
    socket.on('error', () => resolve(undefined)).on('connect', () => resolve(socket.address().address))
    socket.connect(PROBE_PORT, host)
  }).finally(() => socket.close())
}

function system32(program: string): string {
  return win32.join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', program)
}

async function outputOf(...argv: readonly string[]): Promise<string> {
  const { error, stdout } = await runToEnd(argv, { timeout: COMMAND_MAX_MS })
  if (error !== null) throw error
  return stdout.toString()
}
