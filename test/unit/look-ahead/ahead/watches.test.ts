import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  WATCH_RETRY_MS,
  WATCHED_FOLDERS_MAX,
  WATCHED_FOLDERS_ON_MAC_MAX,
} from '../../../../src/base/limits/ahead-limits.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { Watches, type WatchFolder } from '../../../../src/look-ahead/ahead/watches.ts'
import { SimClock } from '../../../sim/clock.ts'

/** A system that grants so many watches. */
function watchesOf(granted: number, platform: NodeJS.Platform = 'linux') {
  const clock = new SimClock()
  const system = {
    granted,
    open: new Map<string, { heard: (name: string) => void; lost: (error?: unknown) => void }>(),
  }
  const watchFolder: WatchFolder = (folder, heard, lost) => {
    if (folder === '/gone') throw Object.assign(new Error('gone'), { code: 'ENOENT' })
    if (system.open.size >= system.granted) throw Object.assign(new Error('no more'), { code: 'ENOSPC' })
    system.open.set(folder, { heard, lost })
    return () => system.open.delete(folder)
  }
  const heard: string[] = []
  const listeners = { changed: (path: string) => heard.push(path), vanished: () => heard.push('vanished') }
  const watches = new Watches({ clock, log: silentLog, watchFolder, ...listeners }, platform)
  return { clock, system, watches, heard }
}

test('files are told of by their paths, from the folders that are wanted now', () => {
  const { system, watches, heard } = watchesOf(10)
  watches.set(['/a', '/gone', '/b'])
  system.open.get('/a')?.heard('x.c')
  watches.set(['/b', '/c'])
  assert.deepEqual([...system.open.keys()], ['/b', '/c'])
  assert.deepEqual(heard, ['/a/x.c'])
  assert.equal(watches.refused, undefined)
  watches.stop()
  assert.equal(system.open.size, 0)
})

test('a folder that was removed is watched again when it is there again', () => {
  const { system, watches, heard } = watchesOf(10)
  watches.set(['/a'])
  system.open.get('/a')?.lost()
  assert.deepEqual(heard, ['vanished'])
  assert.equal(watches.size, 0)
  watches.set(['/a'])
  assert.equal(watches.size, 1)
})

test('where the system grants no more, the first folders are watched, and it is asked again later', async () => {
  const { clock, system, watches } = watchesOf(2)
  watches.set(['/a', '/b', '/c'])
  assert.deepEqual([watches.size, watches.refused], [2, 'ENOSPC'])
  system.granted = 10
  watches.set(['/a', '/b', '/c'])
  assert.equal(watches.size, 2)
  await clock.run(WATCH_RETRY_MS)
  watches.set(['/a', '/b', '/c'])
  assert.deepEqual([watches.size, watches.refused], [3, undefined])
})

test('macOS reports its limit to the watches that it has granted, which is a refusal too', () => {
  const { system, watches } = watchesOf(10, 'darwin')
  watches.set(['/a', '/b'])
  for (const { lost } of [...system.open.values()]) lost(Object.assign(new Error('no more'), { code: 'EMFILE' }))
  watches.set(['/a', '/b'])
  assert.deepEqual([watches.size, watches.refused], [0, 'EMFILE'])
})

test('there is an end to what is watched', () => {
  const sizes = (['linux', 'darwin'] as const).map((platform) => {
    const { watches } = watchesOf(Number.POSITIVE_INFINITY, platform)
    watches.set(Array.from({ length: WATCHED_FOLDERS_MAX + 10 }, (_, at) => `/${at}`))
    return watches.size
  })
  assert.deepEqual(sizes, [WATCHED_FOLDERS_MAX, WATCHED_FOLDERS_ON_MAC_MAX])
})
