import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inShard, parseShard, runBatches } from '../runner/schedule.ts'
import { commandsOf, LEVELS } from '../runner/test-levels.ts'
import { headingOf, minutesOf, nextIndex, readTimes, timesIn } from '../runner/test-times.ts'

const COMMANDS = commandsOf(LEVELS)
/** Those of CI. */
const TIMES = readTimes(false)

const namesOf = (commands: readonly { name: string }[]) => commands.map(({ name }) => name).sort()

/** Runs all commands on a machine that has time to start only so many commands. */
async function runUpTo(count: number) {
  const started: { name: string }[] = []
  const init = { times: TIMES, slots: 3, isLate: () => started.length >= count }
  const leftOut = await runBatches([COMMANDS], async (each) => started.push(each), init)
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
  assert.deepEqual(await runUpTo(Number.POSITIVE_INFINITY), { started: namesOf(COMMANDS), leftOut: [] })
})

test('a slow machine names what it leaves out', async () => {
  const { started, leftOut } = await runUpTo(COMMANDS.length - 20)
  assert.equal(leftOut.length, 20)
  assert.deepEqual([...started, ...leftOut].sort(), namesOf(COMMANDS))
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
