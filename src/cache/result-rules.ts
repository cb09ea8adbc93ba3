import { encode } from 'cborg'
import { lruCache } from '../base/collections/lru-cache.ts'
import { added, count, fields, list, text } from '../base/data/shape.ts'
import { SavedState, type SavedStateComponents } from '../base/state/saved-state.ts'
import type { NodeState } from '../inputs/node-state.ts'
import { decodeAs } from '../protocols/cbor.ts'
import { EPOCH_MAX, isKeyRule, type KeyRule } from '../protocols/notices.ts'
import type { ActionResult, ActionResults } from './action-result.ts'
import type { ActionKey } from './digest.ts'
import { isEntry } from './entry.ts'
import { fingerprintOf, prefixOf } from './fingerprint.ts'

/** The file in the state directory that holds the rules. */
export const RESULT_RULES_FILE = 'cache-rules.cbor'

/** The part of the node's state on which any hit depends, and the part that concerns one key. */
export const EVERY_RESULT = 'results'
export function ruleName(key: ActionKey): string {
  return `rule ${prefixOf(key)}`
}

/** About the results of a full cache of 10 GB, in a file of 3 MB. The oldest rules go first. */
const KEY_RULES_MAX = 100_000
const NO_FINGERPRINT = 0

const isSaved = fields({
  epoch: count,
  clearedAt: added(count),
  rules: list(isKeyRule, KEY_RULES_MAX),
  withheld: added(list(text, Number.POSITIVE_INFINITY)),
})

/**
 * Decides which results this node uses, stores and serves. Peers keep offering what it has thrown away, so it remembers:
 * for a key, the only valid result or the epoch from which results count; for a producer, such an epoch.
 *
 * The epoch is a logical clock. It advances with each new rule, and catches up with every epoch seen, so a result that
 * this node has held is older than its next rule, however the machines' clocks are set.
 */
export class ResultRules {
  readonly #clock: SavedStateComponents['clock']
  readonly #saved: SavedState
  readonly #nodeState: Pick<NodeState, 'add' | 'replace'> | undefined
  /** By key prefix. */
  readonly #keys = lruCache<number, KeyRule>(KEY_RULES_MAX)
  readonly #listeners = new Set<() => void>()
  #producers: ReadonlyMap<string, number> = new Map()
  /** Whether some producer's results are all refused. */
  #refusesProducer = false
  #onlyProducer: string | undefined
  #withheld: Set<string> | undefined
  #epoch: number
  /** The epoch at which the cache was last cleared, or 0. */
  #clearedAt: number

