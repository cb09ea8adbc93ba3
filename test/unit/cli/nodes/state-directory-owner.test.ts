import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { belongsTo } from '../../../../src/cli/nodes/directory-owner.ts'
import { stampFile } from '../../../../src/toolchain/toolchain-files.ts'

const scratch = mkdtempSync(join(tmpdir(), 'hg-others-'))
after(() => rmSync(scratch, { recursive: true }))

const NOW_MS = 1_800_000_000_000
const DAY_MS = 86_400_000

/** A state folder as a node of 0.1 leaves it that has seen this compiler, so many days ago. */
function leftBehind(name: string, compiler: object, days = 1): string {
  const folder = join(scratch, name)
  mkdirSync(folder)
  const toolchain = { id: 'a'.repeat(64), family: 'gcc', version: '12', target: 'x', driver: '/usr/bin/gcc' }
  const known = [{ path: '/usr/bin/gcc', toolchain, files: [compiler], absent: [], fromPath: [] }]
  const file = join(folder, 'toolchains.json')
  writeFileSync(file, JSON.stringify({ version: 2, known }))
  utimesSync(file, (NOW_MS - days * DAY_MS) / 1000, (NOW_MS - days * DAY_MS) / 1000)
  return folder
}

const compiler = join(scratch, 'gcc')
writeFileSync(compiler, '')
const here = stampFile(compiler) ?? assert.fail()
const elsewhere = { ...here, ino: '1', ctimeNs: '1' }
const belongs = (folder: string, machine: string | undefined = 'this') => belongsTo(machine, folder, NOW_MS)

test('a state directory on a shared disk belongs to the machine that it names', async () => {
  const folder = leftBehind('named', here)
  writeFileSync(join(folder, 'machine'), 'that\n')
  assert.deepEqual([await belongs(folder), await belongs(folder, 'that')], [false, true])
  assert.equal(await belongsTo(undefined, folder, NOW_MS), true, 'what has no id is told apart from nobody')
})

test('one that names none belongs to the machine whose compilers it knows', async () => {
  assert.equal(await belongs(leftBehind('ours', here)), true)
  assert.equal(await belongs(leftBehind('theirs', elsewhere)), false)
  assert.equal(await belongs(leftBehind('long ago', elsewhere, 31)), true, 'nobody has used it for a month')
  assert.equal(await belongs(join(scratch, 'none')), true)
})
