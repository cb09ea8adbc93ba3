import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { printable, printableLines } from '../../../../src/base/data/printable.ts'
import { ProgressLine } from '../../../../src/cli/build/progress-line.ts'
import { jobsTable } from '../../../../src/cli/commands/jobs.ts'
import { shownLine } from '../../../../src/cli/commands/node-logs.ts'
import { whyText } from '../../../../src/cli/commands/why.ts'
import { CommandError, EXIT, printError } from '../../../../src/cli/exit-codes.ts'
import { paintFor, safeOutput } from '../../../../src/cli/terminal/paint.ts'
import { topScreen } from '../../../../src/cli/terminal/top-screen.ts'
import { SimRandom } from '../../../sim/random.ts'

/** Sets the title, turns red, starts a C1 sequence, returns the cursor, and reverses what follows. */
const HOSTILE = 'a\u001b]0;T\u0007\u001b[31m\u009b2J\r\u007f\u202e\u2066é.c'
const ESCAPED = String.raw`a\u001b]0;T\u0007\u001b[31m\u009b2J\u000d\u007f\u202e\u2066é.c`
const ACTIVE = /(?![\n\t])[\p{Cc}\p{Bidi_Control}]/u

const JOB = {
  ...{ build: null, startedAt: 0, subject: HOSTILE, compile: true, peer: HOSTILE, way: null, cache: null },
  ...{ reason: null, miss: `header-changed: ${HOSTILE}`, phases: {} },
}
const BUILD = {
  ...{ id: 'b', command: HOSTILE, cwd: '/', startedAt: 0, endedAt: null, exitCode: null, compiles: 0, remote: 0 },
  ...{ cached: 0, here: 0, byPeer: {}, costMs: 0, savedMs: null, expected: null },
}

const OUTPUTS: Readonly<Record<string, () => string>> = {
  'hg jobs': () => jobsTable([JOB], 0),
  'hg why': () => whyText(JOB, 0) + whyText({ ...JOB, cache: HOSTILE }, 0),
  'hg top': () => {
    const activity = [{ id: 'p', name: HOSTILE, now: 0, running: [], jobs: [], builds: [BUILD] }]
    return topScreen({ now: 0, nodes: [], last: undefined, activity }, { columns: 300, rows: 20 })
  },
  'hg node logs': () => shownLine(JSON.stringify({ time: 0, level: 30, msg: HOSTILE, file: HOSTILE })),
  'hg node logs, for a line that is not JSON': () => shownLine(HOSTILE),
  'an error': () => {
    let said = ''
    printError(new CommandError(EXIT.failed, HOSTILE, HOSTILE), { err: (text) => (said += text) })
    return said
  },
  'whatever else a command prints': () => {
    const terminal = new URL('../../../../src/cli/terminal/terminal.ts', import.meta.url)
    const script = `const { processTerminal: t } = await import(${JSON.stringify(terminal)}); t.out(process.argv[1]); t.err(process.argv[1])`
    const args = ['--input-type=module', '--eval', script, HOSTILE]
    const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    return stdout + stderr
  },
}

for (const [name, output] of Object.entries(OUTPUTS)) {
  test(`control characters are shown as escapes in ${name}`, () => {
    const text = output()
    assert.doesNotMatch(text, ACTIVE)
    assert.ok(text.includes(ESCAPED), text)
  })
}

test('the progress line shows control characters as escapes', () => {
  let drawn = ''
  new ProgressLine({
    isForeground: () => true,
    beforeSuspension: () => undefined,
    write: (text) => (drawn += text),
    size: () => ({ rows: 24, columns: 200 }),
  }).show(HOSTILE)
  assert.ok(drawn.includes(ESCAPED))
})

test('a line break in a file name cannot forge a row', () => {
  assert.equal(jobsTable([{ ...JOB, subject: 'a\nb\tc' }], 0).split('\n').length, 3)
})

test('on a colour terminal our emphasis passes, and no other sequence', () => {
  const paint = paintFor(80, {})
  const styled = Object.values(paint).map((style) => style('x'))
  assert.equal(safeOutput(styled.join('\n'), paint), styled.join('\n'))
  assert.equal(safeOutput('\u001b[8m\u001b[2J', paint), String.raw`\u001b[8m\u001b[2J`)
  assert.equal(paint.strong(HOSTILE), `\u001b[1m${ESCAPED}\u001b[0m`)
})

test('any text becomes harmless, and JSON keeps its value', () => {
  const alphabet = [...`${HOSTILE}\n\t\\"\u2028\u061c😀`]
  for (let seed = 1; seed <= 300; seed++) {
    const random = new SimRandom(seed)
    const text = Array.from({ length: 12 }, () => alphabet[Math.floor(random.float() * alphabet.length)]).join('')
    assert.doesNotMatch(printable(text), /[\p{Cc}\p{Bidi_Control}]/u, `seed ${seed}`)
    assert.doesNotMatch(printableLines(text).replaceAll('\r\n', '\n'), ACTIVE, `seed ${seed}`)
    assert.equal(JSON.parse(printableLines(JSON.stringify(text))), text, `seed ${seed}`)
  }
})
