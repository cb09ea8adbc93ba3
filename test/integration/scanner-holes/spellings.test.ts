import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, utimesSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { seededBytes } from '../../unit/launcher/seeded-bytes.ts'
import { seeds } from '../../unit/tools/seeds.ts'
import { type LoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { Project, startNodes } from './project.ts'
import { Spellings } from './spellings.ts'

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-spellings-')))
after(() => rmSync(folder, { recursive: true, force: true }))

/** Most spellings are accepted, so this many are enough to find one. */
const DRAWS_MAX = 40

interface Trial {
  readonly project: Project
  /** Writes a source that the compiler accepts, and resolves to its command. */
  draw(body: (spell: Spellings) => string): Promise<string>
  /** Another checkout with the same files. */
  copy(): Project
}

const TRIALS: Readonly<Record<string, (trial: Trial) => Promise<void>>> = {
  async 'an included header changes'({ project, draw }) {
    project.write({ 'late/n.h': 'int n = 1;\n' })
    const command = await draw((spell) =>
      spell.directive(spell.pick(['include', 'include_next', 'import']), spell.header('n')),
    )
    await project.compare(command)
    project.write({ 'late/n.h': 'int n = 2;\n' })
    await project.compare(command)
    project.write({ 'early/n.h': 'int n = 3;\n' })
    await project.compare(command)
  },

  async 'a header that was tested for appears'({ project, draw }) {
    const command = await draw((spell) => `${spell.directive('if', spell.probe('n'))}int n;\n#endif\n`)
    await project.compare(command)
    project.write({ 'late/n.h': '' })
    await project.compare(command)
  },

  async 'the time goes on'({ project, draw }) {
    const command = await draw((spell) => `const char *t = ${spell.builtin('__TIME__')};\n`)
    const first = await project.onMesh(command)
    await setTimeout(1_000)
    const second = await project.onMesh(command)
    assert.deepEqual([first.ended.exitCode, second.job?.cache], [0, null])
    assert.notDeepEqual(second.ended.outputs, first.ended.outputs)
    assert.equal(first.ended.stderr, (await project.plain(command)).stderr)
  },

  async 'the source gets another time'({ project, draw }) {
    const command = await draw((spell) => `const char *t = ${spell.builtin('__TIMESTAMP__')};\n`)
    for (const seconds of [1e9, 1.1e9]) {
      utimesSync(join(project.cwd, 'a.c'), seconds, seconds)
      await project.compare(command)
    }
  },

  async 'the source moves to a longer path'({ project, draw, copy }) {
    const command = await draw((spell) => `int size = sizeof ${spell.builtin('__FILE__')};\n`)
    await project.compare(command)
    await copy().compare(command)
  },
}

for (const way of ['alone', 'trees', 'text'] as const) {
  suite(`${way}: a compile ends as it does plainly`, { concurrency: 2 }, () => {
    let nodes: readonly LoopbackNode[] = []
    before(async () => {
      nodes = await startNodes(folder, way)
    })
    after(() => stopLoopbackNodes(nodes))

    for (const seed of seeds(way === 'alone' ? '1-3' : '4'))
      for (const compiler of ['gcc', 'clang'])
        for (const [what, run] of Object.entries(TRIALS))
          test(`seed ${seed}, ${compiler}: after ${what}`, async (t) => {
            const next = seededBytes(1_000 * seed + 10 * what.length + compiler.length)
            const project = new Project(folder, nodes)
            const files = { 'early/other.h': '', 'late/other.h': '', 'a.c': '' }
            await run({
              project,
              async draw(body) {
                for (let draws = 0; draws < DRAWS_MAX; draws += 1) {
                  const spell = new Spellings(next, compiler)
                  const text = body(spell)
                  files['a.c'] = spell.definitions + text
                  project.write(files)
                  const options = spell.pick(['', '-MD', '-MMD', '-w'])
                  const command = `${compiler} -trigraphs ${options} -Iearly -Ilate -c "$PWD/a.c" -o a.o`
                  if ((await project.plain(command)).exitCode !== 0) continue
                  t.diagnostic(`${command}: ${JSON.stringify(files['a.c'])}`)
                  return command
                }
                assert.fail('the compiler accepts no spelling')
              },
              copy() {
                const other = new Project(mkdtempSync(join(folder, 'longer-')), nodes)
                other.write(files)
                return other
              },
            })
          })
  })
}
