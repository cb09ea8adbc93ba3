import assert from 'node:assert/strict'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { describeResult } from '../lab/command.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { compilesDuring, meshComplete, peersSeenBy, startMesh } from '../lab/mesh.ts'
import { nodesReady } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const NOTICED_MS = 90_000
const OLD_KEY = `${'5a'.repeat(32)}\n`

suite('a mesh that has lost a laptop', { skip: labMissing() || programsMissing('make', 'script', 'curl') }, () => {
  let lab: Lab
  let desk: Host
  let server: Host
  let laptop: Host
  let managed: Host
  const keyFile = ({ home }: Host) => join(home, 'mesh.key')
  const keyOf = (host: Host) => readFileSync(keyFile(host), 'utf8')
  /** Answers the question of `hg mesh key rotate` at a terminal. */
  const rotate = (answer: string) =>
    desk.run(['sh', '-c', `echo ${answer} | script -qec 'hg mesh key rotate --except h3' /dev/null`])

  before(async () => {
    lab = createLab({ hosts: 4 })
    ;[desk, server, laptop, managed] = [lab.host(1), lab.host(2), lab.host(3), lab.host(4)]
    for (const host of lab.hosts) writeFileSync(keyFile(host), OLD_KEY)
    chmodSync(keyFile(managed), 0o400)
    // The others know only the laptop's address. It knows theirs, so it needs no discovery to get back in.
    for (const host of lab.hosts) {
      const peers = (host === laptop ? [desk, server] : [laptop]).map(({ address }) => `${address}:9000`)
      const config = `mdns = false\npeers = ${JSON.stringify(peers)}\nlog-level = "debug"\n`
      writeFileSync(join(host.home, 'config.toml'), config)
    }
    await startMesh(lab.hosts)
  })
  after(() => lab.destroy())

  test('keeps its key after a typo in the name, and without a confirmation', async () => {
    const typo = await desk.run(['hg', 'mesh', 'key', 'rotate', '--except', 'h33', '--yes'])
    assert.match(typo.stderr, /no other machine named h33 is known/)
    const unasked = await desk.run(['sh', '-c', 'hg mesh key rotate --except h3 </dev/null'])
    assert.match(unasked.stdout, /goes to:\n {2}h2 +\w+ +first met .* ago\n {2}h4 .*\nexcluded: h3\n$/)
    assert.match(unasked.stderr, /was not replaced/)
    assert.match((await rotate('n')).stdout, /was not replaced/)
    assert.deepEqual(new Set(lab.hosts.map(keyOf)), new Set([OLD_KEY]))
  })

  test('replaces the key everywhere else, and names the machine that could not store it', async () => {
    const result = await rotate('y')
    assert.equal(result.exitCode, 0, describeResult(result))
    assert.match(
      result.stdout,
      /on this machine and on h2\s+1 machine still needs an invitation:\s+h4 +it cannot rewrite/,
    )
    assert.notEqual(keyOf(desk), OLD_KEY)
    assert.deepEqual([server, laptop, managed].map(keyOf), [keyOf(desk), OLD_KEY, OLD_KEY])
    await meshComplete([desk, server], NOTICED_MS)
    await meshComplete([laptop, managed], NOTICED_MS)
  })

  test('still compiles on its members, and gives the laptop nothing, not even file names', async () => {
    for (const [client, worker] of [
      [desk, server],
      [server, desk],
    ] as const) {
      writeFileSync(join(client.folder, 'Makefile'), 'all: unpublished.o\n')
      writeFileSync(join(client.folder, 'unpublished.c'), `int unpublished_${client.name};\n`)
      await nodesReady(client.home, worker.home)
      const { remote, told } = await compilesDuring(
        client,
        async () => void (await succeeds(client, 'hgbuild', 'make', '-B')),
      )
      assert.equal(remote, 1, told)
    }
    const activity = (host: Host) => succeeds(host, 'curl', '-fsS', 'http://127.0.0.1:8080/jobs')
    assert.match(await activity(server), /unpublished/)
    assert.doesNotMatch(await activity(laptop), /unpublished/)
    assert.deepEqual(await peersSeenBy(laptop), ['h3', 'h4'])
    const traces = await laptop.run(['grep', '-rlE', `unpublished|${keyOf(desk).trim()}`, laptop.folder])
    assert.equal(traces.stdout, '')
  })

  test('takes the remaining machine back with an invitation', async () => {
    const { stdout: code } = await server.run(['hg', 'mesh', 'invite'])
    await succeeds(managed, 'hg', 'mesh', 'join', code.trim(), '--replace', '--peer', server.address)
    await meshComplete([desk, server, managed], NOTICED_MS)
  })
})

/** Runs a command that must succeed, and returns all that it printed. */
async function succeeds(host: Host, ...argv: readonly string[]): Promise<string> {
  const result = await host.run(argv)
  assert.equal(result.exitCode, 0, describeResult(result))
  return result.stdout + result.stderr
}
