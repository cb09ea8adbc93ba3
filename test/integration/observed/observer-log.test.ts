import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { mustRun } from '../../lab/command.ts'

const OBSERVE = join(import.meta.dirname, '../../../dist/observe')
const skip = process.platform !== 'linux' && 'only Linux has the observer'

test('only its user can read the log of the paths that a compiler has used', { skip }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-log-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const log = join(folder, 'log')
  await mustRun(['sh', '-c', 'umask 0; exec "$@"', 'sh', OBSERVE, log, '', '/bin/cat', import.meta.filename])
  assert.ok(readFileSync(log, 'utf8').includes(import.meta.filename))
  assert.equal(statSync(log).mode & 0o777, 0o600)
})
