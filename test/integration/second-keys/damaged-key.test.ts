import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { runCommand } from '../../lab/command.ts'
import { programsMissing } from '../../lab/support.ts'
import { damagedPrograms } from '../damaged-programs.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { EditedProject } from './edited-compile.ts'

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-damaged-key-')))
after(() => rmSync(folder, { recursive: true, force: true }))

const COMMAND = ['gcc', '-c', 'a.c']

test('--verify reports a wrong hit by a second key, and withdraws it', { skip: programsMissing('gcc') }, async (t) => {
  // This node takes every file for one long comment.
  const bin = damagedPrograms(folder, /(?<=function blankedDigest\(bytes\)\s*\{)/, "return '0'.repeat(64);")
  const node = await startLoopbackNode(folder, 'damaged', { bin })
  t.after(() => stopLoopbackNodes([node]))
  const project = new EditedProject(folder, node, bin)
  const compile = (value: number) => {
    project.write({ 'a.c': `int n = ${value};\n` })
    return project.compile(COMMAND)
  }
  const first = await compile(1)
  assert.deepEqual((await compile(2)).ended, first.ended, 'the damage gives a wrong object')

  project.write({ 'a.c': 'int n = 3;\n' })
  const { cwd } = project
  const verified = await runCommand([join(bin, 'hgbuild'), '--verify', ...COMMAND], { cwd, env: node.env })
  assert.match(verified.stderr, /a\.o from the cache.* differed from a local compile/)
  const kept = hash('sha256', readFileSync(join(cwd, 'a.o')))
  const right = await project.plain(COMMAND)
  assert.deepEqual({ 'a.o': kept }, right.outputs)
  assert.deepEqual((await compile(3)).ended, right)
})
