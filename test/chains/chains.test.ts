import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { drawChain, shouldGetHelp } from './chain.ts'
import { type Container, containerMissing, openContainer } from './container.ts'
import { describeFailure, failsByItself, judge } from './judge.ts'

/** Few chains that have every kind of program between them; `npm run test:chains` tries others. */
const SEEDS = [0, 16, 17, 26, 28, 29, 43, 69, 92, 132, 271, 280]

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

  for (const seed of SEEDS) {
    const chain = drawChain(seed)
    test(`seed ${seed}, ${chain.join(' ')}`, async (context) => {
      const verdict = await judge(container, chain)
      assert.ok(!failsByItself(verdict.plain), `the plain build fails: ${verdict.plain.stderr}`)
      context.diagnostic(`used the worker: ${verdict.help.remote}, the cache: ${verdict.help.cached}`)
      if (verdict.differences.length > 0)
        assert.fail(`it differs:\n${await describeFailure(container, chain, verdict)}`)
    })
  }
})
