import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { RECORD_VERSIONS_MAX } from '../../../src/base/launcher/record-constants.ts'
import { PACK_MAX_BYTES, PACK_PARTS_MAX } from '../../../src/base/limits/cache-limits.ts'
import { type ActionKey, asBlobDigest } from '../../../src/cache/digest.ts'
import { packName } from '../../../src/cache/pack-entry.ts'
import { parseCheck, withoutStamps } from '../../../src/repeats/packs/checks.ts'
import { Pack } from '../../../src/repeats/packs/pack.ts'
import { filesOf } from '../../../src/repeats/packs/part-paths.ts'
import { surveyOf } from '../../../src/repeats/packs/survey.ts'
import { RecordWriter } from '../../../src/repeats/record-writer.ts'
import { SimRandom } from '../../sim/random.ts'

const NAME = packName('test')
const SEEDS = 300

function part(call: number, version = 0) {
  const digest = asBlobDigest(sha256(`${call}`))
  const details = {
    key: sha256(`${call} ${version}`) as ActionKey,
    source: { name: 'a.c', digest, bytes: 1 },
    outputs: [{ digest, bytes: 1, crc32: 0 }],
  }
  return { name: digest.slice(0, 32), state: 'pending', local: new Uint8Array(), details } as const
}

function stamped(kind: 0 | 1, name: string, { link = '', inode = 1, seconds = 1, text = name } = {}): string {
  const writer = new RecordWriter().u8(kind).text(name).text(link).u8(1).double(2049).u32(inode).u32(0)
  writer
    .double(3)
    .double(1000 * seconds)
    .double(5)
  return (kind === 0 ? writer.texts([]) : writer.u8(1).hex(sha256(text))).binaryFrom(0)
}

const checksOf = (pack: Pack) => pack.parts().map(({ checks }) => Array.from(checks, (at) => pack.bytesAt(at)))

test('a pack keeps the latest versions of each call, also when its table is compacted', () => {
  const pack = new Pack(NAME)
  const checks = (version: number) => Array.from({ length: 100 }, (_, at) => `\x0b${version}-${at}\0`)
  for (let version = 0; version < 1_000; version += 1) assert.ok(pack.add(part(1, version), checks(version)))
  const latest = Array.from({ length: RECORD_VERSIONS_MAX }, (_, at) => checks(999 - at))
  assert.deepEqual(checksOf(Pack.decode(NAME, pack.encode()) ?? assert.fail()), latest)
  assert.ok(pack.encode().length < 100_000)
})

test('a full pack takes no new call, but still a new version of a known one', () => {
  const pack = new Pack(NAME)
  for (let call = 0; call < PACK_PARTS_MAX; call += 1) assert.ok(pack.add(part(call), []))
  assert.equal(pack.add(part(-1), []), undefined)
  assert.ok(pack.add(part(0, 1), []))
  assert.equal(pack.parts().length, PACK_PARTS_MAX)
})

test('a pack that stays full is not searched for each refused part, but gets room in the end', () => {
  const pack = new Pack(NAME)
  for (let call = 0; call < PACK_PARTS_MAX; call += 1) pack.add(part(call), [])
  let looks = 0
  for (let refused = 0; refused < PACK_PARTS_MAX; refused += 1) pack.makeRoom(() => ++looks < 0)
  assert.ok(looks > 0 && looks <= 16 * PACK_PARTS_MAX, `${looks} looks`)
  for (let refused = 0; refused < PACK_PARTS_MAX; refused += 1) pack.makeRoom(() => true)
  assert.ok(pack.add(part(-1), []))
})

test('a pack stays readable, however large the local sections of its parts are', () => {
  const pack = new Pack(NAME)
  const local = new Uint8Array(PACK_MAX_BYTES / 20)
  for (let call = 0; call < 40; call += 1) pack.add(part(call), [])
  const updated = pack.parts().filter((each) => pack.update(each, { state: 'ready', local }))
  for (let call = 0; call < 40; call += 1) pack.add({ ...part(call), state: 'ready', local }, [])
  assert.ok(updated.length > 0 && updated.length < 20)
  assert.equal(Pack.decode(NAME, pack.encode())?.count, 40)
})

