import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BATCHES, inShard, parseShard, rotatedBatches, runBatches } from '../runner/schedule.ts'
import { commandsOf, LEVELS } from '../runner/test-levels.ts'
import { headingOf, minutesOf, nextIndex, readTimes, timesIn } from '../runner/test-times.ts'

const COMMANDS = commandsOf(LEVELS)
/** Those of CI. The slow tests are not divided into batches. */
const TIMES = readTimes(false)

const namesOf = (commands: readonly { name: string }[]) => commands.map(({ name }) => name).sort()

/** Runs one commit's batches on a machine that has time to start only so many commands. */
async function runUpTo(count: number, commitCount: number) {
  const started: { name: string }[] = []
  const init = { times: TIMES, slots: 3, isLate: () => started.length >= count }
  const leftOut = await runBatches(
    rotatedBatches(COMMANDS, TIMES, commitCount),
    async (each) => started.push(each),
    init,
  )
  return { started: namesOf(started), leftOut: namesOf(leftOut) }
}

test('the shards run every command once between them, and take about equally long', () => {
  const shards = ['1/3', '2/3', '3/3'].map((shard) => inShard(COMMANDS, TIMES, parseShard(shard)))
  assert.deepEqual(namesOf(shards.flat()), namesOf(COMMANDS))
  const minutes = shards.map((shard) => minutesOf(namesOf(shard), TIMES))
  assert.ok(Math.max(...minutes) - Math.min(...minutes) < 1, `${minutes}`)
})

test('one machine runs everything unless a shard is named, and a mistyped shard is an error', () => {
  assert.deepEqual(namesOf(inShard(COMMANDS, TIMES, parseShard(undefined))), namesOf(COMMANDS))
  for (const text of ['0/2', '3/2', '2', 'auto']) assert.throws(() => parseShard(text), /such as 2\/3/)
})

test('a machine with enough time runs every command once', async () => {
  assert.deepEqual(await runUpTo(Number.POSITIVE_INFINITY, 7), { started: namesOf(COMMANDS), leftOut: [] })
})

test('a slow machine names what it leaves out, and runs that with the next commit', async () => {
  for (let commitCount = 0; commitCount < BATCHES; commitCount++) {
    const { started, leftOut } = await runUpTo(COMMANDS.length - 20, commitCount)
    assert.equal(leftOut.length, 20)
    assert.deepEqual([...started, ...leftOut].sort(), namesOf(COMMANDS))
    const next = await runUpTo(COMMANDS.length - 20, commitCount + 1)
    assert.deepEqual(
      leftOut.filter((name) => next.leftOut.includes(name)),
      [],
    )
  }
})

test('the times in a log start the busiest command beside the one that waits longest', () => {
  const times = new Map([
    ['lan: short', { seconds: 2, cpuSeconds: 1.5 }],
    ['lan: busy', { seconds: 60, cpuSeconds: 90 }],
    ['lan: waiting', { seconds: 80, cpuSeconds: 5 }],
  ])
  assert.deepEqual(timesIn(Array.from(times, ([name, time]) => headingOf(name, time)).join('\n✔ a test\n')), times)
  assert.deepEqual(
    [0, 1].map((slot) => nextIndex([...times.keys()], times, slot)),
    [1, 2],
  )
})
