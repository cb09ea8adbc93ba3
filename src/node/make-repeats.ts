import { statSync } from 'node:fs'
import type { AgentComponents } from '../agent/agent.ts'
import type { BuildStarter } from '../agent/build-launcher.ts'
import type { CallRecorder } from '../agent/call-recorder.ts'
import { periodicPause } from '../base/async/repeat.ts'
import { messageOf } from '../base/errors.ts'
import { ifThere } from '../base/files/if-there.ts'
import type { Cache } from '../cache/cache.ts'
import { checkRecord } from '../repeats/check-record.ts'
import { SETTINGS_STATE } from '../repeats/local-answer.ts'
import { ImportedParts } from '../repeats/packs/imported-parts.ts'
import { PackExchange } from '../repeats/packs/pack-exchange.ts'
import { Packs } from '../repeats/packs/packs.ts'
import { shippedPacks } from '../repeats/packs/shipped-packs.ts'
import {
  leaveState,
  type PublishedStateInit,
  publishState,
  settingsOfRecords,
  withdrawState,
} from '../repeats/published-state.ts'
import { Recorder, type RecorderComponents } from '../repeats/recorder.ts'
import { RepeatedHits, type RepeatedHitsComponents } from '../repeats/repeated-hits.ts'
import { START_STATE } from '../repeats/write-record.ts'
import type { SharedCache } from './make-cache.ts'
import type { NodeBasics } from './node-basics.ts'

export type RepeatsParts = Omit<AgentComponents, 'recorder'> &
  Pick<RepeatedHitsComponents, 'previousActions' | 'speculator' | 'noteRepeatedLink' | 'readOtherReport'> &
  Pick<RecorderComponents, 'quiet'> & {
    readonly loadInterest: RepeatedHitsComponents['loadInterest'] & {
      readonly isActive: boolean
      subscribe(listener: () => void): unknown
    }
    readonly localStore: Pick<Cache, 'records' | 'blobs'>
  }

const LOOK_EVERY_MS = { busy: 250, idle: 2_000 } as const
/**
 * Reports cost less in large batches, so they wait until they are this large or this old. That is one or two hundred, which
 * would delay a build's summary by a tenth of a second.
 */
const BATCH = { bytes: 512 * 1024, ms: LOOK_EVERY_MS.idle } as const

/** Creates the parts that let launchers repeat hits. */
export function makeRepeats(basics: NodeBasics, parts: RepeatsParts, shared: SharedCache) {
  const { clock, log, settings, stateDirectory, statTrust, nodeState, reports, stops } = basics
  const { records, blobs } = parts.localStore
  const { rules } = shared.localStore
  const packs = new Packs({ clock, records })
  const isMarkedFolder = (folder: string) => parts.privacy.marksFolders([folder])
  const shipped = shippedPacks({ packs, records, rules, isMarkedFolder })
  const isMarked = (key: string, unmarked: Set<string>) => shared.resultFolders.isMarked(key, unmarked)
  const { meshPacks, quiet } = shared
  const exchange = new PackExchange({ clock, quiet, shipped, records, rules, isMarked, meshPacks })
  const flush = async () => {
    await recorder.flush()
    await Promise.all([packs.flush(), exchange.send()])
  }
  shared.packs.ofAgent = {
    shipped,
    flush,
    signer: async () => shared.packs.signer,
    forPeer: (name) => exchange.forPeer(name),
  }
  const { distrusted, names } = shared.provenance
  const quarantine = (id: string, reason: string) => distrusted.quarantine({ id, name: names.get(id) ?? id }, reason)
  const { random, version } = basics
  const { batches, compiles: cache } = shared
  const common = { ...parts, records, blobs, nodeState, packs, exchange, version, cache }
  const { lookupGraceMs } = settings
  const imported = new ImportedParts({ ...common, random, batches, rules, quarantine, lookupGraceMs })
  const components = { ...common, imported }
  const recorder: Recorder = new Recorder(components)
  const hits = new RepeatedHits(components)
  noteSettings(basics)
  nodeState.add(START_STATE, random.hex(8))
  stops.add(() => packs.flush())
  stops.add(() => exchange.stop())
  stops.add(() => recorder.stop())
  stops.add(() => imported.stop())
  basics.flushes.add(() => imported.flush().then(flush))
  if (process.platform !== 'win32') {
    stops.add(() => reports.stop())
    reports.start((lines) => hits.read(lines))
  }

  let published: PublishedStateInit | undefined

  /** Lets launchers use their records. Call it when all parts of the node have added their state. */
  function start(socketFolder: string): void {
    withdrawState(socketFolder)
    if (process.platform === 'win32') return
    // Elsewhere, two launchers' reports may overwrite each other, and a change of the state may show late.
    const isLocal = statTrust.kindOf(stateDirectory, statSync(stateDirectory).dev) !== 'unknown'
    if (settings.launcherHits === 'off' || !isLocal) return
    const stopping = new AbortController()
    const reading = readReports(stopping.signal)
    stops.add(() => reading)
    stops.add(() => stopping.abort())
    const checksRecords = settings.launcherHits === 'check'
    const init = { socketFolder, stateDirectory, fileView: parts.fileView, checksRecords }
    try {
      stops.add(publishState(nodeState, init))
      published = init
    } catch (error) {
      log.warn('all cache hits go through the node', { why: messageOf(error) })
    }
  }

  /** Lets launchers start known builds, and use records in them, until the next node starts. Call it when this one has stopped. */
  function leave(builds: Pick<BuildStarter, 'forLaunchers'>): void {
    const init = published
    const saved = init && builds.forLaunchers(settingsOfRecords(settings))
    if (init === undefined || saved === undefined) return
    nodeState.add(START_STATE, 'stopped')
    ifThere(() => leaveState(nodeState, saved, init)) // The next build then starts through Node.js.
  }

  async function readReports(stopping: AbortSignal): Promise<void> {
    let wake = new AbortController()
    parts.loadInterest.subscribe(() => wake.abort(stopping.reason))
    stopping.addEventListener('abort', () => wake.abort(stopping.reason))
    let tidiedAt = clock.now()
    for (let emptyAt = tidiedAt; !stopping.aborted; wake = new AbortController()) {
      await periodicPause(clock, parts.loadInterest.isActive ? LOOK_EVERY_MS.busy : LOOK_EVERY_MS.idle, wake.signal)
      const { unreadBytes } = reports
      if (unreadBytes > 0 && unreadBytes < BATCH.bytes && clock.now() - emptyAt < BATCH.ms) continue
      emptyAt = clock.now()
      reports.catchUp()
      if (emptyAt - tidiedAt < LOOK_EVERY_MS.idle) continue
      tidiedAt = emptyAt
      reports.tidy()
    }
  }

  return {
    recorder: {
      begin: (dependencies) => nodeState.note(SETTINGS_STATE, dependencies),
      openSet: (call) => recorder.openSet(call),
      served: (served) => recorder.served(served),
      check: (hello) => checkRecord(components, hello),
    } satisfies CallRecorder,
    answerPartQuery: (query: unknown) => imported.answer(query),
    forget: () => packs.forget(),
    /** When a launcher last reported a hit, by `clock.now()`. */
    usedAt: () => hits.readAt,
    start,
    leave,
  }
}

/** Adds what tools see of the settings to the node's state. The program's time tells two builds of one version apart. */
export function noteSettings({ settings, version, nodeState }: NodeBasics): void {
  const installed = ifThere(() => statSync(process.argv[1] ?? '').mtimeMs)
  nodeState.assign(SETTINGS_STATE, `${version} ${installed} ${settingsOfRecords(settings)}`)
}
