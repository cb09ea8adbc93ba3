import type { CallRecorder, ServedCall } from '../agent/call-recorder.ts'
import { Batcher } from '../base/async/batcher.ts'
import { pause } from '../base/async/repeat.ts'
import { RunningTasks } from '../base/async/running-tasks.ts'
import { nextTurn } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import { asBuffer } from '../base/data/bytes.ts'
import type { Sha256Hex } from '../base/data/digest.ts'
import { messageOf } from '../base/errors.ts'
import { FINE_GRANULE_MS, TIMESTAMP_GRANULE_MS } from '../base/files/settled.ts'
import type { RecordFailure } from '../base/launcher/record-constants.ts'
import type { CompileCache } from '../cache/compile-cache.ts'
import type { ActionKey } from '../cache/digest.ts'
import type { QuietTimes } from '../cache/store/quiet-times.ts'
import { type Call, hasOtherView } from '../execution/calls/call.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'
import { LookupThrottle } from '../execution/serving/lookup-throttle.ts'
import { CallEnvironments } from './call-environments.ts'
import { missName, type NotedPlan, planAgain } from './local-answer.ts'
import { type OpenSetComponents, openSet } from './packs/open-set.ts'
import { type OptionSet, optionSetOf } from './packs/option-set.ts'
import { SetRecords } from './packs/set-records.ts'
import { RecordWriter } from './record-writer.ts'
import { type RecordOutcome, writeRecord } from './write-record.ts'

// A record may rest only on a plan whose reads were all noted. The plan of a hit usually is one, so its record is written
// soon after the call ends. A plan that has waited is not: a program, a thread or another call has read on its behalf.
//
// Such a call is planned again when the build pauses, and so is one whose key was known only after its run. By then the
// caches are warm, and they note what their entries depend on. The last attempt begins after the call's files have settled.
// If that fails too, the log names the obstacle.

export type RecorderComponents = Omit<OpenSetComponents, 'writer' | 'environments' | 'sets'> & {
  readonly quiet: Pick<QuietTimes, 'wait'>
  readonly cache: Pick<CompileCache, 'flush'>
}

interface Waiting {
  readonly hello: LauncherHello
  /** The call's own plan, if that will do. */
  readonly plan: NotedPlan | undefined
  /** By then, the files that it has read have settled. */
  readonly settledAt: number
}

/** A call takes about 10 KB, and its plan ten times as much. */
const WAITING_MAX = 4_096
const PLANS_MAX = 256
const STOP_MAX_MS = 3_000
/** Nothing waits for a record: until it is written, its call goes through the node. */
const RECORD_DELAY_MS = 800
/** After these failures, a record is written at once, because the build's other launchers need the marks that it sets. */
const LACKS_MARK: ReadonlySet<RecordFailure> = new Set(['environment', 'device'])
/** What a failure means if the last attempt has it too. */
const LASTING = {
  waited: 'its plan has to wait each time',
  changed: 'its inputs keep changing',
  unsettled: 'an input is too new',
  miss: 'its result is not in the local store',
} as const

/** Leaves a record of each call whose result is in the local store. */
export class Recorder implements Pick<CallRecorder, 'served' | 'openSet'> {
  readonly #components: RecorderComponents & OpenSetComponents
  /** By the record's name, the oldest first. */
  readonly #waiting = new Map<Sha256Hex, Waiting>()
  readonly #usedOnce = lruCache<Sha256Hex, true>(WAITING_MAX)
  /** Where each source has options of its own, no set has a pack. */
  readonly #opening = new LookupThrottle()
  readonly #tasks = new RunningTasks()
  readonly #stopping = new AbortController()
  /** The calls of a build read mostly the same headers, so a record costs much less right after another. */
  readonly #batcher: Batcher
  #latest: Promise<void> = Promise.resolve()
  #draining: Promise<void> | undefined
  #stopBy = Number.POSITIVE_INFINITY

