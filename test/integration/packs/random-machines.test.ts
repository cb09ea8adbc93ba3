import assert from 'node:assert/strict'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { TIMESTAMP_GRANULE_MS } from '../../../src/base/files/settled.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { Machine, SharedProject } from './machines.ts'
import { drawProject } from './random-machines.ts'

// One machine builds random projects, and another one, which differs in one way, builds them from the first one's archive.
// `HG_SEEDS=1-500` picks other seeds.

const [FIRST = 1, LAST = 54] = process.env['HG_SEEDS']?.split('-').map(Number) ?? []
const BATCH = 27
const SNAPSHOT = `find . -printf '%p %y %m %n %l\\n' | sort; find . -type f ! -name '*.gch' -exec cksum {} + | sort -k3`

test('a pack never gives another result than the plain compiler', {
  skip: programsMissing('gcc', 'g++', 'clang'),
}, async (t) => {
  const project = new SharedProject(t)
  const [first, second] = await Promise.all([new Machine(t, project).start(), new Machine(t, project).start()])
  let fromParts = 0
  let withoutDifference = 0
  for (let start = FIRST; start <= LAST; start += BATCH) {
    const seeds = Array.from({ length: Math.min(BATCH, LAST + 1 - start) }, (_, at) => start + at)
    const drawn = seeds.map((seed) => ({ ...drawProject(seed), seed, path: join(project.root, `${seed}`) }))
    type Each = (typeof drawn)[number]
    const create = async ({ path, setUp }: Each, change = '') => {
      rmSync(path, { recursive: true, force: true })
      mkdirSync(path)
      await first.run('sh', '-ec', `cd ${path}\n${setUp}\n${change}`)
    }
    const compile = ({ path, prefix }: Each, launcher: string, compiles: readonly string[]) =>
      `cd ${path}; ${prefix} ${compiles.map((each) => `${launcher} ${each} 2>&1; echo $?`).join('; ')}`
    const inParallel = async <T>(work: (each: Each) => Promise<T>) => {
      const results: T[] = []
      for (let at = 0; at < drawn.length; at += 3)
        results.push(...(await Promise.all(drawn.slice(at, at + 3).map(work))))
      return results
    }

    await inParallel(async (each) => {
      await create(each)
      await first.shell(compile({ ...each, prefix: '' }, 'hgbuild', each.compiles))
    })
    await first.hg('cache', 'export', project.archive)
    await first.hg('cache', 'clear')
    await second.hg('cache', 'import', project.archive)

    const plain = await inParallel(async (each) => {
      await create(each, each.change)
      const { stdout } = await first.shell(`(${compile(each, '', each.compiles)}); cd ${each.path}; ${SNAPSHOT}`)
      await create(each, each.change)
      return stdout
    })
    await setTimeout(TIMESTAMP_GRANULE_MS) // Only directories that have settled get stamps.
    const begun = await inParallel((each) => second.shell(compile(each, 'hgbuild', each.compiles.slice(0, 1))))
    await flushNodes(second)
    for (const [at, each] of drawn.entries()) {
      const before = (await second.stats()).repeated
      const rest = await second.shell(
        `(${compile(each, 'hgbuild', each.compiles.slice(1))}); cd ${each.path}; ${SNAPSHOT}`,
      )
      assert.equal(begun[at]?.stdout + rest.stdout, plain[at], `seed ${each.seed}: ${each.difference}`)
      const repeated = (await second.stats()).repeated - before
      fromParts += repeated
      if (each.difference === 'nothing') withoutDifference += repeated
      rmSync(each.path, { recursive: true })
    }
  }
  const count = LAST + 1 - FIRST
  t.diagnostic(
    `${fromParts} of ${4 * count} compiles came from parts, ${withoutDifference} in projects without a difference`,
  )
  assert.ok(fromParts >= count, `only ${fromParts} compiles came from parts`)
})
