import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import type { FileMark } from '../../../../../src/base/files/sync-files.ts'
import { PathTable } from '../../../../../src/inputs/path-table.ts'
import type { SavedFile } from '../../../../../src/tools/cc/includes/saved-memory.ts'
import { DIRECTIVES } from '../../../../../src/tools/cc/includes/scan-directives.ts'
import { MemoryFiles } from '../../../base/memory-files.ts'

const TEXT = '#include "b.h"\n'

/** A file cache on a machine where `/a.h` is a minute old, or was just written. */
function viewOn(memory: MemoryFiles, saved: Iterable<SavedFile> = []): PathTable {
  const clock = { now: () => memory.now, wallTime: () => memory.now, sleep: () => Promise.resolve() }
  const table = new PathTable({ files: memory, clock })
  table.restore(DIRECTIVES, new Map([...saved].map((file) => [file.path, file])))
  return table
}

/** Such a machine, with the state saved by a node that read the file. */
function leftBehind(): { memory: MemoryFiles; saved: readonly SavedFile[] } {
  const memory = new MemoryFiles()
  memory.write('/a.h', TEXT)
  memory.settle()
  const view = viewOn(memory)
  view.fact(view.lookup('/a.h', 1), DIRECTIVES)
  memory.calls.read = 0
  return { memory, saved: [...view.saved(DIRECTIVES)] }
}

describe('a file that an earlier node has read', () => {
  test('is not read again while it is the same', () => {
    const { memory, saved } = leftBehind()
    const view = viewOn(memory, saved)
    for (const pass of [1, 2]) {
      const entry = view.lookup('/a.h', pass)
      assert.deepEqual(view.content(entry), { digest: sha256(TEXT), bytes: TEXT.length })
      assert.deepEqual(
        view.fact(entry, DIRECTIVES)?.requests.map(({ name }) => name),
        ['b.h'],
      )
    }
    assert.equal(memory.calls.read, 0)
    assert.equal(view.reads, 0)
    assert.deepEqual(
      [...view.saved(DIRECTIVES)].map(({ path, scan }) => [path, scan?.requests.length]),
      [['/a.h', 1]],
    )
  })

  test('is read for its includes when only its digest was saved', () => {
    const { memory, saved } = leftBehind()
    const view = viewOn(
      memory,
      saved.map((file) => ({ ...file, scan: undefined })),
    )
    const entry = view.lookup('/a.h', 1)
    assert.equal(view.content(entry)?.digest, sha256(TEXT))
    assert.equal(memory.calls.read, 0)
    assert.equal(view.fact(entry, DIRECTIVES)?.requests.length, 1)
    assert.equal(memory.calls.read, 1)
  })

  const others: readonly Partial<FileMark>[] = [
    { dev: 2 },
    { ino: 999 },
    { size: TEXT.length + 1 },
    { mtimeMs: 1_600_000_000_000.25 },
    { ctimeMs: 1_600_000_000_000 },
    { link: 'c.h' },
  ]
  for (const other of others) {
    test(`is read when it had another ${Object.keys(other)}`, () => {
      const { memory, saved } = leftBehind()
      const wrong = saved.map((file) => ({ ...file, digest: sha256('old'), mark: { ...file.mark, ...other } }))
      const view = viewOn(memory, wrong)
      const entry = view.lookup('/a.h', 1)
      assert.equal(view.fact(entry, DIRECTIVES)?.requests.length, 1)
      assert.equal(view.content(entry)?.digest, sha256(TEXT))
      assert.equal(memory.calls.read, 1)
      assert.deepEqual(
        [...view.saved(DIRECTIVES)].map(({ digest }) => digest),
        [sha256(TEXT)],
      )
    })
  }

  test('is read when the clock was set back behind its times, which prove nothing then', () => {
    const { memory, saved } = leftBehind()
    memory.now -= 120_000
    const view = viewOn(memory, saved)
    view.content(view.lookup('/a.h', 1))
    assert.equal(memory.calls.read, 1)
  })

  test('is the file at the end of the link that is there now', () => {
    const memory = new MemoryFiles()
    memory.write('/one.h', 'one')
    memory.write('/two.h', 'two')
    memory.link('/a.h', 'one.h')
    memory.settle()
    const first = viewOn(memory)
    first.content(first.lookup('/a.h', 1))
    memory.remove('/a.h')
    memory.link('/a.h', 'two.h')
    const view = viewOn(memory, first.saved(DIRECTIVES))
    assert.equal(view.content(view.lookup('/a.h', 1))?.digest, sha256('two'))
  })

  test('is passed on by a node that had no use for it, and not when it has changed', () => {
    const { memory, saved } = leftBehind()
    assert.deepEqual([...viewOn(memory, saved).saved(DIRECTIVES)], saved)
    memory.write('/a.h', 'another')
    const view = viewOn(memory, saved)
    view.content(view.lookup('/a.h', 1))
    assert.deepEqual([...view.saved(DIRECTIVES)], [])
  })

  test('is saved only once it has settled', () => {
    const memory = new MemoryFiles()
    memory.write('/a.h', TEXT)
    const view = viewOn(memory)
    view.fact(view.lookup('/a.h', 1), DIRECTIVES)
    assert.deepEqual([[...view.saved(DIRECTIVES)], view.reads], [[], 0])
    memory.settle()
    view.fact(view.lookup('/a.h', 2), DIRECTIVES)
    assert.deepEqual([[...view.saved(DIRECTIVES)].length, view.reads], [1, 1])
  })
})
