import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { CachingNode } from '../../../sim/caching-node.ts'
import { mesh } from '../../../sim/world.ts'
import { BOX, PI } from '../../agent/agent-rig.ts'
import { CheckedClient, type CheckedClientInit, HERE, objectOf, PROJECT, type Run } from './checked-client.ts'

type Init = Partial<CheckedClientInit> & { readonly spoil?: (run: Run, count: number) => string | undefined }

/** A client whose compiles go to PI. Those named `long` take long enough to pay for several checks of the others. */
async function bench({ spoil = () => undefined, ...init }: Init = {}) {
  const { world, nodes } = await mesh(1, { name: 'client', cacheBytes: 1e9 }, { name: 'other', cacheBytes: 1e9 })
  const [own, other] = [new CachingNode(nodes[0]), new CachingNode(nodes[1])]
  let count = 0
  const compiler = (run: Run) => ({
    object: spoil(run, count++) ?? objectOf(run.text),
    cpuMs: run.source.startsWith('long') ? 25_000 : 50,
  })
  const start = () => {
    const client = new CheckedClient(own, { workers: [PI, BOX], compiler, random: world.random, ...init })
    client.only = PI
    return client
  }
  const client = start()
  const compile = async (...call: Parameters<CheckedClient['compile']>) => {
    let isDone = false
    const compiling = client.compile(...call).finally(() => (isDone = true))
    await world.clock.runUntil(() => isDone, 60_000)
    return compiling
  }
  /** Compiles `a.c`, and enough after it for exactly one check. */
  const build = async (options?: Parameters<CheckedClient['compile']>[1]) => {
    await compile('a.c', options)
    for (const source of ['long1.c', 'long2.c', 'long3.c']) await compile(source)
  }
  const rest = () => world.clock.run(20_000)
  const checks = () => client.runs.filter(({ isCheck }) => isCheck).map(({ at, source }) => `${at} ${source}`)
  const quarantined = () => own.provenance.distrusted.list().map(({ peer }) => peer.id)
  return { world, own, other, client, start, compile, build, rest, checks, quarantined }
}

const wrongAt = (worker: PeerId) => (run: Run) => (run.at === worker && run.source === 'a.c' ? 'wrong' : undefined)
const written = ({ verbs }: { verbs: readonly string[] }) => verbs.filter((verb) => /^(?:write|exec)/.test(verb))
const RIGHT = [`write a.c.o ${objectOf('a.c')}`]

