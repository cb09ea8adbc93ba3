import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { watchOutputs } from '../../../src/execution/serving/pending-outputs.ts'
import { MemoryFiles } from '../base/memory-files.ts'

const CWD = '/build'
const OUTPUTS = ['a.o', 'a.d', 'a.dwo']

/** What counts as written by a call that does `run`, over files that `before` left long ago, or just now. */
function writtenBy(
  run: (files: MemoryFiles) => void,
  { before = {}, age = 60_000 }: { readonly before?: Readonly<Record<string, string>>; readonly age?: number } = {},
): Readonly<Record<string, string>> | undefined {
  const files = new MemoryFiles()
  files.folder(CWD)
  for (const [name, content] of Object.entries(before)) files.write(`${CWD}/${name}`, content)
  files.now += age
  const written = watchOutputs(files, CWD, OUTPUTS, files.now)
  files.now += 20
  run(files)
  files.now += 20
  const found = written()
  return found && Object.fromEntries([...found].map(([name, bytes]) => [name, Buffer.from(bytes).toString()]))
}

const writesObject = (files: MemoryFiles) => files.write(`${CWD}/a.o`, 'NEW')

describe('of what lies where a call writes, there is taken', () => {
  test('all that was not there before', () => {
    const run = (files: MemoryFiles) => {
      for (const name of OUTPUTS) files.write(`${CWD}/${name}`, name)
    }
    assert.deepEqual(writtenBy(run), { 'a.o': 'a.o', 'a.d': 'a.d', 'a.dwo': 'a.dwo' })
  })

  test('what was written anew, with the same content too', () => {
    const before = { 'a.o': 'NEW', 'a.d': 'old' }
    assert.deepEqual(writtenBy(writesObject, { before }), { 'a.o': 'NEW' })
  })

  test('nothing, when the object was left as it was: it is of another call', () => {
    assert.equal(
      writtenBy(() => undefined, { before: { 'a.o': 'OLD' } }),
      undefined,
    )
  })

  test('nothing, when the object is so new that the call may have written it, or not', () => {
    const run = (files: MemoryFiles) => files.write(`${CWD}/a.d`, 'new')
    assert.equal(writtenBy(run, { before: { 'a.o': 'OLD' }, age: 0 }), undefined)
  })

  test('nothing, when that is so of a file beside it: a result without it could be wrong', () => {
    assert.equal(writtenBy(writesObject, { before: { 'a.dwo': 'OLD' }, age: 0 }), undefined)
  })

  test('nothing, when the call removed one of them: a result could not', () => {
    const run = (files: MemoryFiles) => {
      writesObject(files)
      files.remove(`${CWD}/a.d`)
    }
    assert.equal(writtenBy(run, { before: { 'a.d': 'old' } }), undefined)
  })

  test('nothing, when somebody put an older file there', () => {
    const run = (files: MemoryFiles) => {
      writesObject(files)
      files.touch(`${CWD}/a.o`, files.now - 60_000)
    }
    assert.equal(writtenBy(run), undefined)
  })

  test('nothing, when somebody writes one while it is read', () => {
    const run = (files: MemoryFiles) => {
      writesObject(files)
      const read = files.read.bind(files)
      files.read = (path, maxBytes) => {
        const bytes = read(path, maxBytes)
        files.write(path, 'HALF')
        return bytes
      }
    }
    assert.equal(writtenBy(run), undefined)
  })
})
