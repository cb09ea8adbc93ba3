import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { Running } from '../lab/command.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { compilesDuring, startMesh, statsOf } from '../lab/mesh.ts'
import { labMissing } from '../lab/support.ts'
import { debianSourceMissing } from './builds/debian-source.ts'
import { PROJECTS } from './builds/projects.ts'
import { type Workbench, workbench } from './builds/workbench.ts'

/** The three machines are equal, so each should get about a third of the compiles. */
const WORKER_SHARE_MIN = 1 / 6

suite(`hgbuild make of ${PROJECTS.main.name}`, { skip: labMissing() || debianSourceMissing() }, () => {
  let lab: Lab
  let bench: Workbench
  let nodes: readonly Running[]
  before(async () => {
    lab = createLab({ hosts: 3 })
    bench = await workbench(lab.host(1), PROJECTS.main)
    nodes = await startMesh(lab.hosts)
  })
  after(() => lab.destroy())

  test('both workers get a share, every object is the same, and the program works', async (t) => {
    const counted = await compilesDuring(lab.host(1), async () => {
      const result = await (await bench.start(['hgbuild'])).ended
      const { compared, identical } = await bench.verify(result)
      t.diagnostic(`${identical} of ${compared} objects equal to the byte, the rest after strip -d`)
      t.diagnostic(`${seconds(result.ms)} s, plain make ${seconds(bench.reference.ms)} s`)
      t.diagnostic(/^hybridgrid: .*$/m.exec(result.stderr)?.[0] ?? 'the build told no summary')
    })
    // The cache began empty, so a hit is the result of a guess that a peer compiled.
    assert.ok(counted.remote > counted.cached, counted.told)
    const { byPeer, byReason } = await statsOf(lab.host(1))
    for (const name of ['h2', 'h3']) assert.ok((byPeer[name] ?? 0) >= counted.compiles * WORKER_SHARE_MIN, counted.told)
    // The client keeps a compile only because that is quickest.
    assert.equal(counted.remote + counted.cached + (byReason['peers-busy'] ?? 0), counted.compiles, counted.told)
  })

  test('a worker killed in the middle, then the own node: the build ends as if nothing had happened', async () => {
    const build = await bench.start(['hgbuild', '--no-cache'])
    await bench.reached(build, 0.25)
    lab.host(2).powerOff()
    await bench.reached(build, 0.6)
    nodes[0]?.kill('SIGKILL')
    await bench.verify(await build.ended)
  })
})

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1)
}
