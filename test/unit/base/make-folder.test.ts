import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { makeFolder } from '../../../src/base/files/make-folder.ts'

const scratch = mkdtempSync(join(tmpdir(), 'hg-make-folder-'))
after(() => rmSync(scratch, { recursive: true }))

test('a folder is made with all above it that are missing, and may be there', () => {
  const folder = join(scratch, 'a', 'b', 'c')
  assert.equal(makeFolder(folder, 0o700), join(scratch, 'a'))
  assert.deepEqual(
    [folder, join(scratch, 'a')].map((path) => statSync(path).mode & 0o777),
    [0o700, 0o700],
  )
  assert.equal(makeFolder(folder), undefined)
  assert.equal(makeFolder(join(folder, 'd')), join(folder, 'd'))
})

test('a file in the way is an error', () => {
  writeFileSync(join(scratch, 'file'), '')
  assert.throws(() => makeFolder(join(scratch, 'file')), { code: 'EEXIST' })
  assert.throws(() => makeFolder(join(scratch, 'file', 'a')), { code: 'EEXIST' })
})

test('where the system makes none although the folder above is there, it does not try for ever', {
  skip: existsSync('/proc/self') ? false : 'this system has no /proc',
}, () => {
  assert.throws(() => makeFolder('/proc/none/a/b'), { code: 'ENOENT' })
})
