import assert from 'node:assert'
import { posix } from 'node:path'
import { plainDiagnostics } from '../../action/plain-diagnostics.ts'
import type { BuildObserver, EndedCompile } from '../../agent/build-observer.ts'
import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import { Slots } from '../../base/async/slots.ts'
import { untilAborted } from '../../base/async/until-aborted.ts'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { messageOf } from '../../base/errors.ts'
import {
  AHEAD_AT_ONCE_MAX,
  AHEAD_RESULTS_MAX,
  SAVES_MAX,
  SAVES_SETTLE_MAX_MS,
  SAVES_SETTLE_MS,
} from '../../base/limits/ahead-limits.ts'
import type { Logger } from '../../base/log.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Dispatcher, DispatchJob, Lease } from '../../scheduler/placing/dispatcher.ts'
import type { BuildMemory } from './build-memory.ts'
import type { BuildsUnderWay } from './builds-under-way.ts'
import type { AheadEnd, CompileAhead } from './compile-ahead.ts'
import { idleJob, type OwnSlots } from './idle-job.ts'
import { type AheadTotals, MadeResults } from './made-results.ts'
import type { AheadNews } from './news.ts'
import type { Affected, PastCompile } from './past-compile.ts'
import { planFor } from './plan.ts'

export interface AheadComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly memory: Pick<BuildMemory, 'add' | 'reads' | 'affected' | 'pastCompile' | 'forget'>
  /** Call it when a file is saved. Its result later tells whether the file has the contents that it had before. */
  readonly beforeSave?: (path: string) => () => boolean
  /** The directory that stands for the whole project of a directory. */
  readonly projectOf: (folder: string) => string
  readonly dispatcher: Pick<Dispatcher, 'acquire' | 'hasLender'>
  /** Undefined if nothing is to be compiled ahead locally. */
  readonly own: OwnSlots | undefined
  /** Which peers can repeat a past compile. Undefined if no machine can. */
  readonly peersFor: (pastCompile: PastCompile) => Promise<DispatchJob['suits']>
  readonly compile: CompileAhead
  readonly builds: Pick<BuildsUnderWay, 'any' | 'noteCall' | 'over'>
  readonly news: Pick<AheadNews, 'publish' | 'watched'>
  /** Whether this machine runs on battery. */
  readonly onBattery: () => Promise<boolean>
  /** The estimated memory for a compile of this source, in bytes. */
  readonly memoryFor: (source: string) => number
  /** Called with each change of the totals. */
  readonly counted: (change: Partial<AheadTotals>) => void
}

interface Running {
  readonly pastCompile: PastCompile
  readonly cancelled: AbortController
}

/** Attempts at one compile, if peers have no room for it or preempt it. */
const TRIES_MAX = 3
/** More directories than one build names. */
const FORGOTTEN_MAX = 8_192

/**
 * Supplies the queue with what depends on a saved file, before a build asks for it. It adds nothing while a build runs.
 */
export class Ahead implements BuildObserver {
  readonly #components: AheadComponents
  readonly #made: MadeResults
  /** Saved files whose dependents are not all compiled yet, with the time of the save. */
  readonly #open = new Map<string, number>()
  /** For the files that have joined `#open` since the last round, whether they were only written again, as by a checkout. */
  readonly #isUnchanged = new Map<string, () => boolean>()
  /** When each file was last saved outside a build. */
  readonly #saved = lruCache<string, number>(SAVES_MAX)
  /** When each compile last started, if it then ran to its end. */
  readonly #done = lruCache<number, number>(AHEAD_RESULTS_MAX)
  /** The compiles that run first, to show whether the rest of a round is worth running. */
  #first: ReadonlySet<number> = new Set()
  /**
   * Those of them that failed, with their saved files. Other dependents of these files wait until the error is fixed.
   */
  readonly #broken = new Map<number, readonly string[]>()
  readonly #running = new Map<number, Running>()
  readonly #atOnce = new Slots(AHEAD_AT_ONCE_MAX)
  readonly #tasks = new RunningTasks()
  readonly #stopping = new AbortController()
  /** The directories whose projects were forgotten since the last past compile was added. */
  #forgotten = lruCache<string, true>(FORGOTTEN_MAX)
  #loop: Promise<void> | undefined
  #awake = Promise.withResolvers<void>()
  /** Aborted by each save, which makes the current plan obsolete. */
  #round = new AbortController()
  #savedAt = Number.NEGATIVE_INFINITY
  #settleMs = SAVES_SETTLE_MS

