import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import {
  seenFile,
  seenFolder,
  seenLocally,
  seenNothing,
  seenSomeFolder,
  seesAll,
  unclear,
} from '../../../src/base/files/path-states.ts'

const scratch = mkdtempSync(join(tmpdir(), 'hg-seen-'))
after(() => rmSync(scratch, { recursive: true }))
const [file, folder, none] = ['file', 'folder', 'none'].map((name) => join(scratch, name)) as [string, string, string]
writeFileSync(file, '')
mkdirSync(folder)
const of = (path: string) => statSync(path)

test('a process that finds the same files at all paths matches', () => {
  assert.ok(seesAll([seenFile(file, of(file)), seenFolder(folder, of(folder)), seenSomeFolder(folder)]))
  assert.ok(seesAll([seenNothing(none), seenNothing(join(file, 'below'))]))
  assert.ok(seesAll([file, folder, none].map(seenLocally)))
  assert.ok(seesAll([]))
})

test('a different, extra or missing file or directory is detected', () => {
  const others = [
    seenFile(file, of(folder)),
    seenFolder(folder, { dev: of(folder).dev, ino: `${of(folder).ino}0` }),
    seenFolder(folder, { dev: of(folder).dev, ino: `${of(folder).ino}`.slice(0, -1) }),
    seenSomeFolder(file),
    seenNothing(file),
    seenFile(none, of(file)),
    unclear(none),
    unclear(file),
  ]
  for (const place of others) assert.ok(!seesAll([seenSomeFolder(scratch), place]), place)
})

test('a large inode number is written as the launcher writes it, without a sign', () => {
  for (const ino of [2n ** 63n + 1n, `${-(2n ** 63n) + 1n}`])
    assert.equal(seenFile('/a', { dev: 1, ino }), 'f 1 9223372036854775809 /a')
})

test('a string without a path never matches', () =>
  assert.ok(!seesAll(['']) && !seesAll(['f 1 2']) && !seesAll(['/a'])))
