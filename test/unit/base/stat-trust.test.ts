import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { type FileSystemKind, fileSystemKind } from '../../../src/base/files/file-systems.ts'
import { StatTrust } from '../../../src/base/files/stat-trust.ts'
import { ROOT_OF_DRIVES, systemSyncFiles } from '../../../src/base/files/system-sync-files.ts'
import { LARGE_SCAN_MIN_BYTES, PathTable } from '../../../src/inputs/path-table.ts'
import { DIRECTIVES } from '../../../src/tools/cc/includes/scan-directives.ts'
import { areSpecsUnchanged, specsState } from '../../../src/tools/cc/toolchain/reported-specs.ts'

const SECOND = 1_900_000_000_000

function trustOn(kind: FileSystemKind) {
  const machine = { now: 0, kind }
  return { machine, trust: new StatTrust({ clock: { now: () => machine.now }, kindOf: () => machine.kind }) }
}

test('a stat is proof on a disk, and beside an image only with a time that the kernel has set', () => {
  const proves = (kind: FileSystemKind) =>
    [SECOND + 123.456, SECOND + 120, SECOND, 0].map((ctimeMs) => trustOn(kind).trust.proves('/a', { dev: 1, ctimeMs }))
  assert.deepEqual(proves('live'), [true, true, true, true])
  assert.deepEqual(proves('mixed'), [true, false, false, false])
  assert.deepEqual(proves('unknown'), [false, false, false, false])
})

test('file systems are told apart by their type', { skip: process.platform !== 'linux' && 'needs Linux' }, () =>
  assert.deepEqual(
    ['/dev/shm', '/proc', '/no/such/path'].map((path) => fileSystemKind(path)),
    ['live', 'unknown', undefined],
  ),
)

test('another file system on the same device is noticed by the next build', () => {
  const { machine, trust } = trustOn('live')
  assert.equal(trust.kindOf('/a', 1), 'live')
  machine.kind = 'unknown'
  trust.enter('next')
  assert.equal(trust.kindOf('/a', 1), 'unknown')
})

test('a period ends with a new build, after a pause, and in a build that never ends', () => {
  const { machine, trust } = trustOn('unknown')
  const ends = (step: () => unknown) => {
    const [files, compilers] = [trust.period(), trust.compilerPeriod()]
    step()
    return [trust.period() !== files, trust.compilerPeriod() !== compilers]
  }
  const work = (seconds: number) => {
    for (const end = machine.now + 1_000 * seconds; machine.now < end; machine.now += 1_000) trust.period()
  }
  const steps: readonly (readonly [string, () => unknown, boolean, boolean])[] = [
    ['a new build', () => trust.enter('one'), true, true],
    ['its next call', () => trust.enter('one'), false, false],
    ['a minute of work', () => work(60), false, false],
    ['five more', () => work(300), true, true],
    ['a pause', () => (machine.now += 11_000), true, true],
    ['a single call', () => trust.enter(undefined)(), true, false],
    ['the next one', () => trust.enter(undefined), true, false],
    ['one beside it', () => trust.enter(undefined), false, false],
  ]
  for (const [name, step, ...expected] of steps) assert.deepEqual(ends(step), expected, name)
})

test('a file of a replaced image is read again in the next build, and never saved', async () => {
  const { trust } = trustOn('unknown')
  const { period } = systemSyncFiles(trust).stat(import.meta.filename) as { period?: number }
  assert.equal(period, trust.period())
  let text = 'old'
  const files = {
    stat: (path: string) =>
      ({ ...ROOT_OF_DRIVES, kind: path === '/' ? 'folder' : 'file', period: trust.period() }) as const,
    read: () => Buffer.from(text),
    lstat: () => undefined,
    list: () => undefined,
  }
  const cache = new PathTable({ files, clock: systemClock })
  const digest = (pass: number) => cache.content(cache.lookup('/a', pass))?.digest
  digest(1)
  text = 'new'
  assert.equal(digest(2), sha256('old'), 'once in a build')
  trust.enter('next')
  assert.equal(digest(3), sha256('new'))
  assert.deepEqual([...cache.saved(DIRECTIVES)], [])
})

test('a build that begins while a large file is hashed spoils no digest, and hashes the file itself', async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-period-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const [path, size] = [join(folder, 'library'), LARGE_SCAN_MIN_BYTES]
  const [before, after] = [Buffer.alloc(size, 'old'), Buffer.alloc(size, 'new')]
  const { trust } = trustOn('unknown')
  const stat = () => ({ ...ROOT_OF_DRIVES, kind: 'file', size, period: trust.period() }) as const
  const table = new PathTable({ files: { ...systemSyncFiles(trust), stat, clocks: undefined }, clock: systemClock })
  const digest = async () => (await table.digest(table.file(path)))?.digest

  writeFileSync(path, before)
  const hashing = digest()
  trust.enter('next')
  assert.equal(await hashing, sha256(before))
  writeFileSync(path, after)
  assert.equal(await digest(), sha256(after))
})

test('a file of options is compared by its contents', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-stamp-'))
  context.after(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'specs'), 'new')
  const state = specsState({ read: [join(folder, 'specs')], passed: [] }, Date.now() + 60_000)
  assert.ok(areSpecsUnchanged(state))
  assert.ok(!areSpecsUnchanged({ ...state, stamp: state.stamp.replace(sha256('new'), sha256('old')) }))
})
