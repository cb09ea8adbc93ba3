import type { RunFile } from '../action/runner.ts'
import { pause } from '../base/async/repeat.ts'
import type { Clock } from '../base/clock.ts'
import { messageOf } from '../base/errors.ts'
import { POOL_ENTRIES_MAX, POOL_PATHS_MAX, POOLS_MAX } from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import { pathRefused } from './job-paths.ts'
import type { PooledPart } from './pooled-part.ts'
import type { RunLimits } from './run-limits.ts'
import type { Sandbox } from './sandboxes.ts'
import type { Supervisor } from './supervisor.ts'
import type { ViewCommand } from './supervisor-messages.ts'

export interface ClientPoolsComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly supervisor: Pick<Supervisor, 'closePool'>
  /** Prepares a new sandbox of that supervisor. */
  readonly prepare: (view: ViewCommand) => Promise<Sandbox>
}

interface OpenPool {
  readonly number: number
  readonly client: string
  readonly files: FilePool
  /** Sandboxes that are being prepared or in use. */
  users: number
  leftAt: number
  readonly closing: AbortController
}

/** Gives the clients of one supervisor a pool each, and closes those that are idle, full or in doubt. */
export class ClientPools {
  readonly #components: ClientPoolsComponents
  readonly #limits: RunLimits
  readonly #stopping: AbortSignal
  readonly #byClient = new Map<string, OpenPool>()
  /** Includes pools that only wait for their last sandboxes. */
  readonly #open = new Set<OpenPool>()
  /** Numbers are never used twice, so no pool can begin with the files of another. */
  #pools = 0

  constructor(components: ClientPoolsComponents, limits: RunLimits, stopping: AbortSignal) {
    this.#components = components
    this.#limits = limits
    this.#stopping = stopping
  }

  /** A sandbox that already has `part`. Undefined if the caller must copy it instead. */
  async take(client: string, part: PooledPart): Promise<Sandbox | undefined> {
    const { poolBytes } = this.#limits
    // A larger tree would fill one pool after another.
    if (part.files.reduce((sum, { bytes }) => sum + bytes, 0) > poolBytes / 2) return undefined
    const pool = this.#byClient.get(client) ?? this.#add(client)
    if (pool === undefined) return undefined
    pool.users += 1
    try {
      const update = pool.files.update(part)
      if (pool.files.size > POOL_PATHS_MAX) this.#retire(pool)
      const options = `mode=0700,size=${poolBytes},nr_inodes=${POOL_ENTRIES_MAX}`
      const sandbox = await this.#components.prepare({ pool: pool.number, list: [options, ...update.list] })
      update.applied()
      const discard = () => {
        sandbox.discard()
        update.leave()
        this.#leave(pool)
      }
      return { ...sandbox, discard }
    } catch (error) {
      // Usually the pool is full. Whatever the cause, nobody knows how much of the update was applied.
      this.#components.log.debug('a pool of files was given up', { peer: client, why: messageOf(error) })
      this.#retire(pool)
      this.#leave(pool)
      return undefined
    }
  }

