import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { silentLog } from '../../../src/base/log.ts'
import { parseDuration } from '../../../src/cli/commands/pause.ts'
import { AVAILABILITY_CHECK_MS, Availability } from '../../../src/node/availability.ts'
import { pauseFile } from '../../../src/node/settings/pause-file.ts'
import { SimClock } from '../../sim/clock.ts'

function laptop(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-pause-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const clock = new SimClock()
  const state = { slots: 4, workOnBattery: false, unplugged: false, pausedByOther: false }
  const start = () => {
    const facts = { onBattery: () => state.unplugged, isPausedByOther: () => state.pausedByOther }
    const node = new Availability({ clock, log: silentLog, file: pauseFile(folder), settings: state, ...facts })
    node.start()
    t.after(() => node.stop())
    return node
  }
  return { folder, clock, state, start }
}

test('a pause survives a restart, and ends by itself', async (t) => {
  const { clock, start } = laptop(t)
  const until = clock.wallTime() + 60_000
  await start().setPause({ until })
  const node = start()
  const changes: number[] = []
  node.subscribe(() => changes.push(node.slots))
  await clock.run(59_000)
  assert.deepEqual([node.reason, node.slots, node.pausedUntil], ['paused', 0, until])
  await clock.run(3 * AVAILABILITY_CHECK_MS)
  assert.deepEqual([node.reason, changes, node.pausedUntil], [undefined, [4], null])
})

test('a damaged file is a pause until the user resumes', async (t) => {
  const { folder, start } = laptop(t)
  writeFileSync(join(folder, 'pause.json'), '{"unt')
  assert.equal(start().reason, 'paused')
  await start().setPause(null)
  assert.equal(start().slots, 4)
})

test('the battery, the settings and other users decide about the slots', async (t) => {
  const { clock, state, start } = laptop(t)
  const node = start()
  for (const [change, expected] of [
    [{ unplugged: true }, ['on-battery', 0]],
    [{ workOnBattery: true }, [undefined, 4]],
    [{ slots: 2 }, [undefined, 2]],
    [{ pausedByOther: true }, ['paused-by-another-user', 0]],
  ] as const) {
    Object.assign(state, change)
    await clock.run(AVAILABILITY_CHECK_MS)
    assert.deepEqual([node.reason, node.slots], expected)
  }
})

test('a duration needs its units', () => {
  for (const typed of ['90m', '1h30m', '1h30', '1 hour 30', '1.5h', '90 min', '1 hour 30 minutes', '5400s'])
    assert.equal(parseDuration(typed), 5_400_000, typed)
  for (const typed of ['2H', '2hrs', ' 2 Hours ', '1 hr, 60 mins', '1 hour and 60 minutes', '.5h 90M'])
    assert.equal(parseDuration(typed), 7_200_000, typed)
  assert.equal(parseDuration('1 week'), parseDuration('7d'))
  for (const typed of ['30', '0m', 'h', '1h5', '1h130', '1d30', '5ms', '1 month', '1e9d', '99999999d'])
    assert.throws(() => parseDuration(typed), /is not a duration/, typed)
})
