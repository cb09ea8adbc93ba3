import assert from 'node:assert/strict'
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import type { Sha256Hex } from '../../../src/base/data/digest.ts'
import { DIGESTS_NAME, REPORTS_NAME } from '../../../src/base/launcher/record-constants.ts'
import { versionsIn } from '../../../src/repeats/record-format.ts'
import { programsMissing } from '../../lab/support.ts'
import { SimRandom } from '../../sim/random.ts'
import { RepeatFolder, UNCHECKED } from './repeat-folder.ts'

const SEEDS = 150
const COMPILE = 'hgbuild -v gcc -Iinclude -c a.c'
const HEAD_BYTES = 12

test('a damaged record never leads to another object', { skip: programsMissing('gcc') }, async (t) => {
  const files = { 'include/a.h': 'int a = 1;\n', 'a.c': '#include "a.h"\n' }
  const folder = new RepeatFolder(t, files, UNCHECKED)
  await folder.assertRepeated(COMPILE, 1)
  const expected = folder.take('a.o')
  const [path = ''] = folder.records()
  const name = (basename(dirname(path)) + basename(path)) as Sha256Hex
  const record = readFileSync(path)
  const body = versionsIn(name, record)[0]?.body ?? Buffer.alloc(0)
  let commandsAt = 0
  for (let block = 0; block < 3; block += 1) commandsAt += 4 + body.readUInt32LE(commandsAt)
  folder.write('include/a.h', files['include/a.h']) // The launcher now has to hash it.

  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const random = new SimRandom(seed)
    const below = (count: number) => Math.floor(random.float() * count)
    const damaged = Buffer.from(record)
    // With a matching checksum, the damage reaches the parsers. Commands are left alone then, since they would be obeyed.
    const isResealed = seed % 3 !== 0
    for (let count = 1 + below(4); count > 0; count -= 1)
      damaged[isResealed ? HEAD_BYTES + below(commandsAt) : below(damaged.length)] = [0, 255, below(256)][below(3)] ?? 0
    if (isResealed) damaged.writeUInt32LE(crc32(damaged.subarray(HEAD_BYTES, HEAD_BYTES + body.length), crc32(name)), 8)
    await folder.whileStopped(async () => {
      rmSync(path, { force: true }) // The node may have been stopped while it was replacing the record.
      writeFileSync(path, seed % 9 === 0 ? damaged.subarray(0, below(damaged.length)) : damaged)
    })
    if (seed % 10 === 0) writeFileSync(join(folder.home, DIGESTS_NAME), Buffer.alloc(below(6e6), damaged))
    if (seed % 7 === 0) appendFileSync(join(folder.home, REPORTS_NAME), damaged.subarray(below(damaged.length)))
    const { exitCode, stderr } = await folder.shell(COMPILE)
    assert.deepEqual([exitCode, stderr], [0, '[cache local]\n'], `seed ${seed}`)
    assert.deepEqual(folder.take('a.o'), expected, `seed ${seed}`)
  }
  await folder.assertRepeated(COMPILE, 1)
})
