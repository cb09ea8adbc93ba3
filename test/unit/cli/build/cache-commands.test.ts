import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { STATE_NAME } from '../../../../src/base/launcher/record-constants.ts'
import type { AskAgent } from '../../../../src/cli/agent-client.ts'
import { printSummary, summaryLine } from '../../../../src/cli/build/build-summary.ts'
import { type CacheCommandsInit, whyCommandsAreNotCached } from '../../../../src/cli/build/cache-commands.ts'

const EMPTY = { compiles: 0, cached: 0, byPlace: {}, localReasons: {}, ms: 0 }

test('the summary counts other commands only if there were any', () => {
  const line = (commands?: number, commandsCached?: number) => summaryLine({ ...EMPTY, commands, commandsCached }, 5)
  assert.equal(line(1_042, 1_038), 'no compiles · 1,042 other commands (1,038 cached) · 5 ms')
  assert.equal(line(1, 1), 'no compiles · 1 other command (1 cached) · 5 ms')
  assert.equal(line(100, 0), 'no compiles · 100 other commands (0 cached) · 5 ms')
  assert.equal(line(), 'no compiles · 5 ms')
})

test('objects that other commands have written did not bypass the mesh', async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'hg-summary-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  writeFileSync(join(cwd, 'a.o'), '')
  const searched = {
    words: ['make'],
    env: {},
    cwd,
    stateDirectory: join(cwd, 'state'),
    catchesPaths: true,
    begunAt: 0,
    durationMs: 5,
  }
  const printed = async (summary: object) => {
    const ask: AskAgent = async (question, shape) =>
      question === 'build-summary' && shape(summary) ? summary : undefined
    const lines: string[] = []
    const report = (line: string) => void lines.push(line)
    await printSummary(ask, 'b', 5, report, searched)
    return lines
  }
  assert.match((await printed(EMPTY)).join(), /^this build wrote "a\.o" without the mesh/)
  assert.deepEqual(await printed({ ...EMPTY, unsplit: 1 }), [
    'no compiles · 1 call with several inputs ran here without being split · 5 ms',
  ])
  assert.deepEqual(await printed({ ...EMPTY, commands: 2, commandsCached: 2 }), [
    'no compiles · 2 other commands (2 cached) · 5 ms',
  ])
})

/** A node that publishes its state, and a launcher with no observer beside it. */
function setup(t: TestContext): CacheCommandsInit {
  const stateDirectory = mkdtempSync(join(tmpdir(), 'hg-cache-commands-'))
  t.after(() => rmSync(stateDirectory, { recursive: true }))
  writeFileSync(join(stateDirectory, STATE_NAME), '')
  const launcher = { file: join(stateDirectory, 'launcher') } as const
  return { stateDirectory, launcher, hasNode: true, catchesPaths: true }
}

test('each obstacle to --cache-commands is named', (t) => {
  const init = setup(t)
  const why = (changes: Partial<CacheCommandsInit>, platform: NodeJS.Platform = 'linux') =>
    whyCommandsAreNotCached({ ...init, ...changes }, platform) ?? ''
  assert.match(why({}, 'darwin'), /only on Linux/)
  assert.match(why({ hasNode: false }), /without a node/)
  assert.match(why({ catchesPaths: false }), /preload library/)
  assert.match(why({}), /cannot be traced/)
  rmSync(join(init.stateDirectory, STATE_NAME))
  assert.match(why({}), /HG_LAUNCHER_HITS=off/)
})
