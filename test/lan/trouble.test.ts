import assert from 'node:assert/strict'
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, beforeEach, suite, test } from 'node:test'
import type { Finding } from '../../src/cli/doctor/diagnosis.ts'
import { isUnreachedList, type UnreachedPeer, type UnreachedReason } from '../../src/status/unreached.ts'
import type { Running } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { meshComplete } from '../lab/mesh.ts'
import { makeMember } from '../lab/mesh-member.ts'
import { askNode, nodeListens } from '../lab/nodes.ts'
import { SLOW } from '../lab/slow-tests.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

// What keeps nodes apart, made in a LAN: either they meet all the same, or `hg peers`, `hg doctor` and the log name it.

/** On two cores that others use, too: two starts, and a call that goes unanswered. */
const NOTICED_MS = 60_000

suite('a LAN with a fault', { skip: SLOW || labMissing() }, () => {
  let lab: Lab
  let one: Host
  let other: Host
  before(() => {
    lab = createLab({ hosts: 2 })
    ;[one, other] = [lab.host(1), lab.host(2)]
  })
  after(() => lab.destroy())
  beforeEach(async () => {
    for (const host of lab.hosts) {
      host.powerOff()
      rmSync(host.home, { recursive: true })
      makeMember(host.home)
    }
  })

  test('no route for multicast: no fault, the nodes meet', async () => {
    for (const host of lab.hosts) await onHost(host, 'ip route delete default')
    for (const host of lab.hosts) startNode(host)
    await meshComplete(lab.hosts, NOTICED_MS)
    for (const host of lab.hosts) await onHost(host, 'ip route add default dev eth0')
  })

  test('a route for multicast over a virtual interface: no fault, the nodes meet', async () => {
    for (const host of lab.hosts) await onHost(host, VIRTUAL_INTERFACE)
    for (const host of lab.hosts) startNode(host)
    await meshComplete(lab.hosts, NOTICED_MS)
    for (const host of lab.hosts) await onHost(host, 'ip link delete virtual0')
  })

  test('a firewall that forbids sending mDNS', { skip: programsMissing('nft') }, async () => {
    await onHost(one, DEAFNESS.replace('hook input', 'hook output'))
    const [{ verdict, found } = NONE] = await diagnoses(one, 'multicast')
    await onHost(one, 'nft delete table inet wall')
    assert.match(`${verdict} ${found}`, /^warn a firewall .* forbids sending mDNS$/)
    assert.equal((await diagnoses(one, 'multicast'))[0]?.verdict, 'ok')
  })

  test('WSL in NAT mode', async () => {
    const kernel = join(one.folder, 'wsl.cjs')
    writeFileSync(kernel, WSL_KERNEL)
    const multicastIn = async (mode: string) => {
      writeFileSync(join(one.folder, 'wslinfo'), `#!/bin/sh\necho ${mode}\n`, { mode: 0o755 })
      const env = { NODE_OPTIONS: `--require ${kernel}`, PATH: `${one.folder}:${one.env['PATH']}` }
      return (await diagnoses(one, 'multicast', env))[0] ?? NONE
    }
    const { verdict, found, todo } = await multicastIn('nat')
    assert.match(`${verdict} ${found} ${todo}`, /^warn WSL is in NAT mode.*networkingMode=mirrored.*--peer/)
    assert.equal((await multicastIn('mirrored')).verdict, 'ok')
  })

  test('firewalls that drop the port of nodes', async () => {
    for (const host of lab.hosts) await onHost(host, WALL)
    for (const host of lab.hosts) startNode(host)
    const { name, address, problem, hint } = await trouble(one, 'no-connection')
    assert.deepEqual([name, address], ['h2', `${other.address}:9000`])
    assert.match(`${problem} ${hint}`, /firewall.*`sudo .*9000/)
    const told = (await diagnoses(one, 'peers')).find(({ found }) => found.includes(address))
    assert.equal(told?.verdict, 'warn')
    assert.match(told.todo ?? '', /`sudo .*9000/)
    assert.match((await one.run(['hg', 'peers'])).stdout, /^h2 at .*\n {2}hint: /m)
    const log = (await one.run(['hg', 'node', 'logs'])).stdout
    assert.equal(log.split(address).length - 1, 1, `told once: ${log}`)

    await onHost(other, 'ip rule delete pref 10')
    await meshComplete(lab.hosts, NOTICED_MS)
    assert.deepEqual(await unreachedBy(one), [])
    const kept = (await diagnoses(one, 'peers')).map(({ verdict, found }) => `${verdict} ${found}`)
    assert.match(kept.join('\n'), /^ok 1 other node in the mesh\nwarn other nodes cannot connect to port 9000 /)
    assert.match((await diagnoses(one, 'peers'))[1]?.todo ?? '', /^open the port: /)
    await onHost(one, 'ip rule delete pref 10')
    await onHost(other, 'hg node stop')
    startNode(other)
    await eventually('the warning goes', NOTICED_MS, async () => {
      const all = await diagnoses(one, 'peers')
      return all.map(({ found }) => found).join() === '1 other node in the mesh'
    })
  })

  test('a firewall that drops mDNS', { skip: programsMissing('nft') }, async () => {
    for (const host of lab.hosts) await onHost(host, DEAFNESS)
    startNode(one)
    startNode(other, 'hg', '--peer', `${one.address}:9000`)
    await meshComplete(lab.hosts, NOTICED_MS)
    const told = (await diagnoses(one, 'peers')).map(({ verdict, found, todo }) =>
      [verdict, found, todo ?? ''].join(' '),
    )
    assert.match(
      told.join('\n'),
      /^ok 1 other node in the mesh *\nwarn a firewall .* mDNS \(UDP port 5353\).*`sudo .*5353/,
    )
    for (const host of lab.hosts) await onHost(host, 'nft delete table inet wall')
    assert.equal((await diagnoses(one, 'peers')).length, 1)
  })

  test('another mesh key', async () => {
    await onHost(one, 'hg mesh key new')
    for (const host of lab.hosts) startNode(host)
    assert.match((await trouble(one, 'other-key')).problem, /^h2 at .* has not joined this mesh$/)
    const { problem, hint } = await trouble(other, 'other-key')
    assert.match(problem, /^h1 at .* has not joined this mesh$/)
    assert.match(hint, /`hg mesh invite` here and `hg mesh join CODE` there/)
    assert.deepEqual(await diagnoses(other, 'peers'), [{ check: 'peers', verdict: 'warn', found: problem, todo: hint }])

    await onHost(other, `hg mesh join --replace ${(await one.run(['hg', 'mesh', 'invite'])).stdout}`)
    await meshComplete(lab.hosts, NOTICED_MS)
  })

  test('a version that has changed the protocol', async () => {
    startNode(one)
    startNode(other, laterVersion(join(lab.shared, 'later')))
    const { problem, hint } = await trouble(one, 'other-version')
    assert.match(problem, /^h2 runs 99\.0\.0, and this machine \d/)
    assert.equal(hint, 'upgrade this machine')

    await onHost(other, 'hg node stop')
    startNode(other)
    await meshComplete(lab.hosts, NOTICED_MS)
  })

  test('a state folder that was copied: both machines take an identity of their own', async () => {
    const first = startNode(one)
    await nodeListens(one.home)
    await onHost(one, 'hg node stop')
    await first.ended
    for (const name of ['identity.key', 'machine']) cpSync(join(one.home, name), join(other.home, name))
    for (const host of lab.hosts) startNode(host)
    await meshComplete(lab.hosts, NOTICED_MS)
    const logs = await Promise.all(lab.hosts.map((host) => host.run(['hg', 'node', 'logs'])))
    assert.match(logs.map(({ stdout }) => stdout).join(), /has the same identity as this node/)
  })

  const ADDRESSES: readonly (readonly [what: string, set: (number: number) => string])[] = [
    ['public addresses', (number) => `ip address add 203.0.113.${number}/24 dev eth0; ip route add default dev eth0`],
    ['IPv6 alone', (number) => `ip address add 2001:db8::${number}/64 dev eth0 nodad`],
    ['no addresses but those that cards give themselves', () => ''],
  ]
  for (const [what, set] of ADDRESSES) {
    test(`${what}: no fault, the nodes meet`, async () => {
      for (const [index, host] of lab.hosts.entries()) {
        await onHost(host, `ip -4 address flush dev eth0; ${set(index + 1)}`)
        startNode(host)
      }
      await meshComplete(lab.hosts, NOTICED_MS)
      assert.doesNotMatch((await one.run(['hg', 'node', 'logs'])).stdout, /warn/)
      for (const host of lab.hosts) await onHost(host, 'ip -6 address flush dev eth0 scope global')
    })
  }
})

/** Drops what comes for the port of nodes, as firewalls do: without a word. */
const WALL = `
ip rule add pref 100 lookup local
ip rule delete pref 0
ip rule add pref 10 iif eth0 ipproto tcp dport 9000 blackhole`

/** As firewalls do where nobody said that mDNS is welcome. */
const DEAFNESS = `
nft add table inet wall
nft add chain inet wall in '{ type filter hook input priority 0; }'
nft add rule inet wall in udp dport 5353 drop`

/** As Hyper-V, WSL and VPNs add one. */
const VIRTUAL_INTERFACE = `
ip link add virtual0 type veth peer name virtual1
ip address add 172.20.0.1/20 dev virtual0
ip link set virtual0 up
ip link set virtual1 up
ip route add 224.0.0.0/4 dev virtual0`

const WSL_KERNEL = `
require('node:os').release = () => '6.6.87.2-microsoft-standard-WSL2'
require('node:module').syncBuiltinESMExports()`

const NONE: Partial<Finding> = {}

/** One that compiles for nobody: it need not find out whether it can. */
function startNode(host: Host, hg = 'hg', ...options: readonly string[]): Running {
  bringKnownCompilers(host.home)
  return host.spawn([hg, 'node', 'start', '--slots', '0', ...options], { log: join(host.folder, 'node.log') })
}

async function onHost(host: Host, script: string): Promise<void> {
  const { exitCode, stderr } = await host.run(['sh', '-ec', script])
  assert.equal(exitCode, 0, stderr)
}

/** What `hg doctor` says of one thing. */
async function diagnoses(host: Host, check: string, env: Record<string, string> = {}): Promise<readonly Finding[]> {
  const { stdout } = await host.run(['hg', 'doctor', '--json'], { env })
  const findings: readonly Finding[] = JSON.parse(stdout).findings
  return findings.filter((each) => each.check === check)
}

async function unreachedBy(host: Host): Promise<readonly UnreachedPeer[]> {
  await nodeListens(host.home)
  return askNode(host.home, 'unreached-peers', isUnreachedList)
}

/** What a node says of the one that it cannot reach, once it does. */
function trouble(host: Host, reason: UnreachedReason): Promise<UnreachedPeer> {
  return eventually(`${host.name} tells of ${reason}`, NOTICED_MS, async () =>
    (await unreachedBy(host)).find((each) => each.reason === reason),
  )
}

/** This program as it may be one day: the path of its `hg`. */
function laterVersion(folder: string): string {
  const root = join(import.meta.dirname, '../..')
  for (const part of ['bin', 'dist', 'package.json']) cpSync(join(root, part), join(folder, part), { recursive: true })
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((each) =>
    /\.c?js(on)?$/.test(each),
  )) {
    const text = readFileSync(join(folder, name), 'utf8')
    const later = text
      .replace(new RegExp([...'hybridgrid/1 window'].join('(?:\\\\\\n)?')), 'hybridgrid/99 window') // The bundler may wrap it.
      .replace(/"version": "[^"]+"/, '"version": "99.0.0"')
    if (later !== text) writeFileSync(join(folder, name), later)
  }
  return join(folder, 'bin/hg')
}