  constructor(components: AheadComponents) {
    this.#components = components
    this.#made = new MadeResults(components.counted)
  }

  get totals(): AheadTotals {
    return this.#made.totals
  }

  /** The number of compiles ahead that are under way. */
  get running(): number {
    return this.#running.size
  }

  /** When a file was last saved, by `clock.now()`. A recent save means that the user is working. */
  get savedAt(): number {
    return this.#savedAt
  }

  start(): void {
    this.#loop ??= this.#work(this.#stopping.signal)
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    this.#awake.resolve()
    for (const { cancelled } of this.#running.values()) cancelled.abort(this.#stopping.signal.reason)
    await this.#loop
    await this.#tasks.ended()
  }

  /** Reports a change to a file in a project's directory. `at` is in milliseconds since 1970. */
  saved(path: string, at = this.#components.clock.wallTime()): void {
    const { clock, memory, builds, beforeSave } = this.#components
    if (!memory.reads(path)) return
    if (beforeSave !== undefined && !this.#open.has(path)) this.#isUnchanged.set(path, beforeSave(path))
    this.#open.set(path, at)
    if (this.#open.size > SAVES_MAX) this.#open.clear() // This is no edit, and the next build will compile everything anyway.
    if (!builds.any) this.#saved.set(path, at)
    this.#savedAt = clock.now()
    for (const [id, files] of this.#broken) if (files.includes(path)) this.#broken.delete(id)
    for (const { pastCompile, cancelled } of this.#running.values())
      if (pastCompile.reads(path)) cancelled.abort(OUTDATED)
    this.#round.abort(OUTDATED)
    this.#awake.resolve()
  }

  /** Forgets the saves whose dependents are not compiled yet. */
  forgetSaves(): void {
    this.#open.clear()
    this.#isUnchanged.clear()
    this.#round.abort(OUTDATED)
  }

  /** A build starts in this directory. Compiles that it may need go on, and the others are cancelled. */
  buildBegins(folder: string): void {
    for (const { pastCompile, cancelled } of this.#running.values()) {
      const { source, hello } = pastCompile
      const isWanted = isBelow(source, folder) || isBelow(hello.cwd, folder) || isBelow(folder, hello.cwd)
      if (!isWanted) cancelled.abort(ANOTHER_BUILDS)
    }
  }

  /** Forgets the projects of these directories, so that no save sends them anywhere until they are built normally again. */
  keptLocal(folders: readonly string[]): void {
    const { memory, projectOf } = this.#components
    const fresh = folders.filter((folder) => !this.#forgotten.get(folder))
    if (fresh.length === 0) return
    for (const folder of fresh) this.#forgotten.set(folder, true)
    memory.forget([...new Set(fresh.map(projectOf))])
    for (const [id, { cancelled }] of this.#running)
      if (memory.pastCompile(id) === undefined) cancelled.abort(KEPT_LOCAL)
  }

  ended(compile: EndedCompile): boolean {
    const { memory, builds } = this.#components
    builds.noteCall(compile.hello)
    const savedSince = (at: number) => compile.files.some(({ path }) => (this.#saved.get(path) ?? 0) > at)
    const use = this.#made.settle(compile, savedSince)
    if (compile.env !== undefined) memory.add(compile, use)
    this.#forgotten = lruCache(FORGOTTEN_MAX)
    this.#broken.clear() // The build reports any errors itself.
    return use === 'ready'
  }

  hasMade(key: ActionKey): boolean {
    return this.#made.has(key)
  }

  async #work(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) {
      await this.#awake.promise
      this.#awake = Promise.withResolvers()
      await this.#settle(stopping)
      await this.#components.builds.over(stopping).catch(() => undefined)
      if (stopping.aborted) return
      this.#round = new AbortController()
      const round = AbortSignal.any([stopping, this.#round.signal])
      const completed = await this.#compileAffected(round).catch((error: unknown) => {
        this.#components.log.warn('nothing was compiled on save', { why: messageOf(error) })
        return true
      })
      this.#settleMs = completed ? SAVES_SETTLE_MS : Math.min(SAVES_SETTLE_MAX_MS, 2 * this.#settleMs)
      if (!completed) this.#awake.resolve()
    }
  }

  /** Waits until no file has been saved for a while. */
  async #settle(stopping: AbortSignal): Promise<void> {
    const { clock } = this.#components
    const leftMs = () => this.#savedAt + this.#settleMs - clock.now()
    while (leftMs() > 0 && !stopping.aborted) await pause(clock, leftMs(), stopping)
  }

  /** Resolves to false if a newer save or a build interrupted it. */
  async #compileAffected(signal: AbortSignal): Promise<boolean> {
    const { memory, news, onBattery } = this.#components
    for (const [path, isUnchanged] of this.#isUnchanged)
      if (this.#open.has(path) && isUnchanged()) this.#open.delete(path)
    this.#isUnchanged.clear()
    const affected = this.#withoutBroken(memory.affected(this.#open).filter((each) => !this.#isDone(each)))
    if (affected.length === 0) return true
    if (!news.watched && (await onBattery())) {
      this.#open.clear()
      return true
    }
    news.publish({ kind: 'begun', saved: [...new Set(affected.flatMap(({ saved }) => saved))] })
    if (!this.#hasMachine()) news.publish({ kind: 'done', compiled: 0, why: 'no-peers' })
    const { first, rest } = planFor(affected)
    this.#first = new Set(first.map(({ id }) => id))
    const verdicts = await this.#compileAll(first, signal)
    if (verdicts === undefined) return false
    if (verdicts.includes('broken')) return this.#finished(first.length) // The rest waits for the next save of these files.
    const others = await this.#compileAll(rest, signal)
    if (others === undefined) return false
    const compiled = [...verdicts, ...others].filter((verdict) => verdict !== 'no-machine').length
    if (compiled === 0) {
      news.publish({ kind: 'done', compiled, why: 'no-peers' }) // The next save tries these again.
      return true
    }
    this.#open.clear()
    return this.#finished(compiled)
  }

  #finished(compiled: number): true {
    this.#components.news.publish({ kind: 'done', compiled, why: 'compiled' })
    return true
  }

  #withoutBroken(affected: readonly Affected[]): readonly Affected[] {
    const due = new Set(affected.map(({ id }) => id))
    const held = new Set([...this.#broken].flatMap(([id, saved]) => (due.has(id) ? [] : saved)))
    const open = affected.map((each) => ({ ...each, saved: each.saved.filter((path) => !held.has(path)) }))
    return open.filter(({ id, saved }) => saved.length > 0 && !this.#running.has(id))
  }

  #isDone({ id, saved }: Affected): boolean {
    const begunAt = this.#done.get(id) ?? 0
    return saved.every((path) => (this.#open.get(path) ?? 0) <= begunAt)
  }

  /**
   * Resolves to the verdict of each compile, or to undefined if interrupted. Compiles that are still up to date then go
   * on.
   */
  async #compileAll(all: readonly Affected[], signal: AbortSignal): Promise<readonly Verdict[] | undefined> {
    const { builds } = this.#components
    const ends: Promise<Verdict>[] = []
    try {
      for (const each of all) {
        const job = await this.#jobOf(each)
        signal.throwIfAborted()
        // A compile that suits none of the machines must not hold up the others. Without any machine, all wait for one.
        if (job === undefined || (this.#hasMachine() && !this.#hasMachine(job))) {
          ends.push(Promise.resolve(job === undefined ? 'fine' : 'no-machine'))
          continue
        }
        const lease = await this.#queue(job, signal)
        if (signal.aborted || builds.any) {
          lease.release()
          return undefined
        }
        ends.push(this.#tasks.track(this.#compileOne(each, job, lease, signal)))
      }
      return await untilAborted(Promise.all(ends), signal)
    } catch (error) {
      if (signal.aborted) return undefined
      throw error
    }
  }

  async #jobOf({ id, source, toolchain, costMs }: Affected): Promise<DispatchJob | undefined> {
    const { memory, peersFor, memoryFor, own } = this.#components
    const pastCompile = memory.pastCompile(id)
    const suits = pastCompile && (await peersFor(pastCompile))
    return suits && idleJob({ toolchain, costMs, memoryBytes: memoryFor(source), suits }, own)
  }

  /** Whether any machine could compile ahead, or do this job, now or when it has room. */
  #hasMachine(job?: DispatchJob): boolean {
    const { dispatcher, own } = this.#components
    return (job === undefined ? own : job.ownWorker) !== undefined || dispatcher.hasLender(job?.suits)
  }

  async #queue(job: DispatchJob, signal: AbortSignal): Promise<Lease> {
    const slot = await this.#atOnce.acquire(signal)
    const lease = await this.#components.dispatcher.acquire(job, new Set(), signal).catch((error: unknown) => {
      slot.release()
      throw error
    })
    assert(lease.to === 'peer', 'an idle job waits for a worker')
    const release = () => {
      slot.release()
      lease.release()
    }
    return { ...lease, release }
  }

  async #compileOne(affected: Affected, job: DispatchJob, lease: Lease, signal: AbortSignal): Promise<Verdict> {
    const { clock, memory, compile } = this.#components
    const { id, saved } = affected
    const pastCompile = memory.pastCompile(id)
    if (pastCompile === undefined) {
      lease.release()
      return 'fine'
    }
    const cancelled = new AbortController()
    this.#running.set(id, { pastCompile, cancelled })
    const attempt = (on: Lease) => compile(pastCompile, on, cancelled.signal, (key) => this.#made.addAbandoned(key))
    try {
      const begunAt = clock.wallTime()
      let end = await attempt(lease)
      for (let tries = 1; tries < TRIES_MAX; tries += 1) {
        if (end.kind !== 'nothing' || !end.again || !this.#hasMachine(job)) break
        this.#made.spent(end.costMs)
        end = await attempt(await this.#queue(job, signal))
      }
      const verdict = this.#take(end, pastCompile, affected, begunAt)
      if (cancelled.signal.aborted) return verdict
      this.#done.set(id, begunAt)
      if (verdict === 'fine') this.#broken.delete(id)
      else if (this.#first.has(id)) this.#broken.set(id, saved)
      return verdict
    } catch {
      return 'fine' // It was interrupted while it waited for another slot.
    } finally {
      this.#running.delete(id)
    }
  }

  #take(end: AheadEnd, pastCompile: PastCompile, { source, saved }: Affected, begunAt: number): Verdict {
    const { clock, news } = this.#components
    if (end.kind === 'ready' && !end.cached) {
      this.#made.add(pastCompile.step, { key: end.key, costMs: end.costMs, begunAt, readyAt: clock.wallTime() })
    } else {
      this.#made.spent(end.costMs)
    }
    const { cwd } = pastCompile.hello
    const text = Buffer.from(end.diagnostics ?? []).toString()
    const failed = end.kind === 'failed'
    if (text !== '') news.publish({ kind: 'said', source, cwd, text, failed })
    // `hg watch` shows everything that a change breaks, but an error in the saved file itself is the same in every
    // compile.
    return failed && (!news.watched || isErrorIn(text, cwd, saved)) ? 'broken' : 'fine'
  }
}

type Verdict = 'fine' | 'broken' | 'no-machine'

const ANOTHER_BUILDS = new Error('something else is built')
const KEPT_LOCAL = new Error('its project was built with --no-remote')
const OUTDATED = new Error('a file was saved since')

/** Whether a compiler that ran in `cwd` reported an error in one of these files, rather than in code that uses them. */
function isErrorIn(text: string, cwd: string, files: readonly string[]): boolean {
  return [...plainDiagnostics(text).matchAll(ERROR)].some(([, path = '']) => files.includes(posix.resolve(cwd, path)))
}

const ERROR = /^([^\s:][^:\n]*):\d+:(?:\d+:)? (?:fatal )?error: /gm
