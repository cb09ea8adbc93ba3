import assert from 'node:assert/strict'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, suite, test } from 'node:test'
import { isCacheStatus } from '../../src/status/cache-listing.ts'
import { describeResult } from '../lab/command.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { compilesDuring, launchNode, meshComplete, startMesh, statsOf } from '../lab/mesh.ts'
import { flushNodes } from '../lab/nodes.ts'
import { labMissing } from '../lab/support.ts'

const SOURCES = 24
const LAUNCHERS = 20
/** Functions of a source that is still compiling when the others ask for it, and ends long before they give up. */
const SLOW_FUNCTIONS = 250
/** Keeps real deadlines out of these tests. Those in test/unit/cache/mesh cover late replicas, on a simulated clock. */
const PATIENT = ['--lookup-grace-ms', '10000']
/** A restarted node has joined, and one that was switched off has been forgotten. */
const REJOINED_MS = 60_000

suite('results of the mesh', { skip: labMissing() }, () => {
  let lab: Lab
  let project: string
  beforeEach(async () => {
    lab = createLab({ hosts: 3 })
    project = join(lab.shared, 'project')
    writeProject(project)
    await startMesh(lab.hosts, ...PATIENT)
  })
  afterEach(() => lab.destroy())

  test('the other machines get all objects of a build from the cache', async (t) => {
    const [first, ...others] = lab.hosts as [Host, ...Host[]]
    const objects = await built(first)
    await flushNodes(...lab.hosts.map(({ home }) => home))
    const counts = await Promise.all(lab.hosts.map(resultsOn))
    assert.ok(counts.reduce((sum, count) => sum + count) >= 2 * SOURCES, `each result has two replicas: ${counts}`)
    for (const host of others) {
      let theirs: readonly string[] = []
      const { compiles, cached, told } = await compilesDuring(host, async () => {
        theirs = await built(host)
      })
      assert.deepEqual([compiles, cached], [SOURCES, SOURCES], told)
      assert.deepEqual(theirs, objects)
      const { byCache } = await statsOf(host)
      t.diagnostic(`${host.name}: ${JSON.stringify(byCache)}`)
    }
  })

  test('a machine that has lost its cache finds every result at a peer, even if another peer is off', async () => {
    const [, , host] = lab.hosts as [Host, Host, Host]
    await built(lab.host(2))
    await flushNodes(...lab.hosts.map(({ home }) => home))
    lab.host(1).powerOff()
    assert.equal((await host.run(['hg', 'node', 'stop'])).exitCode, 0)
    rmSync(join(host.home, 'cache'), { recursive: true })
    launchNode(host, ...PATIENT)
    await meshComplete([lab.host(2), host], REJOINED_MS)
    assert.equal(await resultsOn(host), 0)
    const { compiles, cached, told } = await compilesDuring(host, async () => {
      await built(host)
    })
    assert.deepEqual([compiles, cached], [SOURCES, SOURCES], told)
  })

  /** Builds everything on a host, and returns the digests of what came of it. */
  async function built(host: Host): Promise<readonly string[]> {
    const clean = await host.run(['make', '-s', 'clean'], { cwd: project })
    assert.equal(clean.exitCode, 0, describeResult(clean))
    const result = await host.run(['hgbuild', 'make', '-s', '-j4'], { cwd: project })
    assert.equal(result.exitCode, 0, describeResult(result))
    return (await host.run(['sh', '-c', 'sha256sum *.o'], { cwd: project })).stdout.split('\n')
  }
})

suite('one compile asked for by all at once', { skip: labMissing() }, () => {
  test(`by ${LAUNCHERS} launchers on each of three machines: it runs once`, async () => {
    const lab = createLab({ hosts: 3 })
    try {
      const folder = join(lab.shared, 'same')
      mkdirSync(folder)
      writeFileSync(join(folder, 'slow.c'), slowSource())
      await startMesh(lab.hosts, ...PATIENT)
      const command = `for i in $(seq ${LAUNCHERS}); do gcc -O2 -c slow.c -o slow.o & done; wait`
      const counted = await Promise.all(
        lab.hosts.map((host) =>
          compilesDuring(host, async () => {
            const result = await host.run(['hgbuild', 'sh', '-c', command], { cwd: folder })
            assert.equal(result.exitCode, 0, describeResult(result))
          }),
        ),
      )
      const told = counted.map((each) => each.told).join('\n')
      const sum = (pick: (each: (typeof counted)[number]) => number) =>
        counted.reduce((all, each) => all + pick(each), 0)
      assert.equal(
        sum(({ compiles }) => compiles),
        3 * LAUNCHERS,
        told,
      )
      assert.equal(
        sum(({ compiles, cached }) => compiles - cached),
        1,
        told,
      )
    } finally {
      lab.destroy()
    }
  })
})

function writeProject(folder: string): void {
  mkdirSync(folder)
  const names = Array.from({ length: SOURCES }, (_, at) => `part${at}`)
  writeFileSync(join(folder, 'common.h'), '#include <stdio.h>\n#include <string.h>\nstruct shared { int a, b; };\n')
  for (const [at, name] of names.entries()) {
    writeFileSync(
      join(folder, `${name}.c`),
      `#include "common.h"\nint ${name}(struct shared *s) { printf("%d", s->a + ${at}); return s->b; }\n`,
    )
  }
  const objects = names.map((name) => `${name}.o`).join(' ')
  const rule = '%.o: %.c\n\tcc -O2 -g -Wall -c $< -o $@\n'
  writeFileSync(join(folder, 'Makefile'), `all: ${objects}\n${rule}clean:\n\trm -f *.o\n`)
}

function slowSource(): string {
  return Array.from(
    { length: SLOW_FUNCTIONS },
    (_, at) =>
      `int f${at}(int n) { int s = ${at}; for (int i = 0; i < n; i++) s = s * 31 + i % ${at + 2}; return s; }\n`,
  ).join('')
}

async function resultsOn(host: Host): Promise<number> {
  const result = await host.run(['hg', 'cache', 'stats', '--json'])
  const status: unknown = JSON.parse(result.stdout)
  assert.ok(isCacheStatus(status), describeResult(result))
  return status.results
}