  constructor(components: RecorderComponents) {
    const writer = new RecordWriter()
    const sets = new SetRecords({ ...components, writer })
    this.#components = { ...components, writer, sets, environments: new CallEnvironments(components) }
    this.#batcher = new Batcher(components, { delayMs: RECORD_DELAY_MS })
  }

  openSet(call: Call): Promise<boolean> | undefined {
    const { records, imported } = this.#components
    const { set } = call.hello.record ?? {}
    const mayHavePack = records.hasImports || imported.hasFetched
    if (set === undefined || set.isRetry || !mayHavePack || !this.#mayRecord(call)) return undefined
    // With a record that holds, a launcher comes for this only if the pack has new parts.
    if ((set.holds && !call.hello.record?.failures.includes('unchecked')) || !this.#opening.asks()) return undefined
    return this.#tasks.track(this.#openSet(call.hello))
  }

  async #openSet(hello: LauncherHello): Promise<boolean> {
    const hasPart = await openSet(this.#components, hello)
    this.#opening.note(hasPart)
    return hasPart
  }

  #mayRecord(call: Call): boolean {
    const { cache, recache, verify, peer } = call.options
    return cache && !recache && !verify && !peer && !hasOtherView(this.#components, call)
  }

  served(served: ServedCall): void {
    const { call, planned, finished, dependencies } = served
    const { name, failures = [] } = call.hello.record ?? {}
    if (name === undefined || served.isPrivate || !this.#mayRecord(call)) return
    // A configure test has new inputs for the same command line each time.
    if (planned.kind !== 'action' || planned.isProbe) return
    const set = optionSetOf(call.hello, planned, this.#components.version)
    if (set !== undefined) this.#components.imported.compare(set, call, planned)
    if (finished.lookup === undefined || finished.exitCode || finished.uncached) return
    const { key, found } = finished.lookup
    const isFetched = finished.place.at === 'cache' && finished.place.name !== 'local'
    // A version with other files has another key.
    if ((isFetched || !found) && failures.some((failure) => failure !== 'files')) this.#outdate(name, key)
    if (dependencies?.obstacle !== undefined) {
      this.#giveUp(call.hello, dependencies.obstacle)
      return
    }
    // Most results from other machines are used only once, so their records wait for a second use. An imported result gets a
    // part at once, so that the next archive has a pack.
    const mayBeImported = found && failures.length === 0 && set === undefined && this.#components.records.hasImports
    if (set !== undefined && isFetched) void this.#tasks.track(this.#fetchPack(set, call, key))
    if (isFetched || (mayBeImported && !this.#usedOnce.get(name))) this.#usedOnce.set(name, true)
    else void this.#tasks.track(this.#recordSoon(name, key, served))
  }

  /** Whoever had one result of a set probably has the others. */
  async #fetchPack(set: OptionSet, call: Call, key: ActionKey): Promise<void> {
    if (await this.#components.imported.fetchPack(set.pack, call, key)) await this.#openSet(call.hello)
  }

  /** Resolves when the calls so far have their records, or cannot get any. That may wait for their files to settle. */
  async flush(): Promise<void> {
    this.#batcher.release()
    await this.#tasks.ended()
    await this.#draining
  }

  /** Writes the waiting records, as far as that takes little time. */
  async stop(): Promise<void> {
    this.#stopBy = this.#components.clock.now() + STOP_MAX_MS
    this.#stopping.abort(new Error('the node is stopping'))
    await this.flush()
  }

  /** The call's record may serve a substitute for this new result, such as the object of a compatible compiler. */
  #outdate(name: Sha256Hex, key: ActionKey): void {
    const record = this.#components.records.read(name)
    if (record !== undefined && asBuffer(record).includes(key)) this.#components.nodeState.add(missName(key), 'made')
  }

  async #recordSoon(name: Sha256Hex, key: ActionKey, { finished, dependencies, ...own }: ServedCall): Promise<void> {
    const settledAt = this.#components.clock.now() + TIMESTAMP_GRANULE_MS + FINE_GRANULE_MS
    if (await finished.stored) return
    const isReusable = finished.lookup?.found === true || (own.planned.kind === 'action' && own.planned.isStateless)
    const plan = isReusable && dependencies?.wasInterrupted === false ? { ...own, dependencies } : undefined
    const waiting = { hello: own.call.hello, plan, settledAt }
    const { records } = this.#components
    const isLocalHit = finished.place.at === 'cache'
    const renewsOthers = isLocalHit && waiting.hello.record?.failures.some((failure) => LACKS_MARK.has(failure))
    if (plan === undefined && !renewsOthers) return this.#postpone(name, waiting)
    if (!renewsOthers) await this.#batcher.join()
    // One at a time, because each takes notes of its own.
    this.#latest = this.#latest.then(nextTurn).then(async () => {
      if (!isLocalHit && !records.resultFiles(key).exists) this.#postpone(name, waiting)
      else if (!isFinal(await this.#attempt(name, waiting.hello, plan)))
        this.#postpone(name, { ...waiting, plan: undefined })
    })
    await this.#latest
  }

  #postpone(name: Sha256Hex, waiting: Waiting): void {
    this.#waiting.delete(name)
    if (this.#waiting.size >= WAITING_MAX) this.#giveUp(waiting.hello, 'too many calls wait for one')
    else this.#waiting.set(name, this.#waiting.size < PLANS_MAX ? waiting : { ...waiting, plan: undefined })
    this.#draining ??= this.#drain()
  }

  async #drain(): Promise<void> {
    const { clock, quiet, cache } = this.#components
    const { signal } = this.#stopping
    await nextTurn()
    for (const [name, { hello, plan, settledAt }] of this.#waiting) {
      const whenQuiet = () => quiet.wait(signal, () => this.#waiting.size >= WAITING_MAX / 2).catch(() => undefined)
      if (!signal.aborted) await whenQuiet()
      if (clock.now() > this.#stopBy) break
      this.#waiting.delete(name)
      await cache.flush(whenQuiet) // The pause may be shorter than it takes to store them all.
      const isEarly = clock.now() < settledAt
      let outcome = plan && (await this.#attempt(name, hello, plan))
      if (!isFinal(outcome)) outcome = await this.#attemptAnew(name, hello)
      if (!isFinal(outcome) && isEarly && !signal.aborted) {
        await pause(clock, Math.max(0, settledAt - clock.now()), signal)
        outcome = await this.#attemptAnew(name, hello)
      }
      if (typeof outcome === 'string' && outcome !== 'written') this.#giveUp(hello, LASTING[outcome])
    }
    this.#draining = undefined
  }

  /** A plan that had to wait has filled the caches for the next one. */
  async #attemptAnew(name: Sha256Hex, hello: LauncherHello): Promise<RecordOutcome> {
    const outcome = await this.#attempt(name, hello)
    return outcome === 'waited' || outcome === 'changed' ? this.#attempt(name, hello) : outcome
  }

  /** Never rejects. */
  async #attempt(name: Sha256Hex, hello: LauncherHello, given?: NotedPlan): Promise<RecordOutcome> {
    const components = this.#components
    const write = async () => {
      if (given === undefined) await nextTurn()
      const plan = given ?? (await planAgain(components, hello))
      return plan === undefined ? { obstacle: 'its plan needs a launcher' } : writeRecord(components, name, plan)
    }
    const outcome = await write().catch((error: unknown) => ({ obstacle: messageOf(error) }))
    if (typeof outcome === 'object') this.#giveUp(hello, outcome.obstacle)
    return outcome
  }

  #giveUp({ compiler, args }: LauncherHello, obstacle: string): void {
    this.#components.log.debug('a call has no record', { obstacle, command: [compiler, ...args] })
  }
}

function isFinal(outcome: RecordOutcome | undefined): boolean {
  return outcome === 'written' || typeof outcome === 'object'
}
