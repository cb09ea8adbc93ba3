import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import { PACK_MAX_BYTES } from '../../base/limits/cache-limits.ts'
import type { CallRecords } from '../../cache/call-records.ts'
import { NEXT_PACKS_MAX, Pack, SHIPPED_PARTS_MIN } from './pack.ts'

export interface PacksComponents {
  readonly clock: Clock
  readonly records: Pick<CallRecords, 'has' | 'read' | 'replace'>
}

/** A pack takes about three times as much memory as its file. */
const KEPT_MAX_BYTES = PACK_MAX_BYTES
/** A pack is written as a whole, so a larger one collects more changes first. */
const DELAY = { bytesPerMs: 1_000, maxMs: 1_000 } as const

const BUILDS_MAX = 16

/** A pack whose file is outdated. */
interface Unsaved {
  readonly pack: Pack
  /** Whether it has changed since its last write began. */
  isChanged: boolean
  /** Ends the wait for more changes. */
  hurry: AbortController
  /** For the write that will have the latest change. */
  written: PromiseWithResolvers<void>
}

/** This node's packs. They are files among the call records, and those in use are also in memory. */
export class Packs {
  readonly #components: PacksComponents
  readonly #kept = lruCache<Sha256Hex, Pack>(KEPT_MAX_BYTES, ({ bytes }) => Math.max(bytes, KEPT_MAX_BYTES / 64))
  readonly #unsaved = new Map<Sha256Hex, Unsaved>()
  /** For each build, the last packs to which it has added parts. */
  readonly #recent = lruCache<string, readonly Sha256Hex[]>(BUILDS_MAX)
  readonly #tasks = new RunningTasks()

  constructor(components: PacksComponents) {
    this.#components = components
  }

  /** Undefined if there is none, or if it is damaged. Look it up again after waiting. */
  find(name: Sha256Hex): Pack | undefined {
    const { records } = this.#components
    const unsaved = this.#unsaved.get(name)?.pack
    if (unsaved !== undefined || !records.has(name)) return unsaved
    const kept = this.#kept.get(name)
    const bytes = kept === undefined ? records.read(name) : undefined
    const pack = kept ?? (bytes && Pack.decode(name, bytes))
    if (pack !== undefined && kept === undefined) this.#kept.set(name, pack)
    return pack
  }

  open(name: Sha256Hex): Pack {
    return this.find(name) ?? new Pack(name)
  }

  /** Call this after each change. */
  save(pack: Pack, when: 'now' | 'soon'): void {
    const waiting = this.#unsaved.get(pack.name)
    const unsaved = waiting ?? { pack, hurry: new AbortController(), isChanged: true, written: Promise.withResolvers() }
    if (!unsaved.isChanged) unsaved.written = Promise.withResolvers()
    unsaved.isChanged = true
    this.#unsaved.set(pack.name, unsaved)
    if (when === 'now') unsaved.hurry.abort(HURRIED)
    if (waiting === undefined) this.#tasks.track(this.#write(unsaved))
  }

  /** Resolves when a pack's file has the changes so far. */
  async saved(name: Sha256Hex): Promise<void> {
    const unsaved = this.#unsaved.get(name)
    unsaved?.hurry.abort(HURRIED)
    await unsaved?.written.promise
  }

  /** Call this when a build has added a part. Whoever fetches the packs before it will then fetch this one ahead. */
  noteOrder(build: string | undefined, { name, count }: Pack): void {
    const recent = (build && this.#recent.get(build)) || []
    if (build === undefined || count < SHIPPED_PARTS_MIN || recent.includes(name)) return
    this.#recent.set(build, [...recent, name].slice(-NEXT_PACKS_MAX))
    for (const earlier of recent) {
      const pack = this.find(earlier)
      if (pack?.addNext(name)) this.save(pack, 'soon')
    }
  }

  /** Resolves when the changes so far are on disk. */
  async flush(): Promise<void> {
    for (const { hurry } of this.#unsaved.values()) hurry.abort(HURRIED)
    await this.#tasks.ended()
  }

  /** Drops the packs that are on disk from memory. */
  forget(): void {
    for (const { name } of [...this.#kept.values()]) this.#kept.delete(name)
  }

  async #write(unsaved: Unsaved): Promise<void> {
    const { clock, records } = this.#components
    const { name } = unsaved.pack
    while (unsaved.isChanged) {
      await pause(clock, Math.min(unsaved.pack.bytes / DELAY.bytesPerMs, DELAY.maxMs), unsaved.hurry.signal)
      unsaved.isChanged = false
      unsaved.hurry = new AbortController()
      const { written } = unsaved
      await records.replace(name, unsaved.pack.encode())
      written.resolve()
    }
    this.#unsaved.delete(name)
    this.#kept.delete(name) // Its size has changed.
    this.#kept.set(name, unsaved.pack)
  }
}

const HURRIED = new Error('the pack is needed now')
