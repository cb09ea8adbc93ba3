import { AgingMap } from '../../../base/aging-map.ts'
import type { Clock } from '../../../base/clock.ts'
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

/** Scanning this many headers costs about as much as starting a thread. */
export const SCANS_BEFORE_THREAD = 200
/** The time within which those scans count, and after which an idle thread ends. */
export const BURST_MS = 3_000
const SOURCES_MAX = 4_096

/** Has a thread read new sources and headers while there are many, as in a project's first build. */
export class ScanAhead {
  readonly #components: ScanAheadComponents
  readonly #stopping = new AbortController()
  readonly #crawled = new AgingMap<string, true>(SOURCES_MAX)
  #burst = { since: Number.NEGATIVE_INFINITY, scans: 0 }
  #thread: CrawlThread | undefined
  #crawls = { begun: 0, ended: 0 }

  constructor(components: ScanAheadComponents) {
    this.#components = components
  }

  /** Called before a walk from `source` opens a file. If the thread takes over, the walk waits for that and starts again. */
  pending(entry: FileEntry, source: string, request: () => CrawlRequest): Promise<void> | undefined {
    const { table } = this.#components
    if (table.isRead(entry) || this.#crawled.get(source) || this.#stopping.signal.aborted) return undefined
    if (this.#thread === undefined && !this.#isInBurst()) return undefined
    this.#crawled.set(source, true)
    this.#crawls.begun += 1
    this.#thread ??= this.#start()
    return this.#thread.crawl(request()).then((files) => {
      this.#crawls.ended += 1
      table.adopt(DIRECTIVES, files)
    })
  }

  stop(): void {
    this.#stopping.abort()
  }

  #isInBurst(): boolean {
    const { table, clock } = this.#components
    if (clock.now() - this.#burst.since > BURST_MS) this.#burst = { since: clock.now(), scans: table.factsComputed }
    return table.factsComputed - this.#burst.scans >= SCANS_BEFORE_THREAD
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
    for (let ended = -1; ended < this.#crawls.begun; ) {
      ended = this.#crawls.ended
      await this.#components.clock.sleep(BURST_MS, this.#stopping.signal)
    }
  }
}
