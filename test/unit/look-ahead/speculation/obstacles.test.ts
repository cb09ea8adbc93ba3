import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Obstacles } from '../../../../src/look-ahead/speculation/obstacles.ts'
import { MemoryFiles } from '../../base/memory-files.ts'

const CALL = { source: 'a.c', output: 'a.o', words: ['cc', '-c', 'a.c'] }
const HEADER = '/project/a.h'

/** Ten compiles, a second apart. `writtenAt` gives the modification time of their header. */
function mainObstacle({ predicted = (_at: number) => [CALL], writtenAt = (_at: number) => 0 }) {
  const files = new MemoryFiles()
  files.write(HEADER, '')
  const found = files.stat(HEADER)
  assert.ok(typeof found === 'object')
  let mtimeMs = 0
  const obstacles = new Obstacles({ stat: () => ({ ...found, mtimeMs }) })
  for (let at = 10_500; at < 20_000; at += 1_000) {
    mtimeMs = writtenAt(at)
    const inputs = [{ path: HEADER, mtimeSeconds: Math.floor(mtimeMs / 1_000) }]
    obstacles.note({ ...CALL, asked: { at, inputs } }, predicted(at))
  }
  return obstacles.main
}

test('nothing stands in the way of predicted compiles whose inputs are older than the build', () => {
  assert.equal(mainObstacle({ writtenAt: () => 10_400 }), undefined)
})

test('a few unpredicted compiles are not worth naming, but many are', () => {
  assert.equal(mainObstacle({ predicted: (at) => (at < 12_000 ? [] : [CALL]) }), undefined)
  assert.equal(mainObstacle({ predicted: (at) => (at < 15_000 ? [] : [CALL]) }), 'not-listed')
})

test('compiles can be predicted with other options', () => {
  assert.equal(mainObstacle({ predicted: () => [{ ...CALL, words: ['cc', '-g', '-c', 'a.c'] }] }), 'other-options')
})

test('an input that is written just before its compile comes too late for a guess', () => {
  assert.equal(mainObstacle({ writtenAt: (at) => at - 100 }), 'generated-inputs')
})
