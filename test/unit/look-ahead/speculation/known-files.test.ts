import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { KnownFiles } from '../../../../src/look-ahead/speculation/known-files.ts'
import { FOLDER, POSIX, projectFiles } from './project-files.ts'

type Times = readonly [written: number, appeared: number]

/** Whether `b.c` is known, beside a compiled `a.c` that appeared at minute 100. The other files have these times, in minutes. */
function isKnown(times: Readonly<Record<string, Times>>): boolean {
  const files = projectFiles({ 'a.c': '' })
  const found = files.stat(`${FOLDER}/a.c`)
  assert.ok(typeof found === 'object')
  const stat = (path: string) => {
    const [written, appeared = 0] = { 'project/a.c': [1, 100], ...times }[path.replace('/home/ada/', '')] ?? []
    return written === undefined ? undefined : { ...found, mtimeMs: 60_000 * written, ctimeMs: 60_000 * appeared }
  }
  return new KnownFiles({ buildFiles: { ...files, stat } }).hasSource(`${FOLDER}/b.c`, { cwd: FOLDER, source: 'a.c' })
}

suite('a file came with a package', POSIX, () => {
  const SDIST = { 'project/PKG-INFO': [2, 100] } as const

  test('only if it is as old as the package, and was unpacked with it', () => {
    assert.equal(isKnown({ ...SDIST, 'project/b.c': [1, 100] }), true)
    assert.equal(isKnown({ ...SDIST, 'project/b.c': [100, 100] }), false, 'written afterwards')
    assert.equal(isKnown({ ...SDIST, 'project/b.c': [1, 101] }), false, 'moved there afterwards')
    assert.equal(isKnown({ 'project/b.c': [1, 100] }), false, 'a copy of any directory')
  })

  test('also without its times, in the cache of a package manager', () => {
    const unpacked = { 'project/Cargo.toml.orig': [99.99, 99.99], 'project/b.c': [100, 100] } as const
    assert.equal(isKnown(unpacked), false)
    assert.equal(isKnown({ ...unpacked, 'CACHEDIR.TAG': [0, 0] }), true)
  })

  test('but not because its directory has a backup', () => {
    assert.equal(isKnown({ 'project.tar.gz': [50, 50], 'project/b.c': [1, 100] }), true)
    assert.equal(isKnown({ 'project.tar.gz': [101, 101], 'project/b.c': [1, 100] }), false)
  })
})
