import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { sha256 } from '../../../src/base/data/digest.ts'
import { describeResult, mustRun } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { nextFileTime } from '../../lab/file-time.ts'
import { SimRandom } from '../../sim/random.ts'
import { seeds } from '../../unit/tools/seeds.ts'
import { AheadMesh } from './ahead-mesh.ts'
import { editedLua } from './edited-lua.ts'
import { type Edited, EditedProject } from './edited-project.ts'

/** A seed's edits; `HG_EDITS=100` takes some minutes. */
const EDITS = Number(process.env['HG_EDITS'] ?? 8)
const PAUSE_MAX_MS = 1_500
const HG = join(import.meta.dirname, '../../../bin/hg')

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-ahead-')))
let mesh: AheadMesh
before(async () => {
  mesh = await AheadMesh.start()
})
after(async () => {
  await mesh?.stop()
  rmSync(scratch, { recursive: true, force: true, maxRetries: 3 })
})

async function built(project: Edited): Promise<string> {
  const result = await mesh.make(project)
  assert.equal(result.exitCode, 0, describeResult(result))
  return result.stderr
}

test('what a saved header changes is ready before the next build begins', async () => {
  const project = new EditedProject(join(scratch, 'ready'))
  await built(project)
  await mesh.watching()
  project.write('include/all.h', '#include "some.h"\nstatic inline int all(int x) { return x + 2; }\n')
  await mesh.compiled(5)
  assert.match(await built(project), /5 compiles: 5 cached \(5 compiled on save\)/)
  assert.equal((await mesh.ahead())['used'], 5)

  const options = { cwd: project.path, env: mesh.env }
  const { header } = JSON.parse(await mustRun([HG, 'headers', 'include/all.h', '--json'], options))
  assert.deepEqual([header.changes, header.compiles], [1, 5], '`hg headers` counts those compiles')
})

test('whoever watches is told of errors where they are, as the compiler tells them', async () => {
  const project = new EditedProject(join(scratch, 'watched'))
  await built(project)
  await mesh.watching()
  const log = join(scratch, 'watch.log')
  const watching = mesh.watch(project.path, log)
  const said = () => readFileSync(log, 'utf8')
  try {
    await eventually('somebody watches', 20_000, () => said().includes('waiting for changes'))
    project.write('s1.c', 'int s1(int x)\n{\n  return y;\n}\n')
    await eventually('the error is told', 20_000, () => /^s1\.c:3:10: error: .*y.* undeclared/m.test(said()))
    await eventually('the end is told', 20_000, () => said().includes('1 file compiled: 1 error, '))
  } finally {
    watching.kill('SIGTERM')
    await watching.ended
  }
})

/** The real project takes longer than the tests of a day should. */
const PROJECTS: Readonly<Record<string, (path: string) => Promise<Edited>>> = {
  'a small project': async (path) => new EditedProject(path),
  ...(process.env['HG_EDITS'] !== undefined && { lua: editedLua }),
}

for (const [name, open] of Object.entries(PROJECTS)) {
  for (const seed of seeds('1')) {
    test(`whatever was edited, objects are those of the plain compiler: ${name}, seed ${seed}`, async () => {
      const random = new SimRandom(seed)
      const project = await open(join(scratch, `${name.replaceAll(' ', '-')}-${seed}`))
      await built(project)
      for (let step = 1; step <= EDITS; step += 1) {
        await nextFileTime()
        const edits: string[] = []
        do {
          edits.push(project.edit(random, step))
          await setTimeout(random.float() * PAUSE_MAX_MS)
        } while (random.float() < 0.3)
        await built(project)
        const story = `seed ${seed}, step ${step}: ${edits.join(', ')}`
        assert.deepEqual(digestsOf(project), await plainDigestsOf(project), story)
      }
    })
  }
}

function digestsOf({ path, objects }: Edited): readonly string[] {
  return objects.map((name) => `${name} ${sha256(readFileSync(join(path, name)))}`)
}

/** As the same commands of make give them without us. */
async function plainDigestsOf(project: Edited): Promise<readonly string[]> {
  const env = { PATH: mesh.env['PATH'] ?? '', LC_ALL: 'C.UTF-8' }
  const { path, build, objects } = project
  await mustRun(['make', '-B', '-j2', ...(build.length > 0 ? build : objects)], { cwd: path, env })
  return digestsOf(project)
}
