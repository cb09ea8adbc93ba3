import { opendir } from 'node:fs/promises'
import type { BuildStarter } from '../agent/build-launcher.ts'
import { withDeadline } from '../base/async/deadline.ts'
import type { Clock } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import { errnoOf } from '../base/errors.ts'
import { seesAll } from '../base/files/path-states.ts'
import type { CacheMaintenance } from '../cache/cache.ts'
import { MAINTENANCE_TASKS, type MaintenanceTask } from '../cache/store/cache-maintenance.ts'
import type { JobLog } from '../execution/calls/job-log.ts'
import { isNamedDestinations } from '../execution/privacy/named-destinations.ts'
import type { Privacy } from '../execution/privacy/privacy.ts'
import type { Speculator } from '../look-ahead/speculation/speculator.ts'
import type { LoadInterest } from '../scheduler/peers/load-interest.ts'
import type { AheadStatus } from '../status/ahead-status.ts'
import { progressOf } from '../status/build-progress.ts'
import { cacheStatus } from '../status/cache-listing.ts'
import { describeHeader, rankHeaders } from '../status/header-costs.ts'
import type { BuildRecorder } from '../status/history/build-recorder.ts'
import { BUILDS_LISTED_MAX } from '../status/history/builds.ts'
import type { History } from '../status/history/history.ts'
import { JOBS_LISTED_MAX, type LastCall, stats } from '../status/job-listing.ts'
import type { LostPeers } from '../status/lost-peers.ts'
import type { MeshActivity } from '../status/mesh-activity.ts'
import { buildSummary, type NodeFacts, nodeStatus, type SeenMesh, workerList } from '../status/snapshot.ts'
import type { UnidentifiedList } from '../status/toolchain-listing.ts'
import type { ToolClient } from '../tools/definition.ts'
import { TOOLS } from '../tools/registry.ts'
import type { AheadPart } from './make-ahead.ts'
import type { Compilers } from './make-compilers.ts'

/**
 * How long a report waits for unfinished calls: on a busy node a build may end before its last call is recorded.
 * Calls that outlive their build are left out.
 */
const COUNTED_MAX_MS = 300
/** How much longer it waits for a call whose launcher has exited. Its record may need the answer of a slow peer. */
const EXITED_MAX_MS = 3_000

export interface AnswersComponents {
  readonly facts: () => NodeFacts
  readonly mesh: () => SeenMesh
  readonly lost: Pick<LostPeers, 'missing' | 'during'>
  readonly jobs: JobLog
  readonly history: History
  readonly recorder: Pick<BuildRecorder, 'begin' | 'end' | 'explainLast'>
  readonly lastCall: (name: string) => Promise<LastCall | null>
  readonly privacy: Pick<Privacy, 'buildBegins' | 'buildEnded'>
  readonly activity: Pick<MeshActivity, 'since'>
  readonly loadInterest: Pick<LoadInterest, 'freshLoads' | 'renew'>
  readonly cache: CacheMaintenance
  readonly toolchains: { unidentified(): UnidentifiedList } & Pick<
    Compilers,
    'noteInterest' | 'identifyAll' | 'isListed'
  >
  /** Undefined if ahead-of-time compilation is off. */
  readonly ahead: AheadPart | undefined
  readonly speculator?:
    | Pick<Speculator, 'buildBegins' | 'buildEnded' | 'compilesLeft' | 'leftCoresIdle' | 'totals'>
    | undefined
  readonly tools?: Pick<ToolClient, 'buildBegins'> | undefined
  /** Starts to look for nearby machines, so that the summary can name them. */
  readonly lookAround: () => void
  readonly clock: Clock
  readonly nameOf: (peer: string) => string
  readonly builds: Pick<BuildStarter, 'remember'>
  /** Stops the node once the reply has been sent. */
  readonly stop: () => void
}

