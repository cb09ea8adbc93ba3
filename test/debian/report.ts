import { percent } from '../builds/verdict.ts'
import { PREPROCESSING, QUERY } from './compile-time.ts'
import type { BuildTimes, Rebuilt } from './rebuild.ts'
import type { Result } from './results.ts'
import { type Conditions, describeConditions } from './trial.ts'

/** Shares of compile CPU time. */
export interface Shares {
  /** Of the mesh build without its configure tests: what the worker compiled, and what it could have. */
  readonly onWorker: number
  readonly distributable: number
  /** Of the plain build: what no compiler had to do again in the third. */
  readonly cached: number
}

const SHARE_GOAL = 0.97
/** In preprocessed mode, gcc's LTO and sources with warnings stay local, and clang's debug information is not cached. */
const PREPROCESSED_GOAL = 0.25
const CONFIGURE_TEST = 'configure-test'
/** The client compiled these because the worker was busy or still fetching a program, or did so for the worker. */
const DISTRIBUTABLE = ['peers-busy', 'overdue', 'toolchain-in-transit', PREPROCESSING]
const REASONS_SHOWN = 12

export function sharesOf(builds: readonly Rebuilt[]): Shares {
  const sum = (seconds: (build: Rebuilt) => number) => builds.reduce((total, build) => total + seconds(build), 0)
  const local = ({ local: times }: BuildTimes, except: readonly string[]) =>
    Object.entries(times).reduce((total, [reason, { seconds }]) => total + (except.includes(reason) ? 0 : seconds), 0)
  const onWorker = sum(({ mesh }) => mesh.workerSeconds)
  const all = onWorker + sum(({ mesh }) => local(mesh, [CONFIGURE_TEST, QUERY])) || 1
  const again = sum(({ cache }) => cache.workerSeconds + local(cache, [QUERY]))
  const plain = sum(({ compileSeconds, cache }) => compileSeconds - (cache.local[QUERY]?.seconds ?? 0))
  return {
    onWorker: onWorker / all,
    distributable: 1 - sum(({ mesh }) => local(mesh, [CONFIGURE_TEST, QUERY, ...DISTRIBUTABLE])) / all,
    cached: Math.max(0, 1 - again / plain),
  }
}

export function meetsGoals(
  builds: readonly Rebuilt[],
  { noNamespaces }: Pick<Conditions, 'noNamespaces'> = {},
): boolean {
  const { onWorker, distributable, cached } = sharesOf(builds)
  const hasShares = noNamespaces ? onWorker >= PREPROCESSED_GOAL : Math.min(distributable, cached) >= SHARE_GOAL
  return builds.every(({ differences }) => differences.length === 0) && hasShares
}

/** One line for a package, and one more for each difference. */
export function describeResult(result: Result): string {
  const title = `${result.trial.name} (${describeConditions(result.trial)})`
  if ('passedOver' in result) return `${title}: passed over, ${result.passedOver}`
  const { rebuilt } = result
  const { onWorker, distributable, cached } = sharesOf([rebuilt])
  const { packages, objects } = rebuilt.compared
  const hasComparedFiles = rebuilt.oracle !== 'nothing' && packages + objects > 0
  const facts = [
    rebuilt.differences.length > 0 ? 'DIFFERS' : hasComparedFiles ? 'equal' : 'no files compared',
    rebuilt.oracle !== 'packages' && `not reproducible, compared: ${rebuilt.oracle}`,
    rebuilt.exitCode !== 0 && 'fails without hgbuild too',
    `${rebuilt.compileSeconds.toFixed(1)} s of compiles`,
    `${percent(onWorker)} on the worker`,
    `${percent(distributable)} distributable`,
    `${percent(cached)} cached`,
  ]
  const [mesh, cache] = [reasons([result], 'mesh')[0], reasons([result], 'cache')[0]]
  const largest = [
    distributable < SHARE_GOAL && mesh && `local: ${mesh.reason}`,
    cached < SHARE_GOAL && cache && `not cached: ${cache.reason}`,
  ]
  return [`${title}: ${facts.filter(Boolean).join(', ')}`, ...largest.filter(Boolean), ...rebuilt.differences].join(
    '\n  ',
  )
}