  constructor(components: SavedStateComponents & { readonly nodeState?: Pick<NodeState, 'add' | 'replace'> }) {
    const saved = decodeAs(isSaved, components.file.read())
    this.#clock = components.clock
    this.#epoch = saved?.epoch ?? 0
    this.#withheld = saved?.withheld && new Set(saved.withheld)
    this.#nodeState = components.nodeState
    this.#clearedAt = saved?.clearedAt ?? 0
    this.#nodeState?.add(EVERY_RESULT, `cleared ${this.#clearedAt}`)
    for (const rule of saved?.rules ?? []) this.#add(rule)
    this.#saved = new SavedState(components, () =>
      encode({
        epoch: this.#epoch,
        clearedAt: this.#clearedAt,
        rules: [...this.#keys.values()].reverse(),
        ...(this.#withheld && { withheld: [...this.#withheld] }),
      }),
    )
  }

  get epoch(): number {
    return this.#epoch
  }

  /** Starts a new epoch. The date only orders the rules of nodes that have not heard of each other. */
  advance(): number {
    this.#epoch = Math.max(this.#epoch + 1, Math.round(this.#clock.wallTime()))
    this.#saved.changed()
    return this.#epoch
  }

  /** Catches up with another node's epoch. */
  observe(epoch: number): void {
    if (Math.min(epoch, EPOCH_LEARNED_MAX) <= this.#epoch) return
    this.#epoch = Math.min(epoch, EPOCH_LEARNED_MAX)
    this.#saved.changed()
  }

  /** Whether a result may be used. */
  allows(key: ActionKey, result: ActionResult): boolean {
    if (!this.allowsProducer(key, result)) return false
    const rule = this.#keys.peek(prefixOf(key))
    if (rule === undefined || isEntry(key, result)) return true
    const [, fingerprint, at] = rule
    return fingerprint === NO_FINGERPRINT ? epochOf(result) >= at : fingerprint === fingerprintOf(result.outputs)
  }

  /** Like `allows`, for a peer's result with a valid signature: first learns what it says of epochs and replacement. */
  admit(key: ActionKey, result: ActionResult): boolean {
    if (!this.allowsProducer(key, result)) return false
    this.observe(epochOf(result))
    if (result.origin?.replaces) this.adopt([prefixOf(key), fingerprintOf(result.outputs), epochOf(result)])
    return this.allows(key, result)
  }

  /** Whether the key has a rule of its own. */
  hasRule(key: ActionKey): boolean {
    return this.#keys.has(prefixOf(key))
  }

  /** The epoch of the key's rule, which is about its time in milliseconds since 1970; 0 without a rule. */
  ruledAt(key: ActionKey): number {
    return this.#keys.peek(prefixOf(key))?.[2] ?? 0
  }

  /** Whether some result for the key might be refused. */
  restricts(key: ActionKey): boolean {
    const refusesSome = this.#onlyProducer !== undefined || this.#producers.size > 0 || Boolean(this.#withheld?.size)
    return refusesSome || this.hasRule(key)
  }

  /** Changes whenever the results of another producer are refused. Empty if there is none. */
  distrusted(): string {
    return [...this.#producers, ...(this.#withheld ?? []), ...(this.#onlyProducer ? [this.#onlyProducer] : [])]
      .sort()
      .join()
  }

  /** Whether a rule requires a result other than this one. */
  requiresOther(key: ActionKey, fingerprint: number): boolean {
    const required = this.#keys.peek(prefixOf(key))?.[1] ?? NO_FINGERPRINT
    return required !== NO_FINGERPRINT && required !== fingerprint
  }

  /** Allows only results with this fingerprint or, without one, only those made from now on. */
  require(key: ActionKey, fingerprint = NO_FINGERPRINT): KeyRule {
    const rule = [prefixOf(key), fingerprint, this.advance()] as const
    this.#set(rule)
    return rule
  }

  /** Follows another node's rule, unless a later one is known. */
  adopt([key, fingerprint, claimedAt]: KeyRule): void {
    const at = Math.min(claimedAt, EPOCH_LEARNED_MAX)
    this.observe(at)
    if (at > (this.#keys.peek(key)?.[2] ?? 0)) this.#set([key, fingerprint, at])
  }

  /** Refuses all results made so far for these keys, and for those that required one. Never rejects. */
  async clear(keys: readonly string[]): Promise<void> {
    const at = this.advance()
    this.#nodeState?.replace(EVERY_RESULT, `cleared ${this.#clearedAt}`, `cleared ${at}`)
    this.#clearedAt = at
    const required = [...this.#keys.values()].reverse().filter(([, fingerprint]) => fingerprint !== NO_FINGERPRINT)
    for (const key of [...required.map(([key]) => key), ...keys.map(prefixOf)].slice(-KEY_RULES_MAX)) {
      this.#set([key, NO_FINGERPRINT, at])
    }
    for (const listener of this.#listeners) listener()
    await this.flush()
  }

  /** Sets the epoch from which each listed producer's results count: infinite while it is distrusted. */
  setProducers(producers: ReadonlyMap<string, number>): void {
    const before = this.#producers
    if (before.size === producers.size && [...producers].every(([id, from]) => before.get(id) === from)) return
    this.#producers = producers
    const listed = (some: typeof producers) => [...some].sort().join() || undefined
    this.#nodeState?.replace(EVERY_RESULT, listed(before), listed(producers))
    this.#refusesProducer = [...producers.values()].includes(Number.POSITIVE_INFINITY)
    for (const listener of this.#listeners) listener()
  }

  /** Refuses the results of all other producers, for when it is unknown which of them are distrusted. */
  allowOnly(producer: string): void {
    this.#onlyProducer = producer
    this.#nodeState?.add(EVERY_RESULT, `only ${producer}`)
  }

  /** The machines whose results are kept but not used, because they may be no members. Undefined if that was never decided. */
  get withheld(): ReadonlySet<string> | undefined {
    return this.#withheld
  }

  withhold(producers: Iterable<string>): void {
    this.#withheld = new Set(producers)
    this.#saved.changed()
  }

  /** Uses the results of a machine that has joined. */
  release(producer: string): void {
    if (this.#withheld?.delete(producer)) this.#saved.changed()
  }

  /** Whether a result is from such a machine. Early versions record only who stored it, so any worker may have compiled it. */
  withholds(key: ActionKey, result: ActionResult): boolean {
    if (!this.#withheld?.size) return false
    const { producer: signer, origin } = result
    return this.#withheld.has(signer) || (origin ? this.#withheld.has(origin.id) : !isEntry(key, result))
  }

  /** Calls `listener` when many results may have become invalid at once. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Resolves when the rules are on disk. Never rejects. */
  flush(): Promise<void> {
    return this.#saved.flush()
  }

  /** Whether a node's word is taken for anything at present. */
  trusts(node: string): boolean {
    if (this.#withheld?.has(node)) return false
    return this.#onlyProducer === undefined && this.#producers.get(node) !== Number.POSITIVE_INFINITY
  }

  /** Whether a result's signer and compiler are trusted. */
  allowsProducer(key: ActionKey, result: ActionResult): boolean {
    const { producer: signer, origin } = result
    const only = this.#onlyProducer
    if (this.withholds(key, result)) return false
    if (only !== undefined) return signer === only && (origin?.id === only || (!origin && isEntry(key, result)))
    if (this.#producers.size === 0) return true
    const isValidFrom = (id: string) => epochOf(result) >= (this.#producers.get(id) ?? 0)
    if (origin !== undefined) return isValidFrom(signer) && isValidFrom(origin.id)
    if (isEntry(key, result)) return this.#producers.get(signer) !== Number.POSITIVE_INFINITY
    // Earlier versions record only who stored a result, so any worker may have compiled it.
    return !this.#refusesProducer && isValidFrom(signer)
  }

  #add(rule: KeyRule): void {
    this.#nodeState?.replace(`rule ${rule[0]}`, this.#keys.peek(rule[0])?.join(), rule.join())
    this.#keys.set(rule[0], rule)
  }

  #set(rule: KeyRule): void {
    this.#add(rule)
    this.#saved.changed()
  }
}

/** A peer cannot push this node's epoch so far that its notices become invalid. */
const EPOCH_LEARNED_MAX = EPOCH_MAX / 2

/** A view of `results` that has only what the rules allow. Others are removed when they are looked up, unless they are only withheld. */
export function allowedResults(
  results: ActionResults,
  rules: Pick<ResultRules, 'allows' | 'withholds'>,
): ActionResults {
  const allowed = (key: ActionKey, result: ActionResult | undefined) => {
    if (result === undefined || rules.allows(key, result)) return result
    results.discard(key)
    return undefined
  }
  return {
    find(key) {
      const result = results.find(key)
      return result && rules.withholds(key, result) ? undefined : allowed(key, result)
    },
    discard: (key) => results.discard(key),
    store: async (key, result) => {
      if (!rules.allows(key, result)) return false
      allowed(key, results.find(key)) // A refused result makes room.
      return results.store(key, result)
    },
  }
}

function epochOf({ origin }: ActionResult): number {
  return origin?.epoch ?? 0
}
