import { type CountedCause, countedCause, type LocalReason } from '../../action/local-reason.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { printable } from '../../base/data/printable.ts'
import type { RecordFailure } from '../../base/launcher/record-constants.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { MissReason, SharingAdvice } from '../../cache/miss-reason.ts'
import type { ReasonWithCause, Uncached } from '../../cache/uncached.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Producer } from '../../protocols/producer.ts'
import { CommandLog } from './command-log.ts'

/** Where a call's result came from. */
export type JobPlace =
  | ({ readonly at: 'peer'; readonly peer: PeerId; readonly name: string; readonly way: 'tree' | 'text' } & MadeBy)
  | (CachePlace & MadeBy)
  /** `cause` is the option or the environment variable behind the reason. */
  | { readonly at: 'local'; readonly reason: LocalReason; readonly cause?: string }

/** A cache hit on this node ('local') or on the named peer. */
interface CachePlace {
  readonly at: 'cache'
  readonly name: string
  /** Who compiled it, if that is known. */
  readonly producer?: Producer
  /** Set if it was compiled ahead. */
  readonly onSave?: boolean
  /** The change that was compiled on save. */
  readonly savedChange?: MissReason
  /** Set if a second key has led to it: what has changed without effect. */
  readonly noEffect?: MissReason
}

export interface MadeBy {
  /** The version of the compatible compiler that made the object, if it was not an identical one. */
  readonly compatible?: string
}

/** The line that tells the user where a result came from. */
export function announcedPlace(place: Exclude<JobPlace, { at: 'local' }>): string {
  const { at, name, compatible } = place
  const where = at === 'cache' && place.producer ? ` on ${printable(place.producer.name)}` : ''
  const early = at === 'cache' && place.onSave ? ` compiled${where} when you saved${compatible ? ',' : ''}` : ''
  const maker = compatible === undefined ? '' : ` by a compatible ${printable(compatible)}, not byte-equal`
  return `[${at === 'peer' ? 'remote' : at} ${name}]${early}${maker}\n`
}

/** Milliseconds of each phase; absent where the job did not pass through it. */
export interface JobPhases {
  readonly treeMs?: number
  readonly lookupMs?: number
  readonly preprocessMs?: number
  readonly waitMs?: number
  readonly remoteMs?: number
  /** The next three are parts of `remoteMs`. */
  readonly queueMs?: number
  readonly sandboxMs?: number
  readonly compileMs?: number
  /** The CPU time within `compileMs`. */
  readonly cpuMs?: number
  readonly localMs?: number
  readonly totalMs: number
  /** Set if it was compiled before the build asked for it: how long the build waited. The rest describes that compile. */
  readonly callMs?: number
}

/** The phases of a job as they are measured, and where it is now. */
export type JobTimes = { -readonly [Phase in keyof Omit<JobPhases, 'totalMs'>]: JobPhases[Phase] } & {
  at?: PeerId | 'here'
  /** Since when, in milliseconds since 1970. */
  atSince?: number
  /** Set once it is known that other machines may learn of the job. */
  isShareable?: boolean
  /** The CPU time that its result took, if that came from a peer or the cache. */
  resultCpuMs?: number | undefined
  /** Set if its result is that of a guess, which a peer began before the call. */
  guess?: Pick<JobRecord, 'startedAt' | 'phases'> | undefined
}

/** A compiler call that is being served. */
export interface RunningJob {
  readonly build: string | undefined
  /** Milliseconds since 1970. */
  readonly startedAt: number
  readonly subject: string
  readonly cwd?: string
  readonly link?: boolean | undefined
  readonly progress: Pick<JobTimes, 'at' | 'atSince'>
  /** Set if its build has not asked for it yet. */
  readonly isGuess?: boolean
  /** Whether other machines must not learn of it. */
  readonly isPrivate?: boolean
}

/** The command line of a call, for the history. */
export interface CalledWith {
  readonly cwd: string
  /** The compiler's path, then its arguments. */
  readonly command: readonly string[]
  /** The main output of a compile, as the command line names it. */
  readonly output?: string | undefined
  /** The key under which the same call would find this one's result, once `stored` has resolved. */
  readonly result?: { readonly key: ActionKey; readonly stored: Promise<unknown> | undefined } | undefined
  /** Resolves after the call has ended, if its result turns out not to be stored. */
  readonly unstored?: Promise<Uncached | undefined> | undefined
  /** When the build made the call, and when it got a local slot, in milliseconds since 1970. */
  readonly askedAt?: number
  readonly ranAt?: number | undefined
  /** The toolchains with which a peer could run it. */
  readonly toolchains?: readonly string[] | undefined
  /** Whether a build tool made it, rather than a user or a self-test. */
  readonly isScripted?: boolean
  /** Whether `--incremental` could shorten it after an edit. */
  readonly suitsIncremental?: boolean | undefined
  /** Its estimated CPU time. */
  readonly costMs: number
  /** Whether other machines must not learn of the call. */
  readonly isPrivate?: boolean
  /** Collecting them takes time, and few calls are asked. */
  readonly filesRead?: () => FilesRead
}

