import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { seededBytes } from '../../unit/launcher/seeded-bytes.ts'
import { seeds } from '../../unit/tools/seeds.ts'
import { damagedPrograms } from '../damaged-programs.ts'
import { type LoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { Project, startNodes } from './project.ts'

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-damaged-scanner-')))
after(() => rmSync(folder, { recursive: true, force: true }))

const HEADERS = 4
const COMMANDS = ['', '-MD', '-MMD', '-w'].flatMap((options) =>
  ['gcc', 'clang'].map((compiler) => `${compiler} -Iinclude -isystem system ${options} -c a.c -o a.o`),
)

/** Each header is included by the source or by an earlier header, and one of them is lost. */
function drawProject(next: () => number) {
  const lost = next() % HEADERS
  const names = Array.from({ length: HEADERS }, (_, at) => `${at === lost ? 'lost' : 'seen'}${at}.h`)
  const paths = ['a.c', ...names.map((name) => `${next() % 2 ? 'include' : 'system'}/${name}`)]
  const texts = paths.map((_, at) => `int v${at} = 1;\n`)
  names.forEach((name, at) => {
    texts[next() % (at + 1)] += `#include <${name}>\n`
  })
  const files = Object.fromEntries(paths.map((path, at) => [path, texts[at] ?? '']))
  const path = paths[lost + 1] ?? ''
  return { files, edit: (value: number) => ({ [path]: (files[path] ?? '').replace('= 1', `= ${value}`) }) }
}

let bin: string
before(() => {
  // The answer of `ClosureWalk.done` leaves out every header with `lost` in its name.
  const answer = /(?<=files:\s*this\.#found)(?=,\s*missing:)/
  bin = damagedPrograms(folder, answer, ".filter((file) => !file.name.includes('lost'))")
})

for (const way of ['alone', 'trees', 'text'] as const) {
  suite(`${way}: a scanner that drops a header`, () => {
    let nodes: readonly LoopbackNode[] = []
    before(async () => {
      nodes = await startNodes(folder, way, bin)
    })
    after(() => stopLoopbackNodes(nodes))

    for (const seed of seeds('1')) {
      const next = seededBytes(seed + way.length)
      for (const command of COMMANDS) {
        const { files, edit } = drawProject(next)
        test(`seed ${seed}: serves no stale object for ${command}`, async () => {
          const project = new Project(folder, nodes, bin)
          project.write(files)
          assert.equal((await project.compare(command)).noTree, undefined, 'the scanner believes its answer')
          project.write(edit(2))
          const second = await project.compare(command)
          assert.deepEqual([second.cache, second.noTree?.reason], [null, 'scanner-mismatch'])
          assert.equal((await project.compare(command)).cache, 'local', 'the hole costs only one hit')
        })
      }
    }

    if (way !== 'text')
      test('serves no stale report of clang-tidy', async () => {
        const project = new Project(folder, nodes, bin)
        project.write({ 'a.c': '#include "lost.h"\nint f(int n) { return n / N; }\n' })
        for (const divisor of [1, 0]) {
          project.write({ 'lost.h': `#define N ${divisor}\n` })
          await project.compare('clang-tidy --checks=clang-analyzer-core.DivideZero a.c --')
        }
      })

    if (way === 'alone')
      test('serves no stale configure test, whether it passes or fails', async () => {
        const project = new Project(folder, nodes, bin)
        project.write({ 'conftest.c': '#include "lost.h"\nint main(void) { return N; }\n' })
        for (const header of ['#define N absent', '#define N 1', '#define N 2']) {
          project.write({ 'lost.h': `${header}\n` })
          const { cache, reason } = await project.compare('gcc -o a.o conftest.c')
          assert.deepEqual([cache, reason], [null, 'configure-test'])
        }
      })
  })
}
