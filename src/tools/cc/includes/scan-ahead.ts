import type { Clock } from '../../../base/clock.ts'
import { AgingMap } from '../../../base/collections/aging-map.ts'
import { BatchCheck, type StatBatch } from '../../../inputs/batch-checks.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { CrawlRequest } from './header-crawl.ts'
import type { SavedFile } from './saved-memory.ts'
import { DIRECTIVES } from './scan-directives.ts'

export interface CrawlThread {
  /** Never rejects. */
  crawl(request: CrawlRequest): Promise<readonly SavedFile[]>
  /** Never rejects. */
  readonly statBatch: StatBatch
  end(): void
}

export interface ScanAheadComponents {
  readonly table: PathTable
  readonly clock: Clock
  /** The thread passes over the `known` paths. */
  readonly startThread: (known: readonly string[]) => CrawlThread
}

export interface ScanAheadInit {
  /** Whether the thread gets even the smallest work, so that tests with small projects reach it. */
  readonly isEager?: boolean
}

/** The thread adds to the node's CPU time, so it pays only if a core is idle. A build soon fills a smaller machine. */
export const THREAD_CORES_MIN = 5
/** Scanning this many headers costs about as much as starting a thread. */
export const SCANS_BEFORE_THREAD = 200
/** So do this many calls of `stat`. */
export const STATS_BEFORE_THREAD = 6_000
/** Fewer cost less than a message to the thread and its answer. */
const BATCH_PATHS_MIN = 64
/** The time within which those scans and calls count, and after which an idle thread ends. */
export const BURST_MS = 3_000
const REQUESTS_AHEAD_MAX = 2
const SOURCES_MAX = 4_096

/** What walks and trees use of `ScanAhead`. */
export type ScanHelper = Pick<ScanAhead, 'pending' | 'mayCheck' | 'check'>

/** Has a thread read new sources and headers, and check the known ones, while there are many. */
export class ScanAhead {
  readonly #components: ScanAheadComponents
  readonly #isEager: boolean
  readonly #stopping = new AbortController()
  readonly #crawled = new AgingMap<string, true>(SOURCES_MAX)
  #burst = { since: Number.NEGATIVE_INFINITY, scans: 0, stats: 0 }
  #thread: CrawlThread | undefined
  readonly #requests = { begun: 0, ended: 0 }
  #lastCheck: Promise<void> = Promise.resolve()

  constructor(components: ScanAheadComponents, { isEager = false }: ScanAheadInit = {}) {
    this.#isEager = isEager
    this.#components = components
  }

  /** Called before a walk from `source` opens a file. If the thread takes over, the walk waits for that and starts again. */
  pending(entry: FileEntry, source: string, request: () => CrawlRequest): Promise<void> | undefined {
    const { table } = this.#components
    if (table.isRead(entry) || this.#crawled.get(source) || !this.#hasThread()) return undefined
    this.#crawled.set(source, true)
    return this.#ask((thread) => thread.crawl(request())).then((files) => table.adopt(DIRECTIVES, files ?? []))
  }

  /** Whether `check` is likely to pay. A call should not wait behind the crawls of many later ones. */
  mayCheck(): boolean {
    return this.#hasThread() && this.#requests.begun - this.#requests.ended <= REQUESTS_AHEAD_MAX
  }

  /** Has the thread revalidate paths for `pass`. Checks take turns, since the calls of one pass share most headers. */
  check(paths: ConstructorParameters<typeof BatchCheck>[0], pass: number): Promise<void> {
    this.#lastCheck = this.#lastCheck.then(async () => {
      const batch = new BatchCheck(paths, pass)
      if (this.#isEager || batch.size >= BATCH_PATHS_MIN) await this.#ask(({ statBatch }) => batch.run(statBatch))
    })
    return this.#lastCheck
  }

  stop(): void {
    this.#stopping.abort()
  }

  async #ask<T>(request: (thread: CrawlThread) => Promise<T>): Promise<T | undefined> {
    if (this.#thread === undefined) return undefined
    this.#requests.begun += 1
    const answer = await request(this.#thread)
    this.#requests.ended += 1
    return answer
  }

  /** Starts it if a burst of work has begun. */
  #hasThread(): boolean {
    if (this.#stopping.signal.aborted) return false
    if (this.#thread === undefined && (this.#isEager || this.#isInBurst())) this.#thread = this.#start()
    return this.#thread !== undefined
  }

  #isInBurst(): boolean {
    const { factsComputed: scans, entriesExamined: stats } = this.#components.table
    const now = this.#components.clock.now()
    if (now - this.#burst.since > BURST_MS) this.#burst = { since: now, scans, stats }
    return scans - this.#burst.scans >= SCANS_BEFORE_THREAD || stats - this.#burst.stats >= STATS_BEFORE_THREAD
  }

  #start(): CrawlThread {
    const { table, startThread } = this.#components
    const thread = startThread(Array.from(table.saved(DIRECTIVES), ({ path }) => path))
    const end = () => {
      this.#thread = undefined
      thread.end()
    }
    this.#untilIdle().then(end, end)
    return thread
  }

  async #untilIdle(): Promise<void> {
    for (let ended = -1; ended < this.#requests.begun; ) {
      ended = this.#requests.ended
      await this.#components.clock.sleep(BURST_MS, this.#stopping.signal)
    }
  }
}
