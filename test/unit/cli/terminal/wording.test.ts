import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { nearest } from '../../../../src/base/data/nearest.ts'
import { summaryLine } from '../../../../src/cli/build/build-summary.ts'
import { nodeBanner } from '../../../../src/cli/nodes/node-banner.ts'
import { textTable } from '../../../../src/cli/terminal/text-table.ts'
import { counted, duration, elapsed } from '../../../../src/cli/terminal/wording.ts'
import { STATUS } from '../node-status.ts'

suite('the summary of a build', () => {
  test('where its compiles ran, and why some stayed', () => {
    const summary = {
      compiles: 142,
      cached: 20,
      byPlace: { pi: 40, 'fast-box': 76 },
      localReasons: { 'peers-busy': 2, 'configure-test': 4 },
      ms: 0,
    }
    assert.equal(
      summaryLine(summary, 12_345),
      '142 compiles: 20 cached, 76 on fast-box, 40 on pi, 6 here (4 configure tests, 2 because that was quickest) · 12.3 s',
    )
  })

  test('only the busiest machines of a large mesh', () => {
    const byPlace = { a: 1, b: 2, c: 3, d: 4, e: 5, f: 6 }
    assert.match(
      summaryLine({ compiles: 21, cached: 0, byPlace, localReasons: {}, ms: 0 }, 0),
      /: 6 on f, 5 on e, 4 on d, 3 on c, 3 on 2 other machines ·/,
    )
  })

  test('which were too short to send', () => {
    const summary = {
      compiles: 9,
      cached: 0,
      localCauses: { 'too-short': 7 },
      byPlace: {},
      localReasons: { 'peers-busy': 9 },
      ms: 0,
    }
    assert.match(summaryLine(summary, 0), /9 here \(7 too short to send, 2 because that was quickest\)/)
    assert.match(
      summaryLine({ ...summary, localCauses: { 'too-short': 7, 'no-slots': 2 } }, 0),
      /\(7 too short to send, 2 while no other machine took work\)/,
    )
  })

  test('slow peers are not called absent, and errors fit every language', () => {
    const localReasons = { 'no-peers': 7, 'peers-busy': 2, 'preprocess-failed': 1 }
    const summary = { compiles: 10, cached: 0, byPlace: {}, localReasons, localCauses: { 'peers-silent': 7 }, ms: 0 }
    assert.match(
      summaryLine(summary, 0),
      /\(7 while the other machines were slow to answer, 2 because that was quickest, 1 with errors in the source\)/,
    )
  })

  test('what was ready when it began', () => {
    const summary = { compiles: 9, cached: 9, ahead: 7, byPlace: {}, localReasons: {}, ms: 0 }
    assert.equal(summaryLine(summary, 900), '9 compiles: 9 cached (7 compiled on save) · 900 ms')
  })

  test('omits empty counts', () => {
    assert.equal(
      summaryLine({ compiles: 0, cached: 0, byPlace: {}, localReasons: {}, ms: 0 }, 40),
      'no compiles · 40 ms',
    )
    assert.equal(
      summaryLine({ compiles: 1, cached: 0, byPlace: { pi: 1 }, localReasons: {}, ms: 0 }, 999),
      '1 compile: 1 on pi · 999 ms',
    )
    const localReasons = { a: 5, b: 4, c: 3, d: 2, 'e-f': 1 }
    assert.equal(
      summaryLine({ compiles: 15, cached: 0, byPlace: {}, localReasons, ms: 0 }, 61_000),
      '15 compiles: 15 here (5 a, 4 b, 3 c, 2 d, …) · 1 min 1 s',
    )
  })
})

suite('the banner of a node', () => {
  test('where it is', () => {
    assert.equal(
      nodeBanner(STATUS, { port: 9000, httpPort: 8080 }),
      'node pi is running\n  id      12D3\n  nodes   port 9000\n  status  http://127.0.0.1:8080/\n  slots   4\n',
    )
  })

  test('which port it took instead', () => {
    const banner = nodeBanner({ ...STATUS, httpPort: 41_234, httpHost: '::1' }, { port: 0, httpPort: 8080 })
    assert.match(banner, /^ {2}status {2}http:\/\/\[::1\]:41234\/ \(8080 is taken\)$/m)
    assert.match(banner, /^ {2}nodes {3}port 9000$/m)
  })

  test('that mDNS is off, and compiles are not confined', () => {
    const banner = nodeBanner({ ...STATUS, mdns: false, sandboxMissing: 'no namespaces' }, STATUS)
    assert.match(banner, /mDNS is off/)
    assert.match(banner, /not sandboxed \(no namespaces\): see `hg doctor`/)
  })
})

suite('formatting', () => {
  test('durations', () => {
    assert.deepEqual([0, 59_000, 61_000, 7_260_000, 90_000_000].map(duration), [
      '0 s',
      '59 s',
      '1 min 1 s',
      '2 h 1 min',
      '1 d 1 h',
    ])
    assert.deepEqual([0.4, 999, 1000, 59_940, 60_000].map(elapsed), ['0 ms', '999 ms', '1.0 s', '59.9 s', '1 min 0 s'])
    assert.deepEqual([counted(1, 'peer'), counted(2, 'peer')], ['1 peer', '2 peers'])
  })

  test('tables', () => {
    assert.equal(
      textTable([
        ['a', 'bb', 'c'],
        ['aaa', 'b', 'cc'],
      ]),
      'a    bb  c\naaa  b   cc\n',
    )
  })

  test('what was meant by a slip of the hand', () => {
    assert.equal(nearest('peesr', ['peers', 'jobs']), 'peers')
    assert.equal(nearest('stat', ['start', 'stop', 'status']), 'start')
    assert.equal(nearest('xyz', ['peers', 'jobs']), undefined)
    assert.equal(nearest('ab', ['c']), undefined)
  })
})
