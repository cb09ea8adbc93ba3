import type { Clock } from '../../../base/clock.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { CrawlRequest } from './header-crawl.ts'
import type { SavedFile } from './saved-memory.ts'
import { DIRECTIVES } from './scan-directives.ts'

export interface CrawlThread {
  /** Never rejects. */
  crawl(request: CrawlRequest): Promise<readonly SavedFile[]>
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
/** The time within which those scans count, and after which an idle thread ends. */
export const BURST_MS = 3_000
const SOURCES_MAX = 4_096

/** What walks use of `ScanAhead`. */
export type ScanHelper = Pick<ScanAhead, 'pending'>

/** Has a thread read new sources and headers while there are many. */
export class ScanAhead {
  readonly #components: ScanAheadComponents
  readonly #isEager: boolean
  readonly #stopping = new AbortController()
  readonly #crawled = lruCache<string, true>(SOURCES_MAX)
  #burst = { since: Number.NEGATIVE_INFINITY, scans: 0 }
  #thread: CrawlThread | undefined
  readonly #requests = { begun: 0, ended: 0 }

  constructor(components: ScanAheadComponents, { isEager = false }: ScanAheadInit = {}) {
    this.#isEager = isEager
    this.#components = components
  }

  /** Called before a walk from `source` opens a file. If the thread takes over, the walk waits for that and starts again. */
  pending(entry: FileEntry, source: string, request: () => CrawlRequest): Promise<void> | undefined {
    const { table } = this.#components
    if (table.isRead(entry) || this.#crawled.get(source) || !this.#hasThread()) return undefined
    this.#crawled.set(source, true)
    return this.#crawl(request())
  }

  stop(): void {
    this.#stopping.abort()
  }

  async #crawl(request: CrawlRequest): Promise<void> {
    this.#requests.begun += 1
    const files = await this.#thread?.crawl(request)
    this.#requests.ended += 1
    this.#components.table.adopt(DIRECTIVES, files ?? [])
  }

  /** Starts it if a burst of work has begun. */
  #hasThread(): boolean {
    if (this.#stopping.signal.aborted) return false
    if (this.#thread === undefined && (this.#isEager || this.#isInBurst())) this.#thread = this.#start()
    return this.#thread !== undefined
  }

  #isInBurst(): boolean {
    const scans = this.#components.table.factsComputed
    const now = this.#components.clock.now()
    if (now - this.#burst.since > BURST_MS) this.#burst = { since: now, scans }
    return scans - this.#burst.scans >= SCANS_BEFORE_THREAD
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
    for (let ended = -1; ended < this.#requests.begun;) {
      ended = this.#requests.ended
      await this.#components.clock.sleep(BURST_MS, this.#stopping.signal)
    }
  }
}
