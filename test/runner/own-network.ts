import { spawnSync } from 'node:child_process'
import { OUTSIDE } from '../../scripts/packages/downloading.ts'

/** A LAN with a router that never answers. Nothing else is connected to it. */
const SETUP = [
  'link set lo up',
  'link add eth0 type veth peer name router',
  'link set router addrgenmode none',
  'link set router up',
  'address add 198.51.100.2/24 dev eth0',
  'link set eth0 up',
  'neighbour add 198.51.100.1 lladdr 02:00:00:00:00:01 dev eth0',
  'route add default via 198.51.100.1',
].map((command) => `PATH=$PATH:/usr/sbin:/sbin ip ${command}`)

/**
 * The same command in a network namespace of its own. Whatever it starts, with whatever environment, can reach neither
 * this machine's router nor its LAN.
 */
export function inOwnNetwork(command: readonly string[]): readonly string[] {
  const script = [...SETUP, `export ${OUTSIDE}=/proc/${process.pid}/ns/net`, 'exec "$@"'].join(' && ')
  return ['unshare', '--net', 'sh', '-c', script, 'sh', ...command]
}

/** Why `inOwnNetwork` does not work here; false if it does. */
export function ownNetworkMissing(): string | false {
  const [program = '', ...args] = inOwnNetwork(['true'])
  return spawnSync(program, args).status !== 0 && 'a network namespace needs Linux, root and iproute2'
}
