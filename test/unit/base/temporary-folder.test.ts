import assert from 'node:assert/strict'
import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs'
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
  const privateTemporary = privateTemporaryFolder(state)
  for (const when of ['at first', 'after its removal']) {
    const folder = privateTemporary()
    assert.ok(!folder.startsWith(state), folder)
    assert.equal(statSync(folder).mode & 0o777, 0o700, when)
    rmSync(folder, { recursive: true })
  }
})

test('if others can write to the usual directory, a closed one in the state directory takes its place', {
  skip,
}, (t) => {
  const state = mkdtempSync(join(tmpdir(), 'state-'))
  t.after(() => rmSync(state, { recursive: true }))
  const taken = join(state, 'taken')
  mkdirSync(taken)
  for (const open of [state, taken]) chmodSync(open, 0o777)
  const folder = privateTemporaryFolder(state, join(taken, 'node'))()
  assert.equal(folder, join(state, 'temporary'))
  assert.equal(statSync(folder).mode & 0o777, 0o700)
})
