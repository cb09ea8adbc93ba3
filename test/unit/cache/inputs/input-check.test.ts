import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { systemClock as clock, drainEvents } from '../../../../src/base/clock.ts'
import { ROOT_OF_DRIVES, systemSyncFiles } from '../../../../src/base/files/system-sync-files.ts'
import { momentOf } from '../../../../src/cache/cacheable.ts'
import { FolderEvents } from '../../../../src/cache/inputs/folder-events.ts'
import { InputCheck, pathsIn, withoutAbsentFolders } from '../../../../src/cache/inputs/input-check.ts'
import { PathTable } from '../../../../src/inputs/path-table.ts'
import { FolderWatcher, inotifyQueueMax } from '../../../../src/node/watch-folder.ts'

const PROJECT = `mkdir -p src one/sub two/sub first; touch src/a.c one/sub/a.h two/sub/a.h one/b.h two/b.h
ln -s one board; ln -s ../board/b.h src/b.h; ln -s ../two/gone.h first/dangling.h; ln -s loop first/loop`
const FILES = ['src/a.c', 'src/b.h', 'src/../board/sub/a.h']
const PROBED = ['first/a.h', 'first/sys/a.h', 'first/dangling.h', 'first/loop/a.h', 'src/a.c/a.h']
/** Lets the kernel's clock for file times move on. */
const TICK = 'sleep 0.02'

async function survives(script: string, { events = true, watches = true, endsWatches = false, isListed = false } = {}) {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-inputs-')))
  const folderEvents = events
    ? new FolderEvents({ clock, folderWatcher: new FolderWatcher({ clock }), drain: drainEvents })
    : undefined
  try {
    execFileSync('sh', ['-ec', PROJECT], { cwd })
    // A day later, every directory has settled and can be listed.
    const table = new PathTable({
      files: systemSyncFiles(),
      clock: { ...clock, wallTime: () => clock.wallTime() + 864e5 },
    })
    const scanned = () => {
      const pass = table.passes.begin()
      table.lacksAny(`${cwd}/first`, () => false, pass)
      return PROBED.map((name) => table.lookup(`${cwd}/${name}`, pass))
    }
    const paths = () => ({ files: pathsIn(cwd, FILES), probed: isListed ? scanned() : pathsIn(cwd, PROBED) })
    if (isListed) assert.ok(withoutAbsentFolders(scanned()).some(({ name }) => name === 'sys'))
    const check = new InputCheck({ clock, treeFiles: systemSyncFiles(), folderEvents }, momentOf(clock))
    if (watches) check.watch(paths())
    execFileSync('sh', ['-ec', `${TICK}; ${script}`], { cwd })
    if (endsWatches) folderEvents?.clear()
    return await check.areUnchanged(paths())
  } finally {
    folderEvents?.clear()
    rmSync(cwd, { recursive: true })
  }
}

const BUILD = 'touch a.o src/a.o first/a.o one/a.o one/sub/a.o'
const SEEN_BY_TIMES = {
  'a file is edited and restored': 'cp -p src/a.c old; echo x > src/a.c; cp -p old src/a.c',
  'a file is removed': 'rm one/sub/a.h',
  'a file is missing for a while': 'mv src/a.c old; mv old src/a.c',
  'a link to a directory is switched and restored': 'ln -sfn two board; ln -sfn one board',
  'a link to a file is switched and restored': 'ln -sf ../two/b.h src/b.h; ln -sf ../board/b.h src/b.h',
  'a directory is moved away and back': 'mv one old; mv old one',
  'a directory is replaced, and then written to': `mv one old; mv two one; ${BUILD}`,
  'a missing directory appears': 'mv two/sub first/sys',
  'a missing file appears': 'touch first/a.h',
}
const SEEN_BY_EVENTS = {
  'a missing file is there for a while': 'touch first/a.h; rm first/a.h',
  'a missing directory is there for a while': 'mv two/sub first/sys; mv first/sys two/sub',
  'a dangling link has a target for a while': 'mv two/b.h two/gone.h; mv two/gone.h two/b.h',
  'a directory is moved away and back, and then written to': `mv one old; mv old one; ${BUILD}`,
}

for (const events of [false, true]) {
  const isPossible = events ? process.platform === 'linux' : process.platform !== 'win32'
  const skip = !isPossible && (events ? 'needs inotify' : 'needs a POSIX shell')
  suite(`inputs, ${events ? 'with' : 'without'} the events of their directories,`, { skip }, () => {
    test('are unchanged if the build writes beside them', async () => assert.ok(await survives(BUILD, { events })))
    test('are in doubt then, unless they were watched', async () =>
      assert.ok(!(await survives(BUILD, { events, watches: false }))))
    for (const [name, script] of Object.entries({ ...SEEN_BY_TIMES, ...(events && SEEN_BY_EVENTS) }))
      test(`have changed if ${name}`, async () => assert.ok(!(await survives(script, { events }))))
  })
}

suite('inputs whose absence a listing shows', { skip: process.platform !== 'linux' && 'needs inotify' }, () => {
  test('are unchanged if the build writes beside them', async () =>
    assert.ok(await survives(BUILD, { isListed: true })))
  for (const [name, script] of Object.entries({ ...SEEN_BY_TIMES, ...SEEN_BY_EVENTS }))
    test(`have changed if ${name}`, async () => assert.ok(!(await survives(script, { isListed: true }))))
})