suite('sampling', () => {
  test("repeats a worker's cheapest compile on another peer once the build is over", async () => {
    const { client, build, rest, checks, quarantined } = await bench()
    await build()
    assert.deepEqual(checks(), [])
    await rest()
    assert.deepEqual([checks(), quarantined(), client.verification.totals.checks], [['box a.c'], [], 1])
  })

  test('quarantines the worker that two local compiles contradict, replaces its result, and reports it once', async () => {
    const { client, compile, build, rest, checks, quarantined } = await bench({ spoil: wrongAt(PI) })
    await build()
    await rest()
    assert.deepEqual([checks(), quarantined()], [['box a.c', 'here a.c', 'here a.c'], [PI]])
    assert.deepEqual([client.verification.takeUnreported(), client.verification.takeUnreported()], [[PI], []])
    assert.deepEqual(written(await compile('a.c')), RIGHT)
  })

  test('quarantines the checker if that was wrong', async () => {
    const { build, rest, quarantined } = await bench({ spoil: wrongAt(BOX) })
    await build()
    await rest()
    assert.deepEqual(quarantined(), [BOX])
  })

  test('checks the only worker locally', async () => {
    const { build, rest, checks, quarantined } = await bench({ workers: [PI], spoil: wrongAt(PI) })
    await build()
    await rest()
    assert.deepEqual([checks(), quarantined()], [['here a.c', 'here a.c'], [PI]])
  })

  test('checks locally when the other peer fails', async () => {
    const spoil = ({ at }: Run) => (at === BOX ? assert.fail('the connection is lost') : undefined)
    const { client, build, rest, checks } = await bench({ spoil })
    await build()
    await rest()
    assert.deepEqual([checks(), client.verification.totals.checks], [['box a.c', 'here a.c'], 1])
  })

  test('accuses nobody if the local compiles differ from each other', async () => {
    const { build, rest, checks, quarantined } = await bench({ spoil: (_run, count) => `object ${count}` })
    await build()
    await rest()
    assert.deepEqual([checks().length, quarantined()], [3, []])
  })

  for (const option of ['-flto', '--coverage', '-fverbose-asm', '-frecord-gcc-switches']) {
    test(`does not sample a gcc compile with ${option}`, async () => {
      const { build, rest, checks } = await bench({ spoil: wrongAt(PI) })
      await build({ args: [option] })
      await rest()
      assert.deepEqual(checks(), [])
    })
  }

  test('does not repeat a compile whose source has changed since', async () => {
    const { client, build, rest, checks } = await bench()
    await build()
    client.edit('a.c', 'edited')
    await rest()
    assert.deepEqual(checks(), [])
  })

  test('accuses nobody after an edit during the check, even one that was undone', async () => {
    const spoil = ({ at, source }: Run) => {
      if (at === HERE) client.edit(source, source)
      return at === HERE ? objectOf('edited') : undefined
    }
    const { client, build, rest, checks, quarantined } = await bench({ workers: [PI], spoil })
    await build()
    await rest()
    assert.deepEqual([checks(), quarantined()], [['here a.c'], []])
  })

  test('sends no sample of a project that has become local-only', async (t) => {
    const { client, build, rest, checks } = await bench()
    await build()
    t.mock.method(client.components.privacy, 'destinationsOf', () => 'local-only')
    await rest()
    assert.deepEqual(checks(), [])
  })

  test('quarantines a worker of another version or platform only if it contradicts itself', async () => {
    const steady = await bench({ unlike: [PI], spoil: wrongAt(PI) })
    await steady.build()
    await steady.rest()
    assert.deepEqual([steady.quarantined(), written(await steady.compile('a.c'))], [[], RIGHT])
    const { verification } = steady.client
    assert.deepEqual([verification.suspects(), verification.takeUnreported()], [[PI], [PI]])

    const erratic = await bench({ unlike: [PI], spoil: (_run, count) => (count === 0 ? 'wrong' : undefined) })
    await erratic.build()
    await erratic.rest()
    assert.deepEqual(erratic.quarantined(), [PI])
  })

  test('cancels a check when a build needs a peer, and takes it up again afterwards', async () => {
    const { world, client, build, rest, checks } = await bench()
    await build()
    assert.ok(await world.clock.runUntil(() => client.checking > 0, 20_000))
    void client.compile('b.c')
    await world.clock.run(1)
    assert.equal(client.checking, 0)
    await rest()
    assert.deepEqual([checks(), client.verification.totals.checks], [['box a.c', 'box a.c'], 1])
  })

  test('waits until remote compiles have paid for a check', async () => {
    const { compile, rest, checks } = await bench()
    for (let at = 0; at < 20; at++) await compile(`${at}.c`)
    await rest()
    assert.deepEqual(checks(), [])
  })

  test("checks a worker more often after another node's accusation, and does not quarantine it", async () => {
    const { world, other, client, compile, rest, checks, quarantined } = await bench()
    await other.provenance.distrusted.quarantine({ id: PI, name: PI }, 'it returned a wrong result')
    await world.clock.run(1_000)
    for (const source of ['long.c', 'a.c', 'b.c', 'c.c']) await compile(source)
    await rest()
    assert.deepEqual([checks().length, quarantined()], [3, []])
    assert.deepEqual(client.verification.takeUnreported(), [PI])
  })

  test('charges a local check its CPU time, however long it waited for a core', async () => {
    const { client, build, rest } = await bench({ workers: [PI], localWaitMs: 5_000 })
    await build()
    await rest()
    const { checks, cpuMs, remoteCpuMs } = client.verification.totals
    assert.equal(checks, 1)
    assert.ok(cpuMs >= 50 && cpuMs <= 0.02 * remoteCpuMs, `${cpuMs} ms of ${remoteCpuMs} ms`)
  })

  test('remembers a quarantine that no summary has named across a restart', async () => {
    const { client, start, build, rest } = await bench({ spoil: wrongAt(PI) })
    await build()
    await rest()
    await client.verification.stop()
    assert.deepEqual(start().verification.takeUnreported(), [PI])
  })

  test('can be turned off', async () => {
    const { build, rest, checks } = await bench({ sampling: false })
    await build()
    await rest()
    assert.deepEqual(checks(), [])
  })
})

suite('--verify', () => {
  const VERIFY = { env: ['HG_VERIFY=on'] }
  const LOCAL = ['exec /usr/bin/gcc -c a.c -o a.c.o']
  const NOTHING = { same: 0, incomparable: 0, different: 0, differences: [] }

  test("delivers a peer's result and a cache hit that equal a local compile", async () => {
    const { client, compile } = await bench()
    for (let time = 0; time < 2; time++) assert.deepEqual(written(await compile('a.c', VERIFY)), RIGHT)
    assert.deepEqual(
      client.runs.map(({ at }) => at),
      [PI, HERE, HERE],
    )
    assert.deepEqual(client.verification.verified.of('b'), { ...NOTHING, same: 2 })
  })

  test('gives the build the local object in place of a wrong one, and quarantines the worker', async () => {
    const { client, compile, quarantined } = await bench({ spoil: wrongAt(PI) })
    assert.deepEqual(written(await compile('a.c', VERIFY)), LOCAL)
    const differences = [{ output: `${PROJECT}/a.c.o`, from: 'pi' }]
    assert.deepEqual(client.verification.verified.of('b'), { ...NOTHING, different: 1, differences })
    assert.deepEqual([quarantined(), written(await compile('a.c'))], [[PI], RIGHT])
  })

  test('replaces a wrong cache hit and names its producer', async () => {
    const { client, compile, quarantined } = await bench({ spoil: wrongAt(PI) })
    await compile('a.c')
    assert.deepEqual(written(await compile('a.c', VERIFY)), LOCAL)
    assert.equal(client.verification.verified.of('b')?.differences[0]?.from, 'the cache, compiled by pi')
    assert.deepEqual([quarantined(), written(await compile('a.c'))], [[], RIGHT])
  })

  test('counts compiles that are not reproducible apart, and accuses nobody', async () => {
    const { client, compile, quarantined } = await bench({ spoil: (_run, count) => `object ${count}` })
    assert.deepEqual(written(await compile('a.c', VERIFY)), LOCAL)
    await compile('b.c', { ...VERIFY, args: ['-flto'] })
    assert.deepEqual([client.verification.verified.of('b'), quarantined()], [{ ...NOTHING, incomparable: 2 }, []])
  })
})