/** Handlers for the requests that `hg` and `hgbuild` send over the local socket, by request name. */
export function answers(components: AnswersComponents): ReadonlyMap<string, (args: unknown) => unknown> {
  const { clock, facts, mesh, lost, jobs, history, recorder, privacy, activity, loadInterest, cache } = components
  const { toolchains, ahead, speculator, tools, nameOf, lastCall, builds, stop, lookAround } = components
  const counted = (build: string): Promise<void> =>
    withDeadline(clock, COUNTED_MAX_MS, undefined, () => jobs.over(build))
      .catch(() => withDeadline(clock, EXITED_MAX_MS, undefined, () => jobs.exitedCallsCounted(build)))
      .catch(() => undefined)
  let endedBuilds: Promise<unknown> = Promise.resolve()
  /** A quiet build exits before all its calls are counted, so a report that follows it has to wait for them. */
  const report = (answer: (args: unknown) => unknown) => (args: unknown) => endedBuilds.then(() => answer(args))
  const handlers: Record<string, (args: unknown) => unknown> = {
    status: () => nodeStatus(facts(), mesh()),
    peers: async () => {
      toolchains.noteInterest()
      await loadInterest.freshLoads()
      return workerList(mesh())
    },
    'lost-peers': () => lost.missing(),
    stats: report(() => stats(jobs.totals, ahead?.ahead.totals, speculator?.totals)),
    'stats-since': report((args) => history.stats(text(args, 'day'))),
    jobs: report((args) =>
      history.jobsSince(0, Math.min(wholeNumber(args, 'last') ?? JOBS_LISTED_MAX, JOBS_LISTED_MAX)),
    ),
    'last-compile': report((args) => lastCall(text(args, 'source') ?? '')),
    'explain-build': report((args) => recorder.explainLast(wholeNumber(args, 'number'))),
    builds: report((args) => history.numberedBuilds(Math.min(wholeNumber(args, 'last') ?? 1, BUILDS_LISTED_MAX))),
    headers: report((args) => rankHeaders({ history, memory: ahead?.memory }, text(args, 'folder'))),
    header: report((args) =>
      describeHeader({ history, memory: ahead?.memory }, includesIn, text(args, 'header') ?? ''),
    ),
    activity: (args) => activity.since(wholeNumber(args, 'since') ?? 0),
    build: report((args) => history.build(buildIn(args)) ?? null),
    'build-jobs': report((args) => history.jobsOf(buildIn(args), JOBS_LISTED_MAX)),
    'build-commands': report((args) => history.commandsOf(buildIn(args))),
    'build-progress': (args) => progressOf(history.build(buildIn(args)), jobs.running(), nameOf, clock.wallTime()),
    'build-begins': (args) => {
      const [id = '', command = '', cwd = ''] = ['build', 'command', 'cwd'].map((name) => text(args, name))
      const compilesLeft = () => speculator?.compilesLeft(id)
      if (id !== '') recorder.begin({ id, command, cwd, compilesLeft }, wholeNumber(args, 'startedAt'))
      if (id !== '' && field(args, 'cachesCommands') === true) jobs.commands.begin(id)
      const named = field(args, 'destinations')
      privacy.buildBegins(id, texts(args, 'keptLocal'), {
        cwd,
        words: texts(args, 'words'),
        named: isNamedDestinations(named) ? named : undefined,
      })
      ahead?.builds.begins(id)
      if (id !== '' && cwd !== '')
        speculator?.buildBegins(id, { words: texts(args, 'words'), cwd, variables: texts(args, 'variables') })
      if (cwd !== '') ahead?.ahead.buildBegins(cwd)
      ahead?.ahead.keptLocal(texts(args, 'keptLocal'))
      tools?.buildBegins?.(args)
      lookAround()
      loadInterest.renew() // Refreshes the peers' load before the first compile.
      return {}
    },
    'build-ended': (args) => {
      const pending = counted(buildIn(args))
      endedBuilds = endedBuilds.then(() => pending)
      const lookAhead = speculator?.buildEnded(buildIn(args))
      recorder.end(buildIn(args), wholeNumber(args, 'exitCode') ?? null, { lookAhead })
      privacy.buildEnded(buildIn(args))
      ahead?.builds.ended(buildIn(args))
      return {}
    },
    'remember-build': (args) => {
      builds.remember(args)
      return {}
    },
    'build-summary': async (args) => {
      const build = buildIn(args)
      await counted(build)
      const begun = history.build(build)
      const losses = begun === undefined ? [] : lost.during(begun)
      const commands = jobs.commands.of(build)
      return {
        ...buildSummary(jobs.build(build), 0),
        ...(commands?.count && { commands: commands.count, commandsCached: commands.cached }),
        ...(losses.length > 0 && { lost: losses }),
        ...(speculator?.leftCoresIdle(build) && { leftCoresIdle: true }),
      }
    },
    sees: (args) => seesAll(texts(args, 'places')),
    'can-read': async (args) => ({ refused: await directoryRefusal(clock, text(args, 'directory') ?? '') }),
    ahead: () => aheadStatus(ahead),
    'ahead-words': (args) => ahead?.news.since(wholeNumber(args, 'after'), NEWS_WAIT_MS) ?? null,
    'were-compilers-listed': () => toolchains.isListed(),
    'identify-compilers': () => toolchains.identifyAll().then(() => ({})),
    'unidentified-compilers': () => toolchains.unidentified(),
    'show-hint': hintsShownOnce(),
    'cache-stats': report(() => cacheStatus(cache.stats(), jobs.totals)),
    'cache-begin': (args) => cache.begin(maintenanceTaskOf(args)),
    'cache-progress': () => cache.progress(),
    stop: (args) => {
      const stopping = (wholeNumber(args, 'pid') ?? process.pid) === process.pid // The pid may be another node's.
      if (stopping) stop()
      return { stopping }
    },
  }
  return new Map(Object.entries(handlers))
}

