import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { CommandOptions, CommandResult } from '../lab/command.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { compilesDuring, startMesh, statsOf } from '../lab/mesh.ts'
import { labMissing } from '../lab/support.ts'
import { debianSourceMissing } from './builds/debian-source.ts'
import { PROJECTS } from './builds/projects.ts'
import { type Workbench, workbench } from './builds/workbench.ts'

/** People at a terminal have a locale of their country; programs that read from a pipe often have none. */
const READERS: readonly (readonly [string, CommandOptions])[] = [
  ['a terminal', {}],
  ['a pipe in the locale C', { env: { LC_ALL: 'C' }, stderr: 'pipe' }],
]

suite('a build full of warnings', { skip: labMissing() || debianSourceMissing() }, () => {
  let lab: Lab
  let bench: Workbench
  before(async () => {
    lab = createLab({ hosts: 3 })
    bench = await workbench(lab.host(1), PROJECTS.warned)
    await startMesh(lab.hosts)
  })
  after(() => lab.destroy())

  for (const [reader, options] of READERS) {
    test(`read by ${reader}: prints the same diagnostics as a plain build, and compiles no file twice`, async () => {
      const plain = reader === 'a terminal' ? bench.reference : await (await bench.start([], options)).ended
      const build = () =>
        compilesDuring(lab.host(1), async () => {
          const result = await (await bench.start(['hgbuild'], options)).ended
          await bench.verify(result)
          assert.deepEqual(wordsOf(result), wordsOf(plain))
        })
      const first = await build()
      assert.ok(first.remote > 0, first.told)
      const second = await build()
      assert.equal(second.cached, second.compiles, second.told)
      const { byReason } = await statsOf(lab.host(1))
      assert.equal(byReason['remote-printed'] ?? 0, 0, second.told)
    })
  }
})

/** What was said but for our own summary; compilers that run side by side say it in any order. */
function wordsOf({ stderr }: CommandResult): readonly string[] {
  const lines = stderr.split('\n').filter((line) => !line.startsWith('hybridgrid: '))
  assert.ok(lines.length > 100, 'there are warnings')
  return lines.sort()
}
