import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { privateTemporaryFolder, temporaryFolder } from '../../../src/base/files/temporary-folder.ts'

test('temporary files go in TMPDIR, unless it is not writable', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'temporary-'))
  t.after(() => rmSync(folder, { recursive: true }))
  assert.equal(temporaryFolder('/otherwise', folder), folder)
  const instead = temporaryFolder('/otherwise', join(folder, 'gone'))
  assert.ok(['/tmp', '/var/tmp', '/otherwise'].includes(instead), instead)
})

const skip = process.platform === 'win32' && 'each user has a temporary directory of their own'

test('no other user can enter the directory for files that compilers write, also after a cleanup', { skip }, (t) => {
  const state = mkdtempSync(join(tmpdir(), 'state-'))
  t.after(() => rmSync(state, { recursive: true }))
  for (const when of ['at first', 'after its removal']) {
    const folder = privateTemporaryFolder(state)
    assert.notEqual(folder, state)
    assert.equal(statSync(folder).mode & 0o777, 0o700, when)
    rmSync(folder, { recursive: true })
  }
})
