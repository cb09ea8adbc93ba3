import { fields, flag, type Shaped } from '../../base/data/shape.ts'
import { NAME_MAX_LENGTH } from '../../base/limits/limits.ts'
import type { SavedStateComponents } from '../../base/state/saved-state.ts'
import type { ResultRules } from '../../cache/result-rules.ts'
import { SavedMap } from '../../cache/saved-map.ts'
import { type Accused, isAccused, REASON_MAX_LENGTH } from '../../protocols/notices.ts'
import type { Producer } from '../../protocols/producer.ts'

export interface DistrustedPeersComponents extends SavedStateComponents {
  readonly rules: Pick<ResultRules, 'advance' | 'observe'>
}

/** Far more than a mesh has. Lifted entries go first. */
const ENTRIES_MAX = 1_024

const isEntry = fields({ peer: isAccused, blocked: flag, quarantined: flag })

/** A peer that the user has blocked, or this node has quarantined, or both. It stays listed once that is lifted. */
export type DistrustEntry = Shaped<typeof isEntry>

/** The persistent record of peers that this node does not use. Its changes reject if they cannot be saved. */
export class DistrustedPeers {
  /** Whether the stored list exists but could not be read. Until the next start, any peer may be a blocked one. */
  readonly isUnreadable: boolean
  readonly #rules: DistrustedPeersComponents['rules']
  readonly #entries: SavedMap<DistrustEntry>
  readonly #listeners = new Set<(changed: DistrustEntry) => void>()

  constructor(components: DistrustedPeersComponents) {
    this.#rules = components.rules
    this.#entries = new SavedMap(components, { shape: isEntry, keyOf: ({ peer }) => peer.id, max: ENTRIES_MAX })
    this.isUnreadable = this.#entries.isDamaged
    if (this.isUnreadable) components.log.warn('the list of blocked peers cannot be read; nothing is sent to peers')
    for (const { peer } of this.history()) this.#rules.observe(peer.liftedAt ?? peer.at)
  }

  has(peer: string): boolean {
    return this.isUnreadable || this.#current(peer) !== undefined
  }

  /** Whether the user has blocked a peer, which then cannot use this node either. */
  isBlocked(peer: string): boolean {
    return this.isUnreadable || this.#current(peer)?.blocked === true
  }

  /** The peers that are distrusted now. */
  list(): readonly DistrustEntry[] {
    return this.history().filter(({ peer }) => peer.liftedAt === undefined)
  }

  /** The same, and those that once were. */
  history(): readonly DistrustEntry[] {
    return this.#entries.all()
  }

  /** Stops using a peer and its results on this node, because the user says so. */
  block(producer: Producer): Promise<void> {
    const known = this.#current(producer.id)
    const peer = this.#accused(producer, known?.peer.reason ?? '')
    return this.#set({ peer, blocked: true, quarantined: known?.quarantined === true })
  }

  /** Stops using a peer that has produced a wrong result, and tells the mesh to drop its results. */
  quarantine(producer: Producer, reason: string): Promise<void> {
    return this.#set({ peer: this.#accused(producer, reason), blocked: this.isBlocked(producer.id), quarantined: true })
  }

  /** Ends a block or quarantine, and overrules what other nodes have said so far. Its earlier results stay unused. */
  lift(producer: Producer): Promise<void> {
    const known = this.#entries.get(producer.id)
    const peer = { ...(known?.peer ?? this.#accused(producer, '')), liftedAt: this.#rules.advance() }
    return this.#set({ peer, blocked: false, quarantined: known?.quarantined === true })
  }

  /** Reports each change. Returns a function that unsubscribes. */
  subscribe(listener: (changed: DistrustEntry) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #current(peer: string): DistrustEntry | undefined {
    const entry = this.#entries.get(peer)
    return entry?.peer.liftedAt === undefined ? entry : undefined
  }

  #accused({ id, name }: Producer, reason: string): Accused {
    const at = this.#rules.advance()
    return { id, name: name.slice(0, NAME_MAX_LENGTH), reason: reason.slice(0, REASON_MAX_LENGTH), at }
  }

  #set(entry: DistrustEntry): Promise<void> {
    // Saving would replace the damaged list, and so lift every other block at the next start.
    if (this.isUnreadable) return Promise.reject(new Error('the list of blocked machines cannot be read'))
    const all = this.history()
    if (all.length >= ENTRIES_MAX && this.#entries.get(entry.peer.id) === undefined) {
      const dispensable = all.find(({ peer }) => peer.liftedAt !== undefined) ?? all.find(({ blocked }) => !blocked)
      this.#entries.delete(dispensable?.peer.id ?? '')
    }
    this.#entries.set(entry)
    for (const listener of this.#listeners) listener(entry)
    return this.#entries.save()
  }
}
