import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { systemSyncFiles } from '../../../src/base/files/system-sync-files.ts'
import { PATH_CHECKS } from '../../../src/base/launcher/record-constants.ts'
import { type ActionKey, asBlobDigest } from '../../../src/cache/digest.ts'
import { packName } from '../../../src/cache/pack-entry.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { withoutStamps } from '../../../src/repeats/packs/checks.ts'
import { folderStamper } from '../../../src/repeats/packs/folder-stamps.ts'
import { Pack } from '../../../src/repeats/packs/pack.ts'
import { RecordWriter } from '../../../src/repeats/record-writer.ts'

const skip = process.platform === 'win32' && 'directories are not listed on Windows'

const absent = (name: string) => new RecordWriter().u8(PATH_CHECKS.absent).text(name).binaryFrom(0)

function shippedFolder(path: string, { link = '', inode = 0 } = {}): string {
  const writer = new RecordWriter().u8(PATH_CHECKS.folder).text(path).text(link)
  return writer.u8(0).double(-1).u32(inode).u32(0).double(0).double(0).double(0).texts([]).binaryFrom(0)
}

/** Has the directories `one` and `two`, a header in the first, and a symlink to it. */
function machine(t: TestContext, ageMs = 60_000) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-stamps-')))
  t.after(() => rmSync(root, { recursive: true }))
  const [one, two, link] = [join(root, 'one'), join(root, 'two'), join(root, 'link')]
  for (const folder of [one, two]) mkdirSync(folder)
  writeFileSync(join(one, 'here.h'), '')
  symlinkSync('one', link)
  const wallTime = Date.now() + ageMs
  const table = new PathTable({ files: systemSyncFiles(), clock: { ...systemClock, wallTime: () => wallTime } })
  const pack = new Pack(packName('test'))
  const withStamps = folderStamper(table, pack)
  /** The directories that get a stamp. A part that is shipped on must be as it came. */
  const stampedOf = (...checks: readonly string[]) => {
    const digest = asBlobDigest(sha256(checks.join('')))
    const details = { key: sha256(digest) as ActionKey, source: { name: 'a.c', digest, bytes: 1 }, outputs: [] }
    const part = pack.add({ name: digest.slice(0, 32), state: 'unchecked', local: new Uint8Array(), details }, checks)
    const positions = withStamps(part ?? assert.fail())
    assert.deepEqual(withoutStamps(pack)(positions), checks)
    const all = Array.from(positions, (position) => pack.checkAt(position))
    return all.flatMap((check) => (check?.kind === 'folder' && !check.isPortable ? check.name : []))
  }
  return { one, two, link, stampedOf }
}

test('a directory gets a stamp only in the parts whose absent names it lacks', { skip }, (t) => {
  const { one, two, stampedOf } = machine(t)
  const inBoth = (...names: readonly string[]) =>
    stampedOf(...[one, two].flatMap((folder) => [shippedFolder(folder), ...names.map(absent)]))
  assert.deepEqual(inBoth('a.h', 'b.h'), [one, two])
  for (const names of [['here.h'], ['a.h', 'here.h'], ['here.h', 'a.h'], ['HERE.h'], ['a.h', '\u00e4.h']])
    assert.deepEqual(inBoth(...names), names.includes('\u00e4.h') ? [] : [two], names.join())
  assert.deepEqual(inBoth('b.h'), [one, two])
})

test('a directory that has just changed gets no stamp', { skip }, (t) => {
  const { one, stampedOf } = machine(t, 0)
  assert.deepEqual(stampedOf(shippedFolder(one), absent('a.h')), [])
})

test('a stamp does not hide that symlinks or inodes differ from the signer’s', { skip }, (t) => {
  const { one, two, link, stampedOf } = machine(t)
  const lacking = (...folders: readonly string[]) => stampedOf(...folders.flatMap((each) => [each, absent('a.h')]))
  assert.deepEqual(lacking(shippedFolder(link, { link: 'one' })), [link])
  assert.deepEqual(lacking(shippedFolder(link), shippedFolder(two, { link: 'one' })), [])
  assert.deepEqual(lacking(shippedFolder(one), shippedFolder(link, { link: 'one' })), [one])
  assert.deepEqual(lacking(shippedFolder(one, { inode: 1 }), shippedFolder(two, { inode: 1 })), [])
})
