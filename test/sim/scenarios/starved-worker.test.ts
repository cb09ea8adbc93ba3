import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RecordedBuild } from '../builds/recorded-build.ts'
import { replay, replayPlain } from '../builds/replay.ts'

const COMPILES = 35

function buildOf(compileMs: number): RecordedBuild {
  const like = { group: 'all', after: [], sourceBytes: 20_000, compileMs, otherMs: 1 }
  const recipes = Array.from({ length: COMPILES }, (_, at) => ({ ...like, output: `${at}.o`, source: `${at}.c` }))
  return { recipes, headerBytes: 1_000_000, preprocessMs: 90 }
}

// With short compiles, the worker used to win every race. With long ones, each was taken back, but only after a wait.
const CASES = [
  { compileMs: 300, slowdown: 20, jobs: 1 },
  { compileMs: 3_000, slowdown: 200, jobs: 4 },
]

for (const { compileMs, slowdown, jobs } of CASES)
  for (const lacksGuesses of [true, false])
    for (const knowsCosts of [false, true]) {
      const terms = `-j${jobs}, ${lacksGuesses ? 'only calls' : 'guesses'}, ${knowsCosts ? 'known' : 'new'} sources`
      test(`a worker that is ${slowdown} times slower than it announces gets few compiles (${terms})`, async () => {
        const build = buildOf(compileMs)
        const workers = [{ name: 'starved', cores: 4, speed: 1 / slowdown, hidesSpeed: true }]
        const { ms, attempts } = await replay(build, { workers, form: 'tree', jobs, lacksGuesses, knowsCosts })
        const sent = attempts.filter(({ machine }) => machine === 'starved')
        assert.ok(sent.length > 0 && sent.length < COMPILES / 2, `${sent.length} were sent`)
        const isTakenBack = ({ source }: (typeof sent)[number]) =>
          attempts.some((other) => other.source === source && other.machine !== 'starved')
        assert.ok(sent.some(isTakenBack), 'the client takes compiles back')
        const plainMs = await replayPlain(build, { jobs })
        assert.ok(ms < 2.5 * plainMs, `${ms} simulated ms, and ${plainMs} without the mesh`)
      })
    }
