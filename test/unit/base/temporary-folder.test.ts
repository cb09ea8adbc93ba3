import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../../src/base/files/temporary-folder.ts'

test('temporary files go in TMPDIR, unless it is not writable', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'temporary-'))
  t.after(() => rmSync(folder, { recursive: true }))
  assert.equal(temporaryFolder('/otherwise', folder), folder)
  const instead = temporaryFolder('/otherwise', join(folder, 'gone'))
  assert.ok(['/tmp', '/var/tmp', '/otherwise'].includes(instead), instead)
})
