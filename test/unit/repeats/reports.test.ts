import assert from 'node:assert/strict'
import { appendFileSync, closeSync, mkdtempSync, openSync, rmSync, statSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { REPORTS_NAME } from '../../../src/base/launcher/record-constants.ts'
import { Reports } from '../../../src/repeats/reports.ts'
import { SimRandom } from '../../sim/random.ts'

function rig(t: TestContext) {
  const stateDirectory = mkdtempSync(join(tmpdir(), 'hg-reports-'))
  t.after(() => rmSync(stateDirectory, { recursive: true }))
  const read: string[] = []
  const start = () => {
    const reports = new Reports({ stateDirectory })
    reports.start((lines) => read.push(...lines.filter((line) => line !== '')))
    t.after(() => reports.stop())
    return reports
  }
  return { path: join(stateDirectory, REPORTS_NAME), read, start }
}

test('each line is read once and in order, however it arrives and whenever the node restarts', (t) => {
  for (let seed = 1; seed <= 10; seed += 1) {
    const random = new SimRandom(seed)
    const { path, read, start } = rig(t)
    const written: string[] = []
    let reports = start()
    for (let at = 0; at < 30; at += 1) {
      const line = `${at} é${'x'.repeat(random.float() < 0.1 ? 600_000 : 100)}`
      const bytes = Buffer.from(`\n${line}\n`)
      const cut = Math.floor(random.float() * bytes.length)
      appendFileSync(path, bytes.subarray(0, cut))
      if (random.float() < 0.5) reports.catchUp()
      appendFileSync(path, bytes.subarray(cut))
      written.push(line)
      if (random.float() < 0.2) reports.tidy()
      if (random.float() < 0.1) {
        reports.stop()
        reports = start()
      }
    }
    reports.catchUp()
    assert.ok(read.join() === written.join(), `seed ${seed}`)
  }
})

test('a large file is replaced, and a launcher that still has it open is heard', (t) => {
  const { path, read, start } = rig(t)
  const reports = start()
  const late = openSync(path, 'a')
  appendFileSync(path, `${'x'.repeat(300_000)}\n`)
  reports.tidy()
  assert.ok(statSync(path).size < 100)
  writeSync(late, 'late\n')
  closeSync(late)
  reports.catchUp()
  assert.equal(read.at(-1), 'late')
})

test('a file that was removed is made again', (t) => {
  const { path, read, start } = rig(t)
  const reports = start()
  rmSync(path)
  reports.tidy()
  appendFileSync(path, 'again\n')
  reports.catchUp()
  assert.deepEqual(read, ['again'])
})
