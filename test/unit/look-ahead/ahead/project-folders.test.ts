import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ProjectFolders } from '../../../../src/look-ahead/ahead/project-folders.ts'

const BUILT_AT = 100

/** A project in `/p`, whose build is written down when `known` says so. */
function projectOf(written: Readonly<Record<string, number>>, createdAt = 0) {
  const known = new Set<string>()
  const saved: string[] = []
  const watched = new Set<string>()
  const folders = new ProjectFolders({
    memory: {
      folders: () => ['/p'],
      filesIn: function* (wanted) {
        if (wanted.includes('/p')) for (const path of known) yield [path, BUILT_AT]
      },
      reads: (path) => known.has(path),
    },
    writtenAt: (path) => written[path],
    createdAt: () => createdAt,
    saved: (path, at) => saved.push(at === undefined ? path : `${path} at ${at}`),
  })
  const set = (all: readonly string[]) => {
    const fresh = all.filter((folder) => !watched.has(folder))
    for (const folder of fresh) watched.add(folder)
    return fresh
  }
  const writtenDown = (...paths: readonly string[]) => {
    for (const path of paths) known.add(path)
    folders.watch({ set })
  }
  return { folders, saved, writtenDown }
}

test('what is saved in a watched folder is told, if a compile reads it', () => {
  const { folders, saved, writtenDown } = projectOf({ '/p/a.c': 50 })
  writtenDown('/p/a.c')
  folders.changed('/p/a.c')
  folders.changed('/p/notes.txt')
  assert.deepEqual(saved, ['/p/a.c'])
})

test('what was saved before its folder was watched is found by its time', () => {
  const { saved, writtenDown } = projectOf({ '/p/a.c': 50, '/p/b.c': 150 })
  writtenDown('/p/a.c', '/p/b.c', '/p/gone.c')
  assert.deepEqual(saved, ['/p/b.c at 150'])
})

test('so is what was saved in a watched folder before its compile was written down', () => {
  const { folders, saved, writtenDown } = projectOf({ '/p/a.c': 50, '/p/all.h': 150 })
  writtenDown('/p/a.c')
  folders.changed('/p/all.h')
  assert.deepEqual(saved, [])
  writtenDown('/p/all.h')
  assert.deepEqual(saved, ['/p/all.h at 150'])
  writtenDown()
  assert.equal(saved.length, 1)
})

test('the files of a directory that is newer than its last build are no saves', () => {
  const { saved, writtenDown } = projectOf({ '/p/a.c': 150 }, 140)
  writtenDown('/p/a.c')
  assert.deepEqual(saved, [])
})