/** What a call has read, by real paths. */
export interface FilesRead {
  /** The digest of each file, or `''` if that is not known. */
  readonly digests: ReadonlyMap<string, string>
  /** The directories below which a private call may have read further files. */
  readonly directories: readonly string[]
}

/** The record of one compiler call. */
export interface JobRecord {
  /** Which `hgbuild` it belongs to; undefined for single compiles. */
  readonly build: string | undefined
  /** Milliseconds since 1970. */
  readonly startedAt: number
  /** The source, or the tool's name where there is none. */
  readonly subject: string
  /** Whether summaries count it as a compile. */
  readonly compile: boolean
  /** Whether it is a configure test. */
  readonly probe?: boolean
  /** Whether it only links. Its subject is then its output. */
  readonly link?: boolean
  /** Whether it links with clang's full LTO. */
  readonly serialLto?: boolean
  /** Whether it stayed local only because the setting `compatible` is off. */
  readonly needsOptIn?: boolean
  readonly place: JobPlace
  /** Why it was a cache miss. Undefined after a hit, or without a lookup. */
  readonly miss?: MissReason | undefined
  /** Why it has no input tree. */
  readonly noTree?: ReasonWithCause | undefined
  /** Why it was not looked up, or its result is not stored. */
  readonly uncached?: Uncached | undefined
  /** Whether its result had been compiled ahead. */
  readonly ahead?: boolean
  /** Whether it is a hit that its launcher has served from a record. */
  readonly repeated?: boolean
  /** Why this hit went through the node, if its launcher can use records. */
  readonly notRepeated?: RecordFailure | 'no-record'
  /** Undefined if the launcher became the compiler. */
  readonly exitCode?: number | undefined
  readonly phases: JobPhases
}

/** Counts of calls by their outcome. */
export interface JobTotals extends ReturnType<typeof newTotals> {
  /** The compiles that began before their build asked for them. */
  startedEarly?: number
  /** The duration of the longest link with `serialLto`. */
  serialLtoMs?: number
  /** Whether a call stayed local only because the setting `compatible` is off. */
  needsOptIn?: boolean
  /** For the last compile that missed because of its directories, if that can be helped. */
  sharing?: SharingAdvice
  /** The part of `cached` whose inputs had changed without effect. */
  noEffect?: number
  /** The part of `cached` that launchers have served by themselves. */
  repeated?: number
  /** The hits that went through the node, by their reason. */
  notRepeated?: Map<string, number>
}

export type JobListener = (record: JobRecord, called: CalledWith) => void

interface PendingCall {
  readonly build: string | undefined
  readonly launcherClosed: AbortSignal | undefined
}

/** Totals are held for this many builds, the latest ones. */
const BUILDS_MAX = 64

/** Tracks running calls and counts finished ones since the node started. Listeners store the details. */
export class JobLog {
  readonly #running = new Set<RunningJob>()
  readonly #guesses = new Set<RunningJob>()
  /** The calls that are not counted yet. */
  readonly #pending = new Map<Promise<void>, PendingCall>()
  readonly #listeners = new Set<JobListener>()
  readonly #builds = lruCache<string, JobTotals>(BUILDS_MAX)
  readonly totals: JobTotals = newTotals()
  readonly commands = new CommandLog()

  /** Lists a call as running. Returns a function to call when it has ended. */
  begin(job: RunningJob): () => void {
    const counted = this.expect(job.build)
    this.#running.add(job)
    return () => {
      this.#running.delete(job)
      counted()
    }
  }

  /** Makes `over` wait for a call, without listing it, until the returned function is called. */
  expect(build: string | undefined, launcherClosed?: AbortSignal): () => void {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#pending.set(promise, { build, launcherClosed })
    return () => {
      this.#pending.delete(promise)
      resolve()
    }
  }

  running(): Iterable<RunningJob> {
    return this.#running.keys()
  }

  /** Lists a guess as running, until the returned function is called. No build waits for it, and it is not counted. */
  beginGuess(job: RunningJob): () => void {
    const guess = { ...job, isGuess: true }
    this.#guesses.add(guess)
    return () => void this.#guesses.delete(guess)
  }

  runningGuesses(): Iterable<RunningJob> {
    return this.#guesses.keys()
  }

