import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bytesOf } from '../../../../../src/base/data/content.ts'
import { isDamaged } from '../../../../../src/toolchain/formats/outputs.ts'
import { randomNamesOf } from '../../../../../src/tools/cc/calls/random-names.ts'
import { formWithoutRandomNames } from '../../../../../src/tools/cc/keys/test-results.ts'

const namesIn = (folder: string) => randomNamesOf({ cwd: '/', args: [`/b/meson-private/${folder}/testfile.c`] })
const [FIRST, SECOND] = [namesIn('tmpaaaaaaaa'), namesIn('tmpbbbbbbbb')]
const printing = (text: string) => ({
  outputs: new Map([['-', Buffer.from(text)]]),
  stdout: Buffer.from(''),
  stderr: Buffer.from(''),
})

test('a stored text gets the names of the call that finds it', () => {
  const stored = formWithoutRandomNames(FIRST, []).toStored(printing('# 1 "tmpaaaaaaaa/testfile.c"\n'))
  assert.deepEqual(
    stored && formWithoutRandomNames(SECOND, []).fromStored(stored),
    printing('# 1 "tmpbbbbbbbb/testfile.c"\n'),
  )
})

test('an empty text is not stored as a damaged output', () => {
  const stored = formWithoutRandomNames(FIRST, []).toStored(printing(''))
  assert.equal(isDamaged(bytesOf(stored?.outputs.get('-')) ?? Buffer.from('')), false)
  assert.deepEqual(stored && formWithoutRandomNames(SECOND, []).fromStored(stored), printing(''))
})

test('a text that looks like a placeholder is not stored', () => {
  assert.equal(formWithoutRandomNames(FIRST, []).toStored(printing(`${FIRST[0]?.[1]}\n`)), undefined)
})
