import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LOCAL_CAUSES } from '../../../src/action/local-reason.ts'
import { statsTable } from '../../../src/cli/commands/stats.ts'
import { JobLog } from '../../../src/execution/calls/job-log.ts'
import { countsOf, statsOf } from '../../../src/status/history/day-counts.ts'
import { stats } from '../../../src/status/job-listing.ts'

const NONE = {
  calls: 0,
  compiles: 0,
  remote: 0,
  cached: 0,
  byMiss: {},
  byCache: {},
  byPeer: {},
  byReason: {},
  savedCpuMs: {},
  byClient: {},
  cpuMsByClient: {},
  ahead: {},
}

function line(stats: Partial<Parameters<typeof statsTable>[0]>, begin: string): string | undefined {
  const lines = statsTable({ ...NONE, ...stats }).split('\n')
  return lines.find((each) => each.startsWith(begin))?.replace(/(\S) {2,}/, '$1 | ')
}

test('compiles on save are listed only if there were any', () => {
  const ahead = { compiles: 12, used: 9, vainMs: 3_400 }
  assert.equal(line({ ahead }, 'compiled on save'), 'compiled on save | 12')
  assert.equal(line({ ahead }, '  used'), '  used by builds | 9')
  assert.equal(line({ ahead }, '  CPU'), '  CPU time wasted on saves | 3.4 s')
  assert.equal(line({ ahead: {} }, 'compiled on save'), undefined)
})

test('the cache has a rate once it was asked', () => {
  assert.equal(line({}, 'from the cache'), 'from the cache | 0')
  assert.equal(line({ cached: 1 }, 'from the cache'), 'from the cache | 1 (100 %)')
  const most = { cached: 399, byMiss: { 'first-time': 1 } }
  assert.equal(line(most, 'from the cache'), 'from the cache | 399 (99 %)')
  assert.equal(line(most, 'not in the cache'), 'not in the cache | 1')
  assert.equal(line(most, '  first time'), '  first time | 1')
})

test('local calls are counted by their cause, since the node started and by day', () => {
  const jobs = new JobLog()
  const records = [LOCAL_CAUSES.slots, LOCAL_CAUSES.slots, LOCAL_CAUSES.brief, LOCAL_CAUSES.slower].map((cause) => ({
    build: undefined,
    startedAt: 0,
    subject: 'a.c',
    compile: true,
    place: { at: 'local', reason: 'peers-busy', cause } as const,
    phases: { totalMs: 1 },
  }))
  for (const record of records) jobs.add(record)
  const ofDays = statsOf(countsOf(records).map(([, kind, name, count]) => [kind, name, count]))
  for (const each of [stats(jobs.totals), ofDays]) {
    assert.deepEqual([each.byReason, each.byCause], [{ 'peers-busy': 4 }, { 'no-slots': 2, 'too-short': 1 }])
    assert.match(
      statsTable(each),
      /^local calls +4\n {2}no other machine took work +2\n {2}quickest here +1\n {2}too short to send +1$/m,
    )
  }
})