  /** Resolves when the calls of a build that are running now have ended and are counted. */
  async over(build: string): Promise<void> {
    await Promise.all([...this.#pending].map(([promise, call]) => call.build === build && promise))
  }

  /** Like `over`, but only for the calls whose launchers have exited. Without a build, for all such calls. */
  async exitedCallsCounted(build?: string): Promise<void> {
    const exited = [...this.#pending].filter(([, call]) => call.launcherClosed?.aborted)
    await Promise.all(exited.map(([promise, call]) => (build === undefined || call.build === build) && promise))
  }

  /** Calls `listener` for each call that ends. */
  subscribe(listener: JobListener): void {
    this.#listeners.add(listener)
  }

  add(record: JobRecord, called?: CalledWith): void {
    if (called !== undefined) for (const listener of this.#listeners) listener(record, called)
    count(this.totals, record)
    if (record.place.at !== 'local') this.totals.savedCpuMs[record.place.at] += Math.round(called?.costMs ?? 0)
    if (record.build !== undefined) count(getOrInsert(this.#builds, record.build, newTotals), record)
  }

  /** Counts an action that ran here for a peer, and returns the name under which it was counted. */
  addServed(client: string, cpuMs: number): string {
    const name = nameIn(this.totals.byClient, client)
    increment(this.totals.byClient, name)
    increment(this.totals.cpuMsByClient, name, Math.round(cpuMs))
    return name
  }

  /** Totals of one build; undefined when nothing of it is remembered. */
  build(id: string): JobTotals | undefined {
    return this.#builds.get(id)
  }
}

function newTotals() {
  return {
    /** All compiler calls. */
    calls: 0,
    /** Calls that compile one translation unit. */
    compiles: 0,
    remote: 0,
    cached: 0,
    /** The part of `cached` that are compiles. */
    compilesCached: 0,
    /** Calls that only link, and those of them that are among `cached`. */
    links: 0,
    linksCached: 0,
    /** Configure tests, and those of them that are among `cached`. */
    probes: 0,
    probesCached: 0,
    /** The part of `cached` that was made ahead. */
    ahead: 0,
    /** The part of `remote` and `cached` that compatible compilers made. */
    compatible: 0,
    /** Cache misses by their reason. */
    byMiss: new Map<MissReason['code'], number>(),
    /** Milliseconds that launchers waited, by where the call ended up. */
    waitedMs: { peer: 0, cache: 0, local: 0 },
    /** The CPU time that calls would have taken here, by where their results came from. */
    savedCpuMs: { peer: 0, cache: 0 },
    /** The actions that this node ran for others, and their CPU time, by the client's name. */
    byClient: new Map<string, number>(),
    cpuMsByClient: new Map<string, number>(),
    /** Cache hits by the node that had the result. */
    byCache: new Map<string, number>(),
    byPeer: new Map<string, number>(),
    /** The part of `byPeer` that are compiles. */
    compilesByPeer: new Map<string, number>(),
    byReason: new Map<LocalReason, number>(),
    /** The part of `byReason` that are compiles. */
    compilesByReason: new Map<LocalReason, number>(),
    /** The parts of those two whose cause is counted apart. */
    byCause: new Map<CountedCause, number>(),
    compilesByCause: new Map<CountedCause, number>(),
  }
}

function count(totals: JobTotals, record: JobRecord): void {
  const { place, miss, compile, probe, link, serialLto, needsOptIn, ahead, repeated, notRepeated, phases } = record
  totals.calls += 1
  totals.waitedMs[place.at] += phases.callMs ?? phases.totalMs
  if (miss !== undefined) increment(totals.byMiss, miss.code)
  if (miss?.code === 'other-directory' && (miss.advice?.needsRecipe || miss.advice?.isTemporary))
    totals.sharing = miss.advice
  if (compile) totals.compiles += 1
  if (compile && phases.callMs !== undefined) totals.startedEarly = (totals.startedEarly ?? 0) + 1
  if (probe) totals.probes += 1
  if (link) totals.links += 1
  if (place.at !== 'local' && place.compatible !== undefined) totals.compatible += 1
  if (place.at === 'peer') {
    totals.remote += 1
    increment(totals.byPeer, nameIn(totals.byPeer, place.name))
    if (compile) increment(totals.compilesByPeer, nameIn(totals.compilesByPeer, place.name))
  } else if (place.at === 'cache') {
    totals.cached += 1
    if (compile) totals.compilesCached += 1
    if (probe) totals.probesCached += 1
    if (link) totals.linksCached += 1
    if (ahead) totals.ahead += 1
    if (place.noEffect) totals.noEffect = (totals.noEffect ?? 0) + 1
    if (repeated) totals.repeated = (totals.repeated ?? 0) + 1
    if (notRepeated) {
      totals.notRepeated ??= new Map()
      increment(totals.notRepeated, notRepeated)
    }
    increment(totals.byCache, nameIn(totals.byCache, place.name))
  } else {
    if (serialLto) totals.serialLtoMs = Math.max(totals.serialLtoMs ?? 0, phases.localMs ?? 0)
    const cause = countedCause(place.cause)
    if (cause !== undefined) increment(totals.byCause, cause)
    if (cause !== undefined && compile) increment(totals.compilesByCause, cause)
    if (needsOptIn) totals.needsOptIn = true
    increment(totals.byReason, place.reason)
    if (compile) increment(totals.compilesByReason, place.reason)
  }
}

/** A peer could take a new name for each job, so beyond PEERS_MAX names they are counted together. */
function nameIn(counts: ReadonlyMap<string, number>, name: string): string {
  return counts.has(name) || counts.size < PEERS_MAX ? name : 'others'
}

function increment<K>(counts: Map<K, number>, key: K, amount = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + amount)
}