/** The totals, and the reasons for what was not distributed or cached, largest first. */
export function describeTotals(results: readonly Result[]): string {
  const done = results.filter((result) => 'rebuilt' in result)
  const builds = done.map(({ rebuilt }) => rebuilt)
  const count = (holds: (build: Rebuilt) => boolean) => builds.filter(holds).length
  const sum = (value: (build: Rebuilt) => number) => builds.reduce((total, build) => total + value(build), 0)
  const under = (holds: (conditions: Conditions) => boolean) => done.filter(({ trial }) => holds(trial)).length
  const passedOver = Map.groupBy(
    results.filter((result) => 'passedOver' in result),
    (result) => result.passedOver,
  )
  const { onWorker, distributable, cached } = sharesOf(builds)
  const list = (build: 'mesh' | 'cache') =>
    reasons(results, build)
      .slice(0, REASONS_SHOWN)
      .map(({ reason, seconds, most }) => `  ${seconds.toFixed(1).padStart(7)} s  ${reason} (most in ${most})`)
  return [
    `${done.length} packages, tried at ${[...new Set(done.map(({ revision }) => revision))].join(', ')}`,
    `  Debian 13: ${under(({ suite }) => suite === 'trixie')}, clang: ${under(({ compiler }) => compiler === 'clang')}, LTO: ${under(({ lto }) => lto)}, serial: ${under(({ jobs }) => jobs === 1)}, ordinary user: ${under(({ asUser }) => asUser)}, worker without a compiler: ${under(({ bareWorker }) => bareWorker)}`,
    `  fail without hgbuild too: ${count(({ exitCode }) => exitCode !== 0)}, compared by objects: ${count(({ oracle }) => oracle === 'objects')}, set aside: ${count(({ oracle }) => oracle === 'nothing')}`,
    `  compared: ${sum(({ compared }) => compared.packages)} binary packages, ${sum(({ compared }) => compared.objects)} objects, ${sum(({ compared }) => compared.messages)} lines of messages`,
    ...[...passedOver].map(([why, these]) => `  passed over because ${why}: ${these.length}`),
    `builds that differ: ${count(({ differences }) => differences.length > 0)}`,
    `compile CPU time of the plain builds: ${Math.round(sum(({ compileSeconds }) => compileSeconds))} s`,
    `distributable: ${percent(distributable)}, on the worker: ${percent(onWorker)}; the rest:`,
    ...list('mesh'),
    `cached: ${percent(cached)}; the rest:`,
    ...list('cache'),
  ].join('\n')
}

interface Reason {
  readonly reason: string
  readonly seconds: number
  /** The package that has most of it. */
  readonly most: string
}

function reasons(results: readonly Result[], build: 'mesh' | 'cache'): readonly Reason[] {
  const parts = results.flatMap((result) => {
    if (!('rebuilt' in result)) return []
    const { local, workerSeconds } = result.rebuilt[build]
    const all = Object.entries(build === 'cache' ? { ...local, 'on the worker': { seconds: workerSeconds } } : local)
    return all
      .filter(([reason]) => reason !== QUERY)
      .filter(([reason]) => build === 'cache' || ![CONFIGURE_TEST, ...DISTRIBUTABLE].includes(reason))
      .map(([reason, { seconds }]) => ({ reason, seconds, most: result.trial.name }))
  })
  const largestFirst = (one: Reason, other: Reason) => other.seconds - one.seconds
  return [...Map.groupBy(parts.sort(largestFirst), ({ reason }) => reason)]
    .map(([reason, these]) => ({
      reason,
      seconds: these.reduce((total, { seconds }) => total + seconds, 0),
      most: these[0]?.most ?? '',
    }))
    .filter(({ seconds }) => seconds > 0)
    .sort(largestFirst)
}