suite('lost events leave inputs in doubt', { skip: process.platform !== 'linux' && 'needs inotify' }, () => {
  const queueMax = inotifyQueueMax()
  test('if the queue overflowed', { skip: queueMax > 100_000 && 'the queue is too long to fill' }, async () => {
    const flood = `exec 8>a.log 9>b.log; for i in $(seq ${Math.ceil(queueMax / 2)}); do echo >&8; echo >&9; done`
    assert.ok(!(await survives(`${flood}; touch first/a.h; rm first/a.h`)))
  })
  test('if a watch ended', async () =>
    assert.ok(!(await survives('touch first/a.h; rm first/a.h', { endsWatches: true }))))
})

suite('an input on a file server', () => {
  const NOON = 1_900_000_000_000
  const MINUTES = 600_000
  for (const [name, isUnchanged, before, after] of [
    ['ahead, and it stays the same', true, MINUTES, MINUTES],
    ['ahead, and it is written', false, MINUTES, MINUTES + 1_000],
    ['ahead, and it was not seen before', false, undefined, MINUTES],
    ['behind, and it is written', false, -2 * MINUTES, -MINUTES],
  ] as const) {
    test(`counts as ${isUnchanged ? 'unchanged' : 'changed'} if the clock is ${name}`, async () => {
      const fileAt = (ms: number) =>
        ({ ...ROOT_OF_DRIVES, kind: 'file', mtimeMs: NOON + ms, ctimeMs: NOON + ms, period: 1 }) as const
      let file = fileAt(before ?? after)
      const treeFiles = { lstat: (path: string) => (path === '/' ? ROOT_OF_DRIVES : file) }
      const ended = { ...clock, now: () => 5_000, wallTime: () => NOON + 5_000 }
      const check = new InputCheck({ clock: ended, treeFiles }, { now: 0, wallTime: NOON })
      const paths = { files: pathsIn('/', ['a.c']), probed: [] }
      if (before !== undefined) check.watch(paths)
      file = fileAt(after)
      assert.deepEqual(await check.doubt(paths), isUnchanged ? undefined : { cause: 'changed', path: '/a.c' })
    })
  }
})

suite('the input of a five-second compile', () => {
  const NOON = 1_900_000_000_000
  const HOUR = 3_600_000
  for (const [name, isUnchanged, mtime, ctime, clockSetBy = 0] of [
    ['was written just before', true, -3, -3],
    ['is dated years ahead', true, 1e11, -HOUR],
    ['was written just before, where times are whole seconds', false, -1_000, -1_000],
    ['was written just after it began', false, 3, 3],
    ['was written, and its time set back', false, -HOUR, 1_000],
    ['was written where there is no ctime', false, 1_000, -HOUR],
    ['is old, but the clock was set back', false, -HOUR, -HOUR, -HOUR],
    ['is old, but the clock was set forward', false, -HOUR, -HOUR, HOUR],
  ] as const) {
    test(`counts as ${isUnchanged ? 'unchanged' : 'changed'} if it ${name}`, async () => {
      const file = { ...ROOT_OF_DRIVES, kind: 'file', mtimeMs: NOON + mtime, ctimeMs: NOON + ctime } as const
      const treeFiles = { lstat: (path: string) => (path === '/' ? ROOT_OF_DRIVES : file) }
      const ended = { ...clock, now: () => 5_000, wallTime: () => NOON + 5_000 + clockSetBy }
      const check = new InputCheck({ clock: ended, treeFiles }, { now: 0, wallTime: NOON })
      assert.equal(await check.areUnchanged({ files: pathsIn('/', ['a.c']), probed: [] }), isUnchanged)
    })
  }
})

test('an event that had to be forgotten still counts as a change', async () => {
  let [now, report] = [0, (_name: string) => {}]
  const events = new FolderEvents({
    clock: { now: () => now },
    drain: async () => {},
    folderWatcher: {
      overflowedAt: -1,
      watch(_folder, changed) {
        report = changed
        return () => {}
      },
    },
  })
  events.watch({ path: '/build', stat: ROOT_OF_DRIVES, parent: undefined })
  for (; now < 50_000; now += 1) report(`${now}.o`)
  assert.deepEqual(await events.firstChanged(['/build/1.o'], 0), { cause: 'events-lost', path: '/build/1.o' })
  assert.equal(await events.firstChanged(['/build/1.o'], 49_000), undefined)
})

test('watches end once they have not been asked for in a while', () => {
  let [now, watches] = [0, 0]
  const watch = () => {
    watches += 1
    return () => {
      watches -= 1
    }
  }
  const folderWatcher = { overflowedAt: -1, watch }
  const events = new FolderEvents({ clock: { now: () => now }, drain: async () => {}, folderWatcher })
  const folder = { path: '/build', stat: ROOT_OF_DRIVES, parent: undefined }
  events.watch(folder)
  const after = (ms: number) => {
    now += ms
    events.clearIfUnused(1_000)
    return { watches, isWatched: events.isWatchedSince(folder, now) }
  }
  assert.deepEqual(after(999), { watches: 1, isWatched: true })
  assert.deepEqual(after(1), { watches: 0, isWatched: false })
})
