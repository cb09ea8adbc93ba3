import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ROOT_OF_DRIVES } from '../../../../src/base/files/system-sync-files.ts'
import { PathWalk } from '../../../../src/cache/inputs/path-walk.ts'

const linkTo = (link: string) => ({ ...ROOT_OF_DRIVES, kind: 'other', link }) as const
const ENTRIES = new Map<string, typeof ROOT_OF_DRIVES>([
  ['/', ROOT_OF_DRIVES],
  ['/lib', ROOT_OF_DRIVES],
  ['/lib/a.h', { ...ROOT_OF_DRIVES, kind: 'file' }],
  ['/lib/self', linkTo('../lib')],
  ['/lib/loop', linkTo('self/loop')],
])

test('each entry is examined once, however it is spelled', () => {
  const seen: string[] = []
  const walk = new PathWalk({ lstat: (path) => ENTRIES.get(path) }, ({ path }, name) => seen.push(`${path}/${name}`))
  for (const folder of ['/lib/self/self', '/lib', '/lib/../lib', '/lib/.']) {
    const reached = ['a.h', 'absent.h', 'loop'].map((name) => walk.resolve(`${folder}/${name}`)?.path)
    assert.deepEqual(reached, ['/lib/a.h', undefined, undefined], folder)
  }
  assert.deepEqual(seen, ['/lib', '/lib/self', '/lib/a.h', '/lib/absent.h', '/lib/loop'])
})