test('the parts of another pack keep their checks', () => {
  const [one, other] = [new Pack(NAME), new Pack(NAME)]
  const [a, b, c] = ['\x0ba\0', '\x0bb\0', '\x0bc\0']
  one.add(part(1), [a, b])
  other.add(part(2), [c, b])
  other.add(part(3), [a, c])
  one.addAll(other.parts(), other)
  assert.deepEqual(checksOf(one), [
    [a, b],
    [c, b],
    [a, c],
  ])
})

test('imported parts are refused if the list of their directories is too long', () => {
  const refusedWith = (count: number) => {
    const pack = new Pack(NAME)
    pack.add(
      part(1),
      Array.from({ length: count }, (_, at) => stamped(0, `/p/${at}${'x'.repeat(200)}`)),
    )
    return surveyOf(pack, pack.parts(), ['/p']).refused.size
  }
  assert.deepEqual([refusedWith(100), refusedWith(1_000)], [0, 1])
})

test('a long chain of deep symlinks does not overflow the stack', () => {
  const pack = new Pack(NAME)
  const links = Array.from({ length: 40 }, (_, at) => stamped(0, `/${at}`, { link: `/${at + 1}${'/.'.repeat(2_000)}` }))
  const added = pack.add(part(1), [...links.toReversed(), stamped(1, 'a.h')]) ?? assert.fail()
  assert.equal(filesOf(pack, added.checks)[0]?.path, '/40/a.h')
})

test('a shipped part tells only which inodes and which times of equal files are the same', () => {
  const shipped = (...files: readonly Parameters<typeof stamped>[2][]) => {
    const pack = new Pack(NAME)
    const added = pack.add(
      part(1),
      files.map((file, at) => stamped(1, `${at}.h`, { text: 'same', ...file })),
    )
    return withoutStamps(pack)(added?.checks ?? assert.fail())
  }
  const apart = shipped({ inode: 1, seconds: 1 }, { inode: 2, seconds: 2 })
  assert.deepEqual(shipped({ inode: 9, seconds: 7 }, { inode: 8, seconds: 3 }), apart)
  assert.notDeepEqual(shipped({ inode: 1, seconds: 1 }, { inode: 2, seconds: 1 }), apart)
  assert.notDeepEqual(shipped({ inode: 1 }, { inode: 1 }), shipped({ inode: 1 }, { inode: 2 }))
})

test("the real paths of a part's files follow from its symlinks", () => {
  const pack = new Pack(NAME)
  const checks = [stamped(0, '/p/link', { link: '../q/r' }), stamped(0, '/p/link/../s'), stamped(1, 'a.h')]
  const added = pack.add(part(1), [...checks, stamped(1, 'b.h', { link: 'a.h' })]) ?? assert.fail()
  assert.deepEqual(
    filesOf(pack, added.checks).map(({ path }) => path),
    ['/q/s/a.h'],
  )
})

test('damaged packs and checks are refused or read, and never throw', () => {
  const checks = [stamped(0, '/p', { link: '/p' }), stamped(1, 'a.h'), '\x0bb.h\0', '\x03/q\0', '\x02c.h\0\0']
  assert.ok(checks.every((check) => parseCheck(check) !== undefined))
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const random = new SimRandom(seed)
    const below = (count: number) => Math.floor(random.float() * count)
    const damaged = (bytes: Buffer) => {
      bytes[below(bytes.length)] = [0, 47, 255, below(256)][below(4)] ?? 0
      return seed % 5 === 0 ? bytes.subarray(0, 1 + below(bytes.length)) : bytes
    }
    const pack = new Pack(NAME)
    const own = checks.map((check) =>
      below(3) === 0 ? damaged(Buffer.from(check, 'latin1')).toString('latin1') : check,
    )
    const added = pack.add(part(1), own) ?? assert.fail()
    const portable = withoutStamps(pack)(added.checks)
    assert.ok(portable === undefined || portable.every((check) => parseCheck(check)), `seed ${seed}`)
    assert.ok(
      filesOf(pack, added.checks).every(({ path }) => path.startsWith('/')),
      `seed ${seed}`,
    )
    const read = Pack.decode(NAME, damaged(pack.encode()))
    if (read !== undefined) assert.deepEqual(checksOf(read), [own], `seed ${seed}`)
  }
})
