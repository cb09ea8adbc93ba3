import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { mustRun } from '../../lab/command.ts'
import { assertCachedCommands, BUSY_LOOP, runsAreApart } from '../../lab/other-commands.ts'
import { programsMissing } from '../../lab/support.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { undo } from '../undo.ts'
import { plantedIn } from './planted-text.ts'

const skip = (process.platform !== 'linux' && 'needs Linux') || programsMissing('make', 'flock')

/** Each writes a file without being cached. Two slow commands then pass its text on. */
const STEPS = {
  quick: 'cat $$(cat where)/quick > $@',
  key: 'cat key > $@',
  unobserved: 'flock Makefile cat $$(cat where)/unobserved > $@',
  shell: ': $(shell cat $$(cat where)/shell > $@)',
  open: 'cat public > $@',
}

test('what a step has written stays here, unless it was seen to read nothing private', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-planted-')))
  undo(t, () => rmSync(root, { recursive: true, force: true, maxRetries: 3 }))
  const cwd = join(root, 'project')
  mkdirSync(join(cwd, 'secret'), { recursive: true })
  for (const name of [MARKER_NAME, 'quick', 'unobserved', 'shell'])
    writeFileSync(join(cwd, 'secret', name), `SECRET_${name}_`)
  writeFileSync(join(cwd, 'where'), 'secret') // A build whose makefile names the directory is private as a whole.
  writeFileSync(join(cwd, 'key'), 'SECRET_key_', { mode: 0o600 })
  writeFileSync(join(cwd, 'public'), 'OPEN_public_')
  const names = Object.keys(STEPS)
  const slow = `${BUSY_LOOP.replaceAll('$', () => '$$')}; cat $< > $@`
  const steps = Object.entries(STEPS).map(([name, recipe]) => `${name}.1: ; ${recipe}\n`)
  writeFileSync(join(cwd, 'Makefile'), `${steps.join('')}%.2: %.1; ${slow}\n%.3: %.2; ${slow}\n.SECONDARY:\n`)
  const start = () => startLoopbackNode(root, 'client', { meshKey: '5a'.repeat(32) })
  let node = await start()
  undo(t, () => stopLoopbackNodes([node]))
  const run = (script: string) => {
    const PATH = `${join(import.meta.dirname, '../../../bin')}:${process.env['PATH']}`
    return mustRun(['sh', '-ec', script], { cwd, env: { ...node.env, PATH } })
  }
  const make = (step: number) =>
    `hgbuild -q --cache-commands make -s ${names.map((name) => `${name}.${step}`).join(' ')}`

  await run(`${make(1)}; rm *.1; ${make(1)}`)
  await stopLoopbackNodes([node]) // The next node has to know when those steps ran.
  node = await start()
  for (const hits of [0, 0, 2 * names.length]) {
    await run(`rm -f *.[23]; ${make(3)}`)
    await assertCachedCommands(node, hits)
    if (hits === 0) await runsAreApart()
  }
  await run('hg cache export ../exported')
  assert.deepEqual([...new Set(plantedIn(readFileSync(join(root, 'exported'))))], ['OPEN_public_'])
})
