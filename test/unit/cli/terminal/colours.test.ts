import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stripVTControlCharacters } from 'node:util'
import { cacheTable } from '../../../../src/cli/commands/cache.ts'
import { shownFinding } from '../../../../src/cli/commands/doctor.ts'
import { jobsTable } from '../../../../src/cli/commands/jobs.ts'
import { shownLine } from '../../../../src/cli/commands/node-logs.ts'
import { statusTable } from '../../../../src/cli/commands/node-status.ts'
import { peersTable } from '../../../../src/cli/commands/peers.ts'
import { statsTable } from '../../../../src/cli/commands/stats.ts'
import { whyText } from '../../../../src/cli/commands/why.ts'
import { type Paint, PLAIN, paintFor } from '../../../../src/cli/terminal/paint.ts'
import { workerList } from '../../../../src/status/snapshot.ts'
import { announcementOf } from '../../scheduler/peers/announcements.ts'
import { STATUS } from '../node-status.ts'

test('a terminal has colours, but not a pipe, nor where they are not wanted or not there', () => {
  assert.notEqual(paintFor(80, { TERM: 'xterm' }), PLAIN)
  assert.notEqual(paintFor(80, { NO_COLOR: '' }), PLAIN) // As no-color.org has it.
  for (const paint of [paintFor(undefined, {}), paintFor(80, { NO_COLOR: '1' }), paintFor(80, { TERM: 'dumb' })]) {
    assert.equal(paint, PLAIN)
  }
})

const JOB = {
  id: 1,
  build: null,
  startedAt: 0,
  subject: 'main.c',
  compile: true,
  peer: null,
  way: null,
  cache: null,
  reason: 'no-peers',
  miss: 'first-time',
  phases: { totalMs: 12 },
}
const COUNTS = {
  byMiss: { 'first-time': 1 },
  byCache: { local: 1 },
  byPeer: { pi: 1 },
  savedCpuMs: {},
  byClient: {},
  cpuMsByClient: {},
  ahead: {},
  byReason: { 'no-peers': 1 },
}
const WORKERS = workerList({
  self: { id: 'me', announcement: announcementOf({ name: 'desk', failing: true }), latencyMs: undefined },
  peers: [],
  coordinator: undefined,
})
const CACHE = {
  ...{ folder: '/cache', bytes: 1, maxBytes: 2, records: 0, blobs: 1, results: 1, hits: 1, misses: 1 },
  ...{ evicted: 0, dropped: 0, unwritten: 0, loaded: true },
}

/** What each command shows to people. */
const SHOWN: Readonly<Record<string, (paint?: Paint) => string>> = {
  peers: (paint) => peersTable(WORKERS, 80, paint),
  'peers, on a wide terminal': (paint) => peersTable(WORKERS, 400, paint),
  stats: (paint) => statsTable({ calls: 3, compiles: 3, remote: 1, cached: 1, ...COUNTS }, paint),
  jobs: (paint) => jobsTable([JOB, { ...JOB, peer: 'pi' }, { ...JOB, cache: 'pi' }, { ...JOB, exitCode: 1 }], 0, paint),
  why: (paint) => whyText(JOB, 0, paint),
  doctor: (paint) => shownFinding({ check: 'ports', verdict: 'warn', found: 'taken: 9000', todo: 'free it' }, paint),
  'node status': (paint) => statusTable(STATUS, 0, paint),
  'node logs': (paint) => shownLine('{"level":40,"time":0,"msg":"a peer was lost","peer":"pi"}', paint),
  'cache stats': (paint) => cacheTable(CACHE, paint),
}

for (const [command, shown] of Object.entries(SHOWN)) {
  test(`\`hg ${command}\` says the same with colours and without`, () => {
    const coloured = shown(paintFor(80, {}))
    assert.notEqual(coloured, shown())
    assert.equal(stripVTControlCharacters(coloured), shown())
  })
}
