import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { type Chain, drawChain, parseChain, shouldGetHelp } from './chain.ts'
import { type Container, containerMissing, openContainer } from './container.ts'
import { describeFailure, failsByItself, judge, type Verdict } from './judge.ts'

/** Few chains that have every kind of program between them; `npm run test:chains` tries others. */
const SEEDS = [0, 16, 17, 26, 28, 29, 43, 69, 92, 132, 271, 280]

/** Links between make and the compiler, and how many of the generator, the compile and the link end up as cached commands. */
const WITH_COMMANDS: Readonly<Record<string, number>> = {
  sudo: 1,
  gdb: 1,
  'asan-fork': 1,
  fakeroot: 1,
  'i386-spawn': 1,
  'go static-vfork': 3,
}

const PROGRAMS = `env-i sudo setpriv fakeroot bwrap chroot old-glibc musl proot strace gdb valgrind bear ccache mpicc
  spack shims static i386 go asan small-thread argv0`.split(/\s+/)

test('the sample has every kind of program, and chains that should get help', () => {
  const chains = SEEDS.map(drawChain)
  const missing = PROGRAMS.filter((program) => !chains.flat().some((name) => `-${name}-`.includes(`-${program}-`)))
  assert.deepEqual(missing, [], 'links.ts has changed, so choose other seeds')
  assert.ok(chains.some(shouldGetHelp))
})

describe('a build behind other programs ends under hgbuild as it does without:', { skip: containerMissing() }, () => {
  let container: Container
  before(async () => {
    container = await openContainer()
  })
  after(() => container?.close())

  async function assertSame(chain: Chain): Promise<Verdict> {
    const verdict = await judge(container, chain)
    assert.ok(!failsByItself(verdict.plain), `the plain build fails: ${verdict.plain.stderr}`)
    if (verdict.differences.length > 0) assert.fail(`it differs:\n${await describeFailure(container, chain, verdict)}`)
    return verdict
  }

  for (const seed of SEEDS) {
    const chain = drawChain(seed)
    test(`seed ${seed}, ${chain.join(' ')}`, async (context) => {
      const { help } = await assertSame(chain)
      context.diagnostic(`used the worker: ${help.remote}, the cache: ${help.cached}`)
    })
  }

  for (const [links, cached] of Object.entries(WITH_COMMANDS)) {
    const text = `hgbuild make ${links} +commands`
    test(text, async () => {
      const minute = new Date().getMinutes()
      const { commands } = await assertSame(parseChain(text) ?? assert.fail('a name is unknown'))
      // A Go program may have read the date unseen, so its result ends with the minute, and the next run renews it.
      const mayHaveExpired = links.includes('go') && new Date().getMinutes() !== minute
      const renewed = commands?.uncached.filter(({ reason }) => mayHaveExpired && reason === 'second-run') ?? []
      assert.equal(commands?.cached, cached - renewed.length, JSON.stringify(commands))
    })
  }
})
