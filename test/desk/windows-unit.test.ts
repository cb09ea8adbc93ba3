import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join, win32 } from 'node:path'
import { test } from 'node:test'
import { undo } from '../integration/undo.ts'
import { WindowsMachine, windowsMissing } from '../integration/windows/wine.ts'

/** Windows itself runs these too. */
const IMPOSSIBLE_UNDER_WINE = [
  // Wine 8 has no junctions.
  'the scripts for cmd.exe are ASCII',
  // Node's `fetch` cannot connect there.
  'ask for a restart if they cannot be loaded',
  'is given back by a client that goes in the middle of an entry',
  'move to another port when theirs is taken',
]

test('`npm run test:unit` passes on Windows', { skip: windowsMissing() }, async (t) => {
  const windows = await WindowsMachine.make()
  undo(t, () => windows.remove())
  const runner = win32.join('Z:', import.meta.dirname, '../runner/test-unit.ts')
  const skips = IMPOSSIBLE_UNDER_WINE.map((name) => `"--test-skip-pattern=^${name}"`).join(' ')
  // Wine would escape the quotes of a command line.
  const line = `@P:\\node_modules\\node\\bin\\node.exe "${runner}" --test-reporter=spec ${skips}`
  writeFileSync(join(windows.work, 'unit.bat'), `${line}\r\n`)
  const { exitCode, stdout, stderr } = await windows.run('unit.bat')
  const summary = stdout.slice(Math.max(stdout.indexOf('ℹ tests '), 0))
  assert.equal(exitCode, 0, `${stderr}${summary}`)
  assert.match(summary, /^ℹ pass \d{4,}\nℹ fail 0$/m)
})
