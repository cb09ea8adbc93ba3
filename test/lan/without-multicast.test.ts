import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { ifThere } from '../../src/base/files/if-there.ts'
import { describeResult } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { compilersKnown, launchNode, meshComplete, peersOf, workersSeenBy } from '../lab/mesh.ts'
import { slowSource } from '../lab/slow-source.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const NOTICED_MS = 30_000

suite('a network without multicast', { skip: labMissing() || programsMissing('g++', 'curl') }, () => {
  test('a chain of nodes becomes a full mesh, and stays one when the first is killed', async (t) => {
    const { hosts, host } = labOf(t, 5)
    const add = (number: number) => startNode(host(number), '--slots', '0', ...peerFlags(hosts[number - 2]))
    for (const number of [1, 2, 3, 4]) add(number)
    await meshComplete(hosts.slice(0, 4), NOTICED_MS)
    assert.equal((await peersOf(host(4))).find(({ name }) => name === 'h3')?.foundBy, 'address')

    host(1).powerOff()
    add(5)
    await meshComplete(hosts.slice(1), NOTICED_MS)
    await eventually('the page lists the living', NOTICED_MS, async () => {
      const names = (await workersSeenBy(host(2))).map(({ name }) => name)
      return names.sort().join() === 'h2,h3,h4,h5'
    })
  })

  test('workers behind one name are added and removed during a build', async (t) => {
    const { host } = labOf(t, 4)
    const client = host(1)
    const file = (name: string) => join(client.folder, name)
    const publish = await useOwnNames(client)
    // The workers name nobody, so only the name leads to them.
    const nodes = new Map([host(2), host(3), host(4)].map((worker) => [worker, startNode(worker)]))
    const retire = async (worker: Host) => {
      const begun = performance.now()
      nodes.get(worker)?.kill('SIGTERM')
      assert.equal((await nodes.get(worker)?.ended)?.exitCode, 0)
      t.diagnostic(`${worker.name} stopped in ${Math.round(performance.now() - begun)} ms`)
    }
    publish([host(2), host(3)])
    startNode(client, '--peer', 'workers.test:9000')
    await meshComplete([client, host(2), host(3)], NOTICED_MS)
    await compilersKnown([client])

    writeFileSync(file('slow.cc'), slowSource('slow'))
    writeFileSync(file('last.c'), 'int last;\n')
    const script = 'g++ -c slow.cc && until [ -e go ]; do sleep 0.1; done && gcc -c last.c'
    const build = client.spawn(['hgbuild', '--no-fallback', 'sh', '-c', script], { timeoutMs: 600_000 })
    const busy = await eventually('a worker compiles', NOTICED_MS, () => [host(2), host(3)].find(holdCompiler))
    const other = busy === host(2) ? host(3) : host(2)
    await retire(busy)
    await eventually('the compile is repeated', NOTICED_MS, () => existsSync(file('slow.o')))

    publish([host(4)])
    await retire(other)
    await meshComplete([client, host(4)], NOTICED_MS)
    await compilersKnown([client])
    writeFileSync(file('go'), '')
    const { exitCode, stderr } = await build.ended
    assert.equal(exitCode, 0, stderr)
    assert.deepEqual(stderr.match(/\d+ on \w+/g)?.sort(), [`1 on ${other.name}`, '1 on h4'], stderr)
    assert.doesNotMatch((await client.run(['hg', 'peers'])).stdout, /no node answers/)
  })
})

function labOf(t: TestContext, hosts: number): Lab {
  const lab = createLab({ hosts })
  t.after(() => lab.destroy())
  return lab
}

function startNode(host: Host, ...options: readonly string[]) {
  bringKnownCompilers(host.home)
  return launchNode(host, '--no-mdns', ...options)
}

function peerFlags(host: Host | undefined): readonly string[] {
  return host === undefined ? [] : ['--peer', `${host.address}:9000`]
}

/** Makes a host resolve names only from a hosts file of its own. Returns a function that sets `workers.test` there. */
async function useOwnNames(host: Host): Promise<(workers: readonly Host[]) => void> {
  const files = { hosts: '', 'nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files\n', 'host.conf': 'multi on\n' }
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(host.folder, name), text)
    const mounted = await host.run(['mount', '--bind', name, `/etc/${name}`])
    assert.equal(mounted.exitCode, 0, describeResult(mounted))
  }
  return (workers) =>
    writeFileSync(join(host.folder, 'hosts'), workers.map(({ address }) => `${address} workers.test\n`).join(''))
}

/** Suspends the host's compile of slow.cc, so that it cannot finish there. False if there is none. */
function holdCompiler(host: Host): boolean {
  const isCompiler = (pid: number) =>
    /cc1plus\0.*slow\./.test(ifThere(() => readFileSync(`/proc/${pid}/cmdline`, 'latin1')) ?? '')
  const pid = host.processes().find(isCompiler)
  return pid !== undefined && process.kill(pid, 'SIGSTOP')
}
