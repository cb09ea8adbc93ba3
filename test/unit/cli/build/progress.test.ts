import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ProgressLine, progressText } from '../../../../src/cli/build/progress-line.ts'

test('the progress line shows progress, machines and time left', () => {
  assert.equal(
    progressText({ compiles: 50, expected: 100, leftMs: 12_000, running: { pi: 2, here: 1 } }),
    'hybridgrid  [##########..........] 50 of 100 · 2 machines at work · 12 s left',
  )
  assert.equal(progressText({ compiles: 1, expected: null, leftMs: null, running: {} }), 'hybridgrid  1 compile')
})

const IN_FOREGROUND = { isForeground: () => true, beforeSuspension: () => undefined }

test('the line is drawn in the last row and erased afterwards', () => {
  const written: string[] = []
  const line = new ProgressLine({
    ...IN_FOREGROUND,
    write: (text) => written.push(text),
    size: () => ({ rows: 24, columns: 10 }),
  })
  line.show('a longer text than fits')
  line.show('short')
  line.end()
  line.end()
  const [first = '', second = '', end = ''] = written
  assert.ok(first.includes('\u001b[1;23r') && first.includes('a longer…') && !first.includes('text'))
  assert.ok(!second.includes('\u001b[1;23r') && second.includes('\u001b[24;1H'))
  assert.ok(end.includes('\u001b[r') && end.endsWith('\u001b[24;1H\u001b[2K\u001b8'))
  assert.equal(written.length, 3)
  assert.doesNotMatch(written.join(''), /[\r\n]/, 'the cursor stays behind a prompt')
})

test('the line is erased on Ctrl-Z, and is not drawn from the background', () => {
  const written: string[] = []
  let isForeground = true
  let suspend = () => {}
  const line = new ProgressLine({
    write: (text) => written.push(text),
    size: () => ({ rows: 24, columns: 80 }),
    isForeground: () => isForeground,
    beforeSuspension: (listener) => {
      suspend = listener
    },
  })
  line.show('text')
  suspend()
  isForeground = false
  line.show('text')
  line.end()
  assert.equal(written.length, 2)
  assert.ok(written[1]?.includes('\u001b[r'))
})

test('a terminal of a few rows keeps them all', () => {
  const line = new ProgressLine({
    ...IN_FOREGROUND,
    write: () => assert.fail('nothing is drawn'),
    size: () => ({ rows: 3, columns: 80 }),
  })
  line.show('text')
  line.end()
})
