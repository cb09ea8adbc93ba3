import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { describeResult } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, meshComplete, peersSeenBy, startMesh } from '../lab/mesh.ts'
import { nodeListens } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const NOTICED_MS = 20_000
const NOT_TRUSTED = /this network \(10\.77\.0\.0\/24 on eth0\) is not trusted/

suite('a laptop with an open mesh', { skip: labMissing() || programsMissing('make', 'curl') }, () => {
  let lab: Lab
  let laptop: Host
  let desk: Host
  let stranger: Host
  const packets = () => readFileSync(join(stranger.folder, 'mdns.log'), 'latin1')
  const save = (text: string) => writeFileSync(join(laptop.folder, 'a.c'), text)
  const build = () => succeeds(laptop, 'hgbuild', 'make', '-B', '-j1')

  before(async () => {
    lab = createLab({ hosts: 3 })
    laptop = lab.host(1)
    desk = lab.host(2)
    stranger = lab.host(3)
    for (const host of lab.hosts) host.useRouter()
    stranger.moveTo('away')
    writeFileSync(join(laptop.folder, 'Makefile'), 'all: a.o\n')
    await startMesh([laptop, desk])
    bringKnownCompilers(stranger.home)
    stranger.spawn(['node', '-e', RECORD_MDNS])
    // It also dials the laptop's address, so that it needs no discovery to get in.
    launchNode(stranger, '--peer', `${laptop.address}:9000`)
    await nodeListens(stranger.home)
    await eventually('mDNS is recorded', NOTICED_MS, () => existsSync(join(stranger.folder, 'mdns.log')))
  })
  after(() => lab.destroy())

  test('builds on its peer at home, and has said who can receive its sources', async () => {
    const log = readFileSync(join(laptop.folder, 'node.log'), 'utf8')
    assert.match(
      log,
      /this network \(10\.77\.0\.0\/24 on eth0\) that runs hybridgrid can now receive your source files/,
    )
    save('int at_home;\n')
    assert.match(await build(), /1 on h2/)
  })

  test('gives a stranger nothing on another network with the same addresses', async () => {
    laptop.moveTo('away') // Its neighbour table still holds the router at home.
    await eventually('the stranger is noticed', NOTICED_MS, async () =>
      (await succeeds(laptop, 'hg', 'peers', '--json')).includes('untrusted-network'),
    )
    await eventually('home is out of reach', NOTICED_MS, async () => (await peersSeenBy(laptop)).length === 1)
    save('char secret[] = "UNPUBLISHED";\n')
    const summary = await build()
    assert.match(summary, /1 compile: 1 here/)
    assert.match(summary, NOT_TRUSTED)
    assert.match(await succeeds(laptop, 'hg', 'peers'), NOT_TRUSTED)
    assert.match((await laptop.run(['hg', 'doctor'])).stdout, NOT_TRUSTED)
    // The advice differs while the system has dropped the old router's address and not yet learned the new one.
    await eventually('the remedy is named', NOTICED_MS, async () =>
      /is not trusted.*`hg network trust`/s.test(await succeeds(laptop, 'hg', 'peers')),
    )

    await eventually('the laptop is heard', NOTICED_MS, () => packets().includes(`/ip4/${laptop.address}/`))
    assert.doesNotMatch(packets(), /name=h1/)
    assert.deepEqual(await peersSeenBy(stranger), ['h3'])
    await eventually('the stranger is told why', NOTICED_MS, async () =>
      /refuses this node.*`hg network trust`/s.test(await succeeds(stranger, 'hg', 'peers')),
    )
    const traces = await stranger.run(['grep', '-rlE', 'UNPUBLISHED|"h1"|=h1\\b', stranger.folder])
    assert.equal(traces.stdout, '')
  })

  test('has its whole mesh again at home', async (t) => {
    laptop.cut()
    laptop.moveTo('home')
    laptop.heal()
    const begun = performance.now()
    await meshComplete([laptop, desk], NOTICED_MS)
    t.diagnostic(`${((performance.now() - begun) / 1000).toFixed(1)} s`)
    await eventually('home is recognized', NOTICED_MS, async () => !NOT_TRUSTED.test(await build()))
  })

  test('meets a known peer anywhere, and strangers from `hg network trust` until `hg network forget`', async () => {
    for (const host of [laptop, desk]) {
      host.cut()
      host.moveTo('away')
      host.heal()
    }
    await eventually('the move is noticed', NOTICED_MS, async () =>
      NOT_TRUSTED.test(await succeeds(laptop, 'hg', 'peers')),
    )
    await meshComplete([laptop, desk], NOTICED_MS)
    const sees = (names: string) =>
      eventually(`the laptop sees ${names}`, NOTICED_MS, async () => (await peersSeenBy(laptop)).join() === names)

    assert.match(await succeeds(laptop, 'hg', 'network', 'trust'), /can now receive your source files/)
    await sees('h1,h2,h3')
    await succeeds(laptop, 'hg', 'network', 'forget')
    await sees('h1,h2')
    const list = await succeeds(laptop, 'hg', 'network', 'list')
    assert.match(list, /^ID .*\n\w{8} +eth0 +10\.77\.0\.0\/24 +\S+ +yes +no +0\n\w{8} +eth0 +\S+ +\S+ +no +yes +1\n$/)
  })
})

/** Runs a command that must succeed, and returns all that it printed. */
async function succeeds(host: Host, ...argv: readonly string[]): Promise<string> {
  const result = await host.run(argv)
  assert.equal(result.exitCode, 0, describeResult(result))
  return result.stdout + result.stderr
}

const RECORD_MDNS = `
const record = (packet) => require('node:fs').appendFileSync('mdns.log', packet)
const socket = require('node:dgram').createSocket({ type: 'udp4', reuseAddr: true }).on('message', record)
socket.bind(5353, () => { socket.addMembership('224.0.0.251'); record('') })`