  #add(client: string): OpenPool | undefined {
    if (this.#open.size === POOLS_MAX) return undefined
    this.#pools += 1
    const files = new FilePool()
    const pool = { number: this.#pools, client, files, users: 0, leftAt: 0, closing: new AbortController() }
    this.#byClient.set(client, pool)
    this.#open.add(pool)
    void this.#retireWhenIdle(pool)
    return pool
  }

  async #retireWhenIdle(pool: OpenPool): Promise<void> {
    const { clock } = this.#components
    const { poolIdleMs } = this.#limits
    const over = AbortSignal.any([this.#stopping, pool.closing.signal])
    for (let leftMs = poolIdleMs; leftMs > 0;) {
      await pause(clock, leftMs, over)
      if (over.aborted) return
      leftMs = pool.users > 0 ? poolIdleMs : pool.leftAt + poolIdleMs - clock.now()
    }
    this.#retire(pool)
  }

  #leave(pool: OpenPool): void {
    pool.users -= 1
    pool.leftAt = this.#components.clock.now()
    this.#closeIfUnused(pool)
  }

  /** The client's next compile gets a new pool. */
  #retire(pool: OpenPool): void {
    if (this.#byClient.get(pool.client) === pool) this.#byClient.delete(pool.client)
    this.#closeIfUnused(pool)
  }

  #closeIfUnused(pool: OpenPool): void {
    if (pool.users > 0 || this.#byClient.get(pool.client) === pool || !this.#open.delete(pool)) return
    pool.closing.abort()
    this.#components.supervisor.closePool(pool.number)
  }
}

interface PooledFile {
  readonly file: RunFile
  /** Its name in the pool. */
  readonly name: string
  /** Whether a sandbox has copied it into the pool. */
  isCopied: boolean
  /** The last list of files that it was seen in. */
  mark: number
}

/** A directory tree in the pool, which one sandbox uses at a time. */
interface View {
  readonly name: string
  readonly files: readonly PooledFile[]
  /** Parents come first. */
  readonly folders: ReadonlySet<string>
}

/** Turns a view that no sandbox uses into the directories of one compile. */
interface ViewUpdate {
  /** The view's name and its changes, in the format of messages.h. */
  readonly list: readonly string[]
  /** Reports that a sandbox has processed the whole list. */
  applied(): void
  /** Reports that the sandbox's processes have ended, so that the view may change again. */
  leave(): void
}

/**
 * The node's record of one client's pool (place.h). Each path has its own file there, so equal headers keep distinct
 * inodes. The record is right only as long as every update is applied in full.
 */
class FilePool {
  /** The latest file for each path. */
  readonly #files = new Map<string, PooledFile>()
  readonly #unused: View[] = []
  #marks = 0
  #names = 0

  /** The number of paths that it knows. */
  get size(): number {
    return this.#files.size
  }

  update(part: PooledPart): ViewUpdate {
    const old = this.#unused.pop() ?? { name: this.#nextName(), files: [], folders: new Set<string>() }
    const files = part.files.map((file) => this.#pooled(file))
    const { folders } = part
    const list = [old.name]

    const needed = this.#mark(files)
    for (const { file, mark } of old.files) if (mark !== needed) list.push(`U${file.path}`)
    for (const folder of [...old.folders].reverse()) if (!folders.has(folder)) list.push(`R${folder}`)
    for (const folder of folders) if (!old.folders.has(folder)) list.push(`D${folder}`)
    const present = this.#mark(old.files)
    const added = files.filter(({ mark }) => mark !== present)
    for (const { file, name, isCopied } of added)
      list.push(`F${file.path}`, name, isCopied ? '' : part.sourceOf(file), `${file.mtimeSeconds}`)
    for (const folder of part.mounts) list.push(`M${folder}`)

    return {
      list,
      applied: () => {
        for (const file of added) file.isCopied = true
      },
      leave: () => void this.#unused.push({ name: old.name, files, folders }),
    }
  }

  #pooled(file: RunFile): PooledFile {
    const known = this.#files.get(file.path)
    if (known?.file.digest === file.digest && known.file.mtimeSeconds === file.mtimeSeconds) return known
    const pooled = { file, name: this.#nextName(), isCopied: false, mark: 0 }
    this.#files.set(file.path, pooled)
    return pooled
  }

  #nextName(): string {
    this.#names += 1
    return `${this.#names}`
  }

  /** Gives files a new mark, which is cheaper than putting them into a set. */
  #mark(files: readonly PooledFile[]): number {
    this.#marks += 1
    for (const file of files) {
      if (file.mark === this.#marks) throw pathRefused('a file is in the tree twice')
      file.mark = this.#marks
    }
    return this.#marks
  }
}