/** Long-poll time. Shorter than the request timeout of `hg`, and short enough that Ctrl-C feels responsive. */
const NEWS_WAIT_MS = 1_000

function aheadStatus(part: AheadPart | undefined): AheadStatus {
  return {
    on: part !== undefined,
    folders: part?.watches.size ?? 0,
    refused: part?.watches.refused ?? null,
    running: part?.ahead.running ?? 0,
  }
}

/** Defaults to `verify`, which is always harmless. */
function maintenanceTaskOf(args: unknown): MaintenanceTask {
  return MAINTENANCE_TASKS.find((chore) => chore === text(args, 'chore')) ?? 'verify'
}

function text(args: unknown, name: string): string | undefined {
  const value = field(args, name)
  return typeof value === 'string' ? value : undefined
}

function buildIn(args: unknown): string {
  return text(args, 'build') ?? ''
}

function texts(args: unknown, name: string): readonly string[] {
  const value = field(args, name)
  return Array.isArray(value) ? value.map(String) : []
}

function wholeNumber(args: unknown, name: string): number | undefined {
  const value = field(args, name)
  return typeof value === 'number' && Number.isInteger(value) ? value : undefined
}

function field(args: unknown, name: string): unknown {
  return typeof args === 'object' && args !== null && name in args ? Reflect.get(args, name) : undefined
}

/** Hints differ only when the mesh or the project changes. */
const HINTS_MAX = 32

function hintsShownOnce(): (args: unknown) => { readonly isNew: boolean } {
  const shown = lruCache<string, true>(HINTS_MAX)
  return (args) => {
    const hint = text(args, 'hint')
    const isNew = hint !== undefined && shown.get(hint) === undefined
    if (isNew) shown.set(hint, true)
    return { isNew }
  }
}

/** On macOS the call blocks while a permission prompt is open. Shorter than the request timeout of `hg`. */
const ANSWER_MAX_MS = 3_000

/** Why this process cannot list a directory; null if it can. */
async function directoryRefusal(clock: Clock, directory: string): Promise<string | null> {
  try {
    await withDeadline(clock, ANSWER_MAX_MS, undefined, async () => (await opendir(directory)).close())
    return null
  } catch (error) {
    return errnoOf(error) || 'no answer from the system'
  }
}

function includesIn(path: string): readonly string[] {
  return Object.values(TOOLS).flatMap((tool) => tool.includesIn?.(path) ?? [])
}
