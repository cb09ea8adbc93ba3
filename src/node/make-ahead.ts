import { rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { pause, repeat } from '../base/async/repeat.ts'
import type { Clock } from '../base/clock.ts'
import { allowsRemote } from '../base/data/switches.ts'
import { messageOf } from '../base/errors.ts'
import { ifThere, namesIn } from '../base/files/if-there.ts'
import { WATCH_PAUSE_MS } from '../base/limits/ahead-limits.ts'
import { FROM_LATER_VERSION, openTables } from '../base/state/tables-file.ts'
import { findParent } from '../base/system/parent-processes.ts'
import type { JobLog } from '../execution/calls/job-log.ts'
import type { PlanningComponents } from '../execution/planning/components.ts'
import { systemMarkerFiles } from '../execution/privacy/marker.ts'
import { recordsIn } from '../execution/privacy/record-file.ts'
import { SourceRecords } from '../execution/privacy/source-records.ts'
import { createRemoteCompile, type RemoteCompile } from '../execution/remote/remote-compile.ts'
import { compileGuess } from '../execution/serving/compile-in-place.ts'
import type { ServingComponents } from '../execution/serving/components.ts'
import { Ahead, type AheadComponents } from '../look-ahead/ahead/ahead.ts'
import { BuildMemory } from '../look-ahead/ahead/build-memory.ts'
import { BuildsUnderWay } from '../look-ahead/ahead/builds-under-way.ts'
import { createCompileAhead, type OwnCore, peersFor } from '../look-ahead/ahead/compile-ahead.ts'
import type { OwnSlots } from '../look-ahead/ahead/idle-job.ts'
import { AheadNews } from '../look-ahead/ahead/news.ts'
import { PAST_COMPILE_TABLES } from '../look-ahead/ahead/past-compile.ts'
import { beforeSave, ProjectFolders } from '../look-ahead/ahead/project-folders.ts'
import { Watches } from '../look-ahead/ahead/watches.ts'
import { Speculator, type SpeculatorComponents } from '../look-ahead/speculation/speculator.ts'
import { inProcessSessions } from '../protocols/in-process-sessions.ts'
import type { LoadInterest } from '../scheduler/peers/load-interest.ts'
import type { JobMemory } from '../scheduler/placing/job-costs.ts'
import { toolchainProcesses } from '../toolchain/toolchain-process.ts'
import type { Worker } from '../worker/worker.ts'
import { askBattery } from './machine/battery.ts'
import type { SharedCache } from './make-cache.ts'
import type { NodeBasics } from './node-basics.ts'

/** How often to check for directories that have not been built for a long time. */
const DIRECTORY_CHECK_MS = 3_600_000

export interface AheadParts {
  readonly client: PlanningComponents &
    ServingComponents &
    Pick<AheadComponents, 'dispatcher'> & {
      readonly memory: Pick<JobMemory, 'estimate'>
    }
  readonly loadInterest: Pick<LoadInterest, 'during'>
  readonly quiet: SharedCache['quiet']
  /** Called whenever the totals change. */
  readonly counted: AheadComponents['counted']
  /** This node's own worker, for compiles that may run locally. */
  readonly own: OwnSlots & {
    readonly worker: Pick<Worker, 'serve' | 'running'>
    readonly slots: OwnCore['slots']
    readonly takesTrees: boolean
  }
}

/** The components of ahead-of-time compilation that the rest of the node uses. */
export interface AheadPart {
  readonly ahead: Ahead
  readonly builds: BuildsUnderWay
  readonly memory: Pick<BuildMemory, 'named' | 'below' | 'reads' | 'pastReads'>
  readonly news: AheadNews
  readonly watches: Pick<Watches, 'size' | 'refused'>
}

/**
 * Records builds, watches their directories, and recompiles what a saved file affects. Returns undefined if the feature
 * is off, and on Windows, whose paths `BuildMemory` does not support.
 */
export function startAhead(basics: NodeBasics, parts: AheadParts): AheadPart | undefined {
  const { clock, log, stateDirectory, settings, stops } = basics
  if (process.platform === 'win32') return undefined
  const pastCompilesFile = join(stateDirectory, 'recipes.sqlite')
  // A node that does not compile ahead misses the builds with --no-remote. One that such a build starts would look for
  // saved files before it hears of that build.
  const isStale = settings.ahead === 'off' || !allowsRemote(Object.entries(process.env))
  if ((isStale && !discardPastCompiles(pastCompilesFile, log)) || settings.ahead === 'off') return undefined
  const { client, loadInterest, quiet, own, counted } = parts
  // Past compiles in a file that cannot be changed would outlast a build with --no-remote, and a later node would use them.
  const unavailable = (why: string) => {
    log.warn('past compiles are not saved', { file: pastCompilesFile, why })
    if (why !== FROM_LATER_VERSION) discardPastCompiles(pastCompilesFile, log)
  }
  const memory = new BuildMemory({
    clock,
    log,
    quiet,
    database: openTables(pastCompilesFile, PAST_COMPILE_TABLES, log, unavailable),
    built: () => watchFolders(),
  })
  const inPlace = own.takesTrees ? undefined : own
  const { realPath } = systemMarkerFiles
  const compileAhead = createCompileAhead({ ...client, inPlace, usesOwnCores: settings.ahead === 'all', realPath })
  const compile: typeof compileAhead = (...compile) => loadInterest.during(() => compileAhead(...compile))
  const builds = new BuildsUnderWay({ clock, quiet })
  const news = new AheadNews({ clock })
  const memoryFor = (source: string) => client.memory.estimate({ source })
  const projectOf = (folder: string) => client.privacy.projectOf(folder)
  const ahead = new Ahead({
    clock,
    log,
    memory,
    beforeSave: (path) => beforeSave(basics.table, path),
    projectOf,
    dispatcher: client.dispatcher,
    own: settings.ahead === 'all' ? own : undefined,
    peersFor: (pastCompile) => peersFor(client, pastCompile),
    compile,
    builds,
    news,
    onBattery: () => askBattery(toolchainProcesses),
    memoryFor,
    counted,
  })
  const folders = new ProjectFolders({
    memory,
    writtenAt: (path) => {
      const found = client.treeFiles.stat(path)
      return typeof found === 'object' ? found.mtimeMs : undefined
    },
    createdAt: (folder) => ifThere(() => statSync(folder, { throwIfNoEntry: false })?.birthtimeMs) ?? 0,
    saved: (path, at) => ahead.saved(path, at),
  })
  const watches = new Watches({
    clock,
    log,
    watchFolder: basics.folderWatcher.watch,
    changed: (path) => folders.changed(path),
    vanished: () => void pauseWatching(),
  })
  const stopping = new AbortController()
  const watchFolders = () => (stopping.signal.aborted ? undefined : folders.watch(watches))
  /** The rest of the project probably follows, and inotify would wake us for each file. Real saves are found again later. */
  async function pauseWatching(): Promise<void> {
    if (process.platform !== 'linux') return
    watches.stop()
    ahead.forgetSaves()
    await pause(clock, WATCH_PAUSE_MS, stopping.signal)
    watchFolders()
  }
  basics.flushes.add(() => memory.written())
  memory.start()
  watchFolders()
  ahead.start()
  const looking = repeat(clock, { everyMs: DIRECTORY_CHECK_MS, stopping: stopping.signal }, watchFolders)
  stops.add(async () => {
    stopping.abort()
    watches.stop()
    await Promise.all([ahead.stop(), looking])
    await memory.stop()
    if (memory.hasFailedToForget) discardPastCompiles(pastCompilesFile, log)
  })
  return { ahead, builds, memory, news, watches }
}

/** Starts looking ahead of running builds, which works on every system. Undefined if the feature is off. */
export function startSpeculator(
  { settings, stops }: NodeBasics,
  components: Omit<SpeculatorComponents, 'buildFiles' | 'earlierBuilds' | 'compileInPlace'>,
  ahead: AheadPart | undefined,
): Speculator | undefined {
  if (settings.ahead === 'off') return undefined
  const { treeFiles, privacy } = components
  const earlierBuilds = ahead && {
    named: (output: string) => ahead.memory.named(output),
    below: (folder: string) => ahead.memory.below(folder),
    reads: (path: string) => ahead.memory.reads(path),
    projectOf: (folder: string) => privacy.projectOf(folder),
  }
  const { stat, read } = treeFiles
  const buildFiles = { stat, read, names: namesIn, realPath: systemMarkerFiles.realPath }
  const speculator = new Speculator({
    ...components,
    buildFiles,
    earlierBuilds,
    findParent,
    compileInPlace: (...guess) => compileGuess(components, ...guess),
  })
  stops.add(() => speculator.stop())
  return speculator
}

/** Records private sources even while looking ahead is off, because a later node may have it on. */
export function startSourceRecords({ clock, log, stateDirectory, stops }: NodeBasics, jobs: JobLog): SourceRecords {
  const sources = new SourceRecords({ clock, log, open: recordsIn(stateDirectory, log), files: systemMarkerFiles })
  jobs.subscribe((record, called) => sources.noteCall(record, called))
  stops.add(() => sources.stop())
  return sources
}

/** Returns whether the past compiles are gone. */
function discardPastCompiles(file: string, log: NodeBasics['log']): boolean {
  try {
    for (const suffix of ['-wal', '-shm', '']) rmSync(file + suffix, { force: true })
    return true
  } catch (error) {
    log.warn('past compiles could not be deleted', { why: messageOf(error) })
    return false
  }
}

/** Lets ahead-of-time compiles reach this node's own worker as if it were a peer. */
export function withOwnWorker(
  clock: Clock,
  compileOn: RemoteCompile,
  { self, worker }: AheadParts['own'],
): RemoteCompile {
  const compileLocally = createRemoteCompile({
    clock,
    sessions: {
      use: async (_peer, protocol, work, signal) => {
        const [near, far] = inProcessSessions(self)
        const cancel = () => near.abort(new Error('cancelled'))
        signal?.addEventListener('abort', cancel, { once: true })
        const served = worker.serve(protocol, far).catch(cancel)
        try {
          return await work(near, near)
        } finally {
          await near.close()
          await served
          signal?.removeEventListener('abort', cancel)
        }
      },
    },
  })
  return (peer, request, ...rest) => {
    if (peer !== self) return compileOn(peer, request, ...rest)
    const { cache: _, ...uncached } = request // The compile's owner stores the result.
    return compileLocally(peer, uncached, ...rest)
  }
}
