import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import type { Finding } from '../../src/cli/doctor/diagnosis.ts'
import { describeResult } from '../lab/command.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { compilesDuring, launchNode, peersOf, startMesh } from '../lab/mesh.ts'
import { nodeListens } from '../lab/nodes.ts'
import { LOCAL_NETWORK_DENIED, MACH_O_ARM64, macMissing } from '../lab/simulated-mac.ts'
import { programsMissing } from '../lab/support.ts'
import { debianSourceMissing } from './builds/debian-source.ts'
import { lua, type Project } from './builds/projects.ts'
import { workbench } from './builds/workbench.ts'

/** On a busy machine. */
const START_MAX_MS = 60_000
/** From the moment that its node is up. */
const DISCOVERY_MAX_MS = 5_000

/** With the makefile's own compiler, `gcc`, which is clang on a Mac. */
const LUA: Project = {
  ...lua('gcc'),
  command: ['make', '-C', 'src', '-j4', 'posix', 'AR=ar rc', 'MYCFLAGS=-g -O0'],
  prove: async (_, tree) => assert.equal(readFileSync(join(tree, 'src/lua')).toString('hex', 0, 8), MACH_O_ARM64),
}

suite('a simulated Mac beside two Linux nodes', { skip: macMissing() || programsMissing('nft') }, () => {
  let lab: Lab
  let mac: Host
  before(async () => {
    lab = createLab({ hosts: 3, macs: [3] })
    mac = lab.host(3)
    await startMesh([lab.host(1), lab.host(2)])
    for (const host of [lab.host(1), lab.host(2)]) await onHost(host, DROP_QUERIES)
  })
  after(() => lab.destroy())

  test("it has a Mac's tools", async () => {
    writeFileSync(join(mac.folder, 'Makefile'), 'all:\n\t@+echo $(MAKEFLAGS)\n')
    const said = await onHost(mac, 'uname -sm; cc -dumpmachine; make --version | head -1; make -j4')
    assert.match(said, /^Darwin arm64\narm64-apple-\S+\nGNU Make 3\.81\n-j --jobserver-fds=\d+,\d+\n$/)
    assert.equal((await mac.run(['make', '--eval=x:'])).exitCode, 2)
  })

  test('started last, it sees both within 5 s', async (t) => {
    launchNode(mac)
    await nodeListens(mac.home)
    const upAt = performance.now()
    const workers = await eventually('it sees both', DISCOVERY_MAX_MS, async () => {
      const seen = await peersOf(mac)
      return seen.length === 3 && seen
    })
    t.diagnostic(`${Math.round(performance.now() - upAt)} ms`)
    const own = workers.find(({ self }) => self)
    assert.deepEqual([own?.os, own?.arch], ['darwin', 'arm64'])
    assert.ok(existsSync(join(mac.folder, 'Library/Application Support/hybridgrid/agent.sock')))
  })

  test('it builds lua twice from a terminal, the second time from the cache', {
    skip: debianSourceMissing(),
  }, async () => {
    const bench = await workbench(mac, LUA)
    const build = () =>
      compilesDuring(mac, async () => void (await bench.verify(await (await bench.start(['hgbuild'])).ended)))
    const first = await build()
    assert.ok(first.compiles >= 30 && first.cached === 0, first.told)
    const second = await build()
    assert.deepEqual([second.compiles, second.cached], [first.compiles, first.compiles], second.told)
  })

  test('`hg doctor` names the Local Network permission, whether the terminal or the node lacks it', async () => {
    mac.powerOff()
    assert.deepEqual(await deniedChecks(mac, LOCAL_NETWORK_DENIED), ['multicast'])
    const start = ['hg', 'node', 'start', '--slots', '0', '--peer', `${lab.host(1).address}:9000`]
    for (const host of [lab.host(1), lab.host(2)]) await onHost(host, DROP_CONNECTIONS)
    mac.spawn(start, { env: LOCAL_NETWORK_DENIED, log: join(mac.folder, 'node.log') })
    await nodeListens(mac.home)
    const denied = await eventually('it blames macOS for mDNS and for the named peer', START_MAX_MS, async () => {
      const checks = await deniedChecks(mac, {})
      return checks.length >= 2 ? checks : new NotYet(checks)
    })
    assert.deepEqual(denied, ['peers', 'peers'])
  })
})

/** Settled nodes ask only every 100 s. These never do, so the Mac finds them only if its own query is sent. */
const DROP_QUERIES = `
nft add table inet settled
nft add chain inet settled out '{ type filter hook output priority 0; }'
nft add rule inet settled out udp dport 5353 @th,80,1 0 drop`

/** They remember the Mac, and would connect to it again. */
const DROP_CONNECTIONS = 'nft add rule inet settled out tcp dport 9000 drop'

async function onHost(host: Host, script: string): Promise<string> {
  const result = await host.run(['sh', '-ec', script])
  assert.equal(result.exitCode, 0, describeResult(result))
  return result.stdout
}

/** The checks of `hg doctor` whose advice is to grant the permission. */
async function deniedChecks(host: Host, env: Readonly<Record<string, string>>): Promise<readonly string[]> {
  const findings: readonly Finding[] = JSON.parse((await host.run(['hg', 'doctor', '--json'], { env })).stdout).findings
  return findings.filter(({ todo }) => todo?.includes('Privacy & Security > Local Network')).map(({ check }) => check)
}
