import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { decode, encode } from 'cborg'
import { silentLog } from '../../../src/base/log.ts'
import { newerStateFiles, stateFile } from '../../../src/base/state/state-files.ts'

const NAME = 'peer-names.cbor'
const NAMES = [{ id: 'a', name: 'pi' }]

function stateDirectory(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-state-files-'))
  t.after(() => rmSync(folder, { recursive: true }))
  return { folder, path: join(folder, NAME), file: stateFile(silentLog, folder, NAME) }
}

test('a file from 0.3.0 opens, and is written with its format', async (t) => {
  const { path, file } = stateDirectory(t)
  assert.equal(file.read(), undefined)
  writeFileSync(path, encode(NAMES))
  assert.deepEqual(decode(file.read() ?? new Uint8Array()), NAMES)
  await file.write(encode(NAMES))
  assert.deepEqual(decode(readFileSync(path)), [{ id: 'a', name: 'pi', format: 1 }])
  assert.deepEqual(decode(file.read() ?? new Uint8Array()), NAMES)
  await file.write(encode({ epoch: 3 }))
  assert.deepEqual(decode(readFileSync(path)), { epoch: 3, format: 1 })
})

test('a file in a newer format is named, and neither used nor replaced', async (t) => {
  const { folder, path, file } = stateDirectory(t)
  for (const newer of [{ format: 2, names: NAMES }, [{ ...NAMES[0], format: 2 }]]) {
    writeFileSync(path, encode(newer))
    assert.equal(file.read()?.length, 0)
    await assert.rejects(file.write(encode(NAMES)), /peer-names\.cbor has format 2/)
    assert.deepEqual(decode(readFileSync(path)), newer)
    assert.match(newerStateFiles(folder).join(), /peer-names\.cbor has format 2/)
  }
})

test('an unreadable file does not pass for a missing one, and a failed write leaves nothing behind', async (t) => {
  const { folder, path, file } = stateDirectory(t)
  mkdirSync(path)
  assert.equal(file.read()?.length, 0)
  await assert.rejects(file.write(encode(NAMES)))
  assert.deepEqual(readdirSync(folder), [NAME])
})
