import type { RecordFailure } from '../../base/launcher/record-constants.ts'
import { firstDayOf } from '../../status/history/day-counts.ts'
import { isStats, type Stats } from '../../status/job-listing.ts'
import { briefMiss, briefReason, splitByCause } from '../../status/reasons.ts'
import { sortedByCount } from '../build/build-summary.ts'
import { type Command, JSON_FLAG, option, printResult } from '../command.ts'
import { answered } from '../exit-codes.ts'
import { type Paint, PLAIN } from '../terminal/paint.ts'
import { type TableCell, textTable } from '../terminal/text-table.ts'
import { elapsed } from '../terminal/wording.ts'

export const statsCommand: Command = {
  words: ['stats'],
  summary: 'show where compiles ran, the time saved, and the work done for others',
  flags: [
    option('--today', 'only today'),
    option('--week', 'the last seven days'),
    option('--all', 'since hybridgrid was installed'),
    JSON_FLAG,
  ],
  run: async ({ flags }, context) => {
    const { ask, clock } = context
    const days = flags.today === true ? 1 : flags.week === true ? 7 : undefined
    const from = days === undefined ? undefined : firstDayOf(days, clock.wallTime())
    const isSinceStart = days === undefined && flags.all !== true
    const stats = answered(
      await (isSinceStart ? ask('stats', isStats) : ask('stats-since', isStats, { day: from ?? '' })),
    )
    printResult(context, flags, stats, (paint) => statsTable(stats, paint))
  },
}

export function statsTable(stats: Stats, paint: Paint = PLAIN): string {
  const { calls, compiles, remote, cached, links = 0, linksCached = 0, byMiss, byCache, byPeer, byReason } = stats
  const { compiles: early = 0, used = 0, vainMs = 0 } = stats.ahead ?? {}
  const { started = 0, grouped = 0, used: guessed = 0, unusedMs = 0 } = stats.lookAhead ?? {}
  const { byClient, cpuMsByClient, notRepeated = {} } = stats
  const { cache = 0, peer = 0 } = stats.savedCpuMs
  const sum = (counts: Readonly<Record<string, number>>) => Object.values(counts).reduce((all, count) => all + count, 0)
  const work = (count: number, cpuMs = 0) => `${count} (${elapsed(cpuMs)} of CPU time)`
  const missed = sum(byMiss)
  const total = (text: string, count: string | number): readonly TableCell[] => [
    { text, paint: paint.strong },
    { text: String(count), paint: paint.strong },
  ]
  const parts = (counts: Readonly<Record<string, number>>, label = (name: string) => name) =>
    sortedByCount(counts).map(([name, count]) => [`  ${label(name)}`, String(count)])
  return textTable([
    total('compiler calls', calls),
    total('compiles', compiles),
    ...(links === 0 ? [] : [total('links', links), ['  cached', String(linksCached)]]),
    total('from the cache', withShare(cached, cached + missed)),
    ...parts(byCache, (name) => (name === 'local' ? 'of this machine' : `of ${name}`)),
    ...(stats.noEffect ? [total('hits after a change without effect', stats.noEffect)] : []),
    ...(sum(notRepeated) === 0 ? [] : [total('hits through the node', sum(notRepeated))]),
    ...parts(notRepeated, (code) => NOT_REPEATED[code] ?? code),
    total('not in the cache', missed),
    ...parts(byMiss, briefMiss),
    total('on other machines', remote),
    ...parts(byPeer),
    total('local calls', calls - remote - cached),
    ...parts(splitByCause(byReason, stats.byCause), briefReason),
    ...(early + vainMs === 0 ? [] : [total('compiled on save', early), ...usageRows(used, vainMs, 'saves')]),
    ...(started === 0 ? [] : [total('compiled ahead', started), ...usageRows(guessed, unusedMs, 'compiling ahead')]),
    ...(grouped === 0 ? [] : [['  preprocessed in groups', String(grouped)]]),
    ...(cache + peer === 0
      ? []
      : [
          total('CPU time saved', elapsed(cache + peer)),
          ['  by the cache', elapsed(cache)],
          ['  by other machines', elapsed(peer)],
        ]),
    ...(sum(byClient) === 0 ? [] : [total('compiled for others', work(sum(byClient), sum(cpuMsByClient)))]),
    ...sortedByCount(byClient).map(([name, count]) => [`  ${name}`, work(count, cpuMsByClient[name])]),
  ])
}

/** Why a launcher did not serve a hit by itself. */
const NOT_REPEATED: Readonly<Record<string, string>> = {
  'no-record': 'no record of the call',
  container: 'called from a container',
  'node-state': 'settings or cache changed',
  streams: 'other terminal or jobserver',
  variables: 'a relevant variable changed',
  environment: 'new environment',
  'driver-answer': 'compiler queried again',
  programs: 'other programs in PATH',
  device: 'new device number',
  files: 'files changed',
  outputs: 'outputs not replaceable',
  unchecked: 'a new pack',
  pack: 'sampled, or not fetched in time',
} satisfies Record<RecordFailure | 'no-record', string>

/** What became of compiles that no build had asked for. */
function usageRows(used: number, wastedMs: number, cause: string): readonly (readonly TableCell[])[] {
  return [
    ['  used by builds', String(used)],
    [`  CPU time wasted on ${cause}`, elapsed(wastedMs)],
  ]
}

/** `59 (98 %)`. Rounds down, so that 100 % means no misses at all. */
function withShare(count: number, all: number): string {
  return all === 0 ? String(count) : `${count} (${Math.floor((100 * count) / all)} %)`
}
