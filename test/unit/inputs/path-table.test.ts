import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { isSettled } from '../../../src/base/files/settled.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { DIRECTIVES } from '../../../src/tools/cc/includes/scan-directives.ts'
import { MemoryFiles } from '../base/memory-files.ts'

function viewOf(files: Readonly<Record<string, string>>): { view: PathTable; memory: MemoryFiles } {
  const memory = new MemoryFiles()
  for (const [path, text] of Object.entries(files)) memory.write(path, text)
  const clock = { now: () => memory.now, wallTime: () => memory.now, sleep: () => Promise.resolve() }
  return { view: new PathTable({ files: memory, clock }), memory }
}

describe('a file', () => {
  test('is checked once per epoch, and read only once when it has settled', () => {
    const { view, memory } = viewOf({ '/a.h': 'one' })
    memory.settle()
    for (const pass of [1, 1, 1, 2, 3]) view.content(view.lookup('/a.h', pass))
    assert.equal(memory.calls.read, 1)
    // Three `stat` calls each for the file and its directory, and one to check for changes during the read.
    assert.equal(memory.calls.stat, 7)
  })

  test('is not noted with a directory that has been removed', () => {
    for (const path of ['/lib/a.o', '/lib/missing.o']) {
      const { view, memory } = viewOf({ '/lib/a.o': '' })
      assert.equal(typeof view.file(path).folder.state, 'object')
      memory.remove('/lib/a.o')
      memory.remove('/lib')
      assert.equal(view.file(path).folder.state, 'absent')
    }
  })

  test('is reread until it has settled', () => {
    const { view, memory } = viewOf({ '/a.h': 'one' })
    const digest = view.content(view.lookup('/a.h', 1))?.digest
    memory.write('/a.h', 'two')
    const entry = view.lookup('/a.h', 2)
    assert.notEqual(view.content(entry)?.digest, digest)
    memory.settle()
    for (const pass of [3, 4, 5]) view.content(view.lookup('/a.h', pass))
    assert.equal(memory.calls.read, 3)
  })

  test('is not read again and again where it is large and its times are fine', () => {
    const { view, memory } = viewOf({})
    memory.now += 8
    memory.write('/all.h.gch', 'x'.repeat(1024 * 1024))
    memory.now += 100
    for (const pass of [1, 2, 3]) view.content(view.lookup('/all.h.gch', pass))
    assert.equal(memory.calls.read, 1)
    memory.write('/all.h.gch', 'y'.repeat(1024 * 1024))
    const { digest } = view.content(view.lookup('/all.h.gch', 4)) ?? {}
    memory.write('/all.h.gch', 'z'.repeat(1024 * 1024))
    assert.notEqual(view.content(view.lookup('/all.h.gch', 5))?.digest, digest)
  })

  test('that changes between the stat and the read gets the later timestamps', () => {
    const { view, memory } = viewOf({ '/a.h': 'one' })
    memory.settle()
    const entry = view.lookup('/a.h', 1)
    memory.write('/a.h', 'two')
    const { version } = entry
    assert.ok(view.content(entry) !== undefined)
    assert.equal(entry.stat?.mtimeMs, memory.now - (memory.now % 4))
    assert.notEqual(entry.version, version)
    memory.write('/a.h', 'six')
    assert.equal(view.bytes(view.lookup('/a.h', 2))?.length, 3)
    assert.equal(memory.read('/a.h', 9)?.toString(), view.bytes(entry)?.toString())
  })

  test('is not scanned until its includes are needed', () => {
    const { view, memory } = viewOf({ '/a.bin': '#include "b.h"\n' })
    memory.settle()
    const entry = view.lookup('/a.bin', 1)
    view.content(entry)
    assert.equal(memory.calls.read, 1)
    assert.equal(view.fact(entry, DIRECTIVES)?.requests.length, 1)
    view.fact(entry, DIRECTIVES)
    assert.equal(memory.calls.read, 2)
  })

  test('gives no bytes that are not those of its digest', () => {
    const { view, memory } = viewOf({ '/a.h': 'one' })
    memory.settle()
    const entry = view.lookup('/a.h', 1)
    view.content(entry)
    memory.write('/a.h', 'two')
    assert.equal(view.bytes(entry), undefined)
  })

  test('is blocked if it is inaccessible or not a regular file', () => {
    const { view, memory } = viewOf({})
    memory.lock('/locked')
    memory.folder('/folder')
    assert.equal(view.lookup('/locked', 1).state, 'blocked')
    assert.equal(view.lookup('/folder', 1).state, 'folder')
    assert.equal(view.lookup('/none/at/all', 1).state, 'absent')
  })
})

describe('absent files', () => {
  test('are checked one by one at first, then through a directory listing', () => {
    const { view, memory } = viewOf({ '/i/a.h': '' })
    memory.settle()
    for (let index = 0; index < 100; index += 1) view.lookup(`/i/${index}.h`, 1)
    assert.equal(memory.calls.list, 1)
    assert.ok(memory.calls.stat < 20, `${memory.calls.stat} stats`)
    assert.equal(view.lookup('/i/a.h', 1).state, 'file')
  })

  test('are not checked through a listing that may be out of date: while the directory is being written to', () => {
    const { view, memory } = viewOf({ '/i/a.h': '' })
    for (let index = 0; index < 100; index += 1) view.lookup(`/i/${index}.h`, 1)
    assert.equal(memory.calls.list, 0)
  })

  test('are asked for again once something came or went in the directory', () => {
    const { view, memory } = viewOf({ '/i/a.h': '' })
    memory.settle()
    for (let index = 0; index < 100; index += 1) view.lookup(`/i/${index}.h`, 1)
    memory.write('/i/7.h', '')
    assert.equal(view.lookup('/i/7.h', 2).state, 'file')
    assert.equal(view.lookup('/i/8.h', 2).state, 'absent')
  })

  test('in an absent directory cost nothing more', () => {
    const { view, memory } = viewOf({})
    for (let index = 0; index < 100; index += 1) view.lookup(`/none/${index}.h`, 1)
    assert.equal(memory.calls.stat, 1)
  })
})

describe('timestamps have settled', () => {
  test('when any change from now on would show in them', () => {
    assert.ok(isSettled({ mtimeMs: 0, ctimeMs: 0 }, 10_000))
    assert.ok(!isSettled({ mtimeMs: 0, ctimeMs: 9_000 }, 10_000))
    assert.ok(!isSettled({ mtimeMs: 9_000, ctimeMs: 0 }, 10_000))
    assert.ok(!isSettled({ mtimeMs: 0, ctimeMs: 20_000 }, 10_000), 'a clock that went back')
    assert.ok(isSettled({ mtimeMs: 20_000, ctimeMs: 0 }, 10_000), 'a file from the future')
  })
})
