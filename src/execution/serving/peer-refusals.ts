import { extname } from 'node:path'
import { firstGuarded } from '../../action/shown-paths.ts'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import type { Action } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'

/** A refusal may have been about one source only, and a peer's compilers may change. */
export const REFUSAL_REMEMBERED_MS = 60_000
/** A build has few distinct sets of options. */
const KINDS_MAX = 256
/** Options that vary from source to source, and for which no worker refuses a compile. */
const IRRELEVANT = /^-(?:[DUIMo]|W(?![alp],)|isystem|iquote|frandom-seed=)/

type Refused = Pick<Action, 'command' | 'inputs' | 'size'>

export interface PeerRefusalsComponents {
  readonly clock: Pick<Clock, 'now'>
  /** When a peer's node started. After a restart, it may have other settings or another version. */
  readonly startOf: (peer: PeerId) => number | undefined
}

interface Refusal {
  readonly until: number
  readonly peerStartedAt: number | undefined
}

/** Remembers which kinds of actions peers have refused for their options, so that no more are prepared and sent. */
export class PeerRefusals {
  readonly #components: PeerRefusalsComponents
  readonly #byKind = lruCache<string, ReadonlyMap<PeerId, Refusal>>(KINDS_MAX)
  #lastEndsAt = Number.NEGATIVE_INFINITY

  constructor(components: PeerRefusalsComponents) {
    this.#components = components
  }

  note(peer: PeerId, action: Refused): void {
    const { clock, startOf } = this.#components
    const kind = kindOf(action)
    this.#lastEndsAt = clock.now() + REFUSAL_REMEMBERED_MS
    const refusal = { until: this.#lastEndsAt, peerStartedAt: startOf(peer) }
    this.#byKind.set(kind, new Map([...this.#current(kind), [peer, refusal]]))
  }

  /** The peers that have recently refused an action like this one. Undefined if none has. */
  of(action: Refused): ReadonlySet<PeerId> | undefined {
    const current = this.#components.clock.now() < this.#lastEndsAt ? this.#current(kindOf(action)) : []
    return current.length === 0 ? undefined : new Set(current.map(([peer]) => peer))
  }

  #current(kind: string): readonly (readonly [PeerId, Refusal])[] {
    const { clock, startOf } = this.#components
    return [...(this.#byKind.get(kind) ?? [])].filter(
      ([peer, { until, peerStartedAt }]) => clock.now() < until && startOf(peer) === peerStartedAt,
    )
  }
}

/** Whether only a worker that has the same file can take an action. Its refusal says nothing about other sources. */
export function hasInstalledSource({ size }: Refused): boolean {
  return firstGuarded('/', [size.source]) !== undefined
}

function kindOf(action: Refused): string {
  const { command, inputs, size } = action
  const { toolchain, args } = command
  const options = args.filter((arg) => arg.startsWith('-') && !IRRELEVANT.test(arg))
  return [toolchain, inputs?.kind, extname(size.source), hasInstalledSource(action), ...options].join('\0')
}
