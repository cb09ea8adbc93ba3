import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { MeasuredClocks } from '../../../src/base/files/measured-clocks.ts'
import { InputCheck, pathsIn } from '../../../src/cache/inputs/input-check.ts'
import { watchOutputs } from '../../../src/execution/serving/pending-outputs.ts'
import { MemoryFiles } from './memory-files.ts'

const HOUR_MS = 3_600_000

/** A build directory on a file server whose clock is `lagMs` behind, with a source that is a minute old. */
function server(lagMs: number) {
  const disk = new MemoryFiles()
  disk.now += 100 // Whole seconds would suggest a file system without finer timestamps.
  const clock = { ...systemClock, now: () => disk.now, wallTime: () => disk.now + lagMs }
  const clocks = new MeasuredClocks({
    clock,
    files: disk,
    trust: { kindOf: (_, dev) => (dev === 2 ? 'live' : 'unknown') },
  })
  const files = Object.assign(disk, { clocks })
  files.write('/build/a.c', 'source')
  files.settle()

  /** The outputs that count as written by a call that does `run`, and whether its source counts as unchanged. */
  async function compile(run: () => void = () => files.write('/build/a.o', 'object'), { knowsSource = true } = {}) {
    const check = new InputCheck({ clock, treeFiles: files }, { now: clock.now(), wallTime: clock.wallTime() })
    const paths = { files: pathsIn('/build', ['a.c']), probed: [] }
    const written = watchOutputs(files, '/build', ['a.o', 'a.d'], clock.wallTime())
    if (knowsSource) check.watch(paths)
    files.now += 20
    run()
    files.now += 20
    const outputs = written()
    return { outputs: outputs && [...outputs.keys()], isUnchanged: await check.areUnchanged(paths) }
  }
  return { files, compile, lagOf: (dev: number) => clocks.lagOf('/build', { dev }) }
}

suite('on a file server whose clock is behind', () => {
  test('the first compile is stored', async () => {
    assert.deepEqual(await server(HOUR_MS).compile(), { outputs: ['a.o'], isUnchanged: true })
  })

  test('the lag applies to other network file systems too, but not to disks', async () => {
    const { compile, lagOf } = server(HOUR_MS)
    await compile()
    assert.deepEqual([1, 2, 3].map(lagOf), [HOUR_MS + 20, 0, HOUR_MS + 20])
  })

  test('a source that is edited during the first compile counts as changed', async () => {
    const { files, compile } = server(HOUR_MS)
    const { isUnchanged } = await compile(() => {
      for (const name of ['a.c', 'a.o']) files.write(`/build/${name}`, 'source')
    })
    assert.equal(isUnchanged, false)
  })

  test('an older object that is moved into place is not stored', async () => {
    const { files, compile } = server(HOUR_MS)
    files.write('/build/old.o', 'old')
    files.settle()
    assert.equal((await compile(() => files.rename('/build/old.o', '/build/a.o'))).outputs, undefined)
  })

  test('nothing is stored if the call may have written a dependency file without changing its times', async () => {
    const { files, compile } = server(HOUR_MS)
    files.write('/build/a.d', 'dependencies')
    assert.equal((await compile()).outputs, undefined)
  })
})

suite('on a file server whose clock is ahead, a source that becomes known only after the compile', () => {
  const unknown = { knowsSource: false }

  test('counts as unchanged if it is older than the compile', async () => {
    assert.equal((await server(-HOUR_MS).compile(undefined, unknown)).isUnchanged, true)
  })

  test('counts as changed if it was edited meanwhile', async () => {
    const { files, compile } = server(-HOUR_MS)
    const edits = () => {
      for (const name of ['a.c', 'a.o']) files.write(`/build/${name}`, 'source')
    }
    assert.equal((await compile(edits, unknown)).isUnchanged, false)
  })

  test('counts as changed if only an earlier compile has measured the clock', async () => {
    const { compile } = server(-HOUR_MS)
    await compile()
    assert.equal((await compile(() => undefined, unknown)).isUnchanged, false)
  })
})

test('a file system with the clock of this machine has no lag', async () => {
  const { compile, lagOf } = server(0)
  await compile()
  assert.deepEqual([1, 2, 3].map(lagOf), [0, 0, 0])
})
