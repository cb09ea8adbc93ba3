import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Folders } from '../../../src/inputs/folders.ts'
import { SimClock } from '../../sim/clock.ts'

function lacks(names: readonly string[], name: string): boolean {
  const stat = { kind: 'folder', dev: 1, ino: 1, size: 0, mode: 0, mtimeMs: 0, ctimeMs: 0, link: undefined } as const
  const cache = new Folders({
    clock: new SimClock(),
    files: { lstat: () => undefined, stat: () => stat, read: () => undefined, list: () => names },
  })
  return Array.from({ length: 32 }, () => cache.lacks(cache.folder('/sdk'), name, 1)).includes(true)
}

test('a listing proves a name absent only if no file system would take it for a listed one', () => {
  const KELVIN = '\u212a.h'
  assert.equal(lacks(['Block.h'], 'other.h'), true)
  assert.deepEqual(
    [lacks(['Block.h'], 'BLOCK.h'), lacks([KELVIN], 'k.h'), lacks(['ss.h'], 'ß.h')],
    [false, false, false],
  )
})
