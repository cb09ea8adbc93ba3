import { added, fields, list, number, type Shaped } from '../../base/data/shape.ts'
import { PEER_REMEMBERED_MS, PEER_SEEN_PRECISION_MS } from '../../base/limits/discovery-limits.ts'
import type { SavedStateComponents, StateFile } from '../../base/state/saved-state.ts'
import { SavedMap } from '../../cache/saved-map.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import { isNodeId, isNodeName, type Producer } from '../../protocols/producer.ts'

/** Four full meshes. The machines seen longest ago go first. */
const NAMES_MAX = 1_024

/** `seenAt` is on the wall clock. */
const isEntry = fields({ id: isNodeId, name: isNodeName, seenAt: added(number) })

export function storedPeerNames(file: StateFile): readonly Shaped<typeof isEntry>[] {
  return decodeAs(list(isEntry, NAMES_MAX), file.read()) ?? []
}

/** The names of machines that this node has met or has used results of, so that they can be named while they are off. */
export class PeerNames {
  readonly #names: SavedMap<Shaped<typeof isEntry>>

  constructor(components: SavedStateComponents) {
    this.#names = new SavedMap(components, { shape: isEntry, keyOf: ({ id }) => id, max: NAMES_MAX })
  }

  get(id: string): string | undefined {
    return this.#names.get(id)?.name
  }

  all(): readonly Producer[] {
    return this.#names.all().map(({ id, name }) => ({ id, name }))
  }

  learn({ id, name }: Producer): void {
    if (this.get(id) !== name && isNodeId(id) && isNodeName(name)) this.#names.set({ id, name })
  }

  /** Records that these machines are in use at `now`, and forgets those that have long been gone. */
  seen(ids: readonly string[], now: number): void {
    const present = new Set(ids)
    for (const peer of this.#names.all()) {
      const ageMs = now - (peer.seenAt ?? now)
      if (peer.seenAt === undefined || (present.has(peer.id) && ageMs >= PEER_SEEN_PRECISION_MS))
        this.#names.set({ ...peer, seenAt: now })
      else if (ageMs >= PEER_REMEMBERED_MS) this.#names.delete(peer.id)
    }
  }

  flush(): Promise<void> {
    return this.#names.flush()
  }
}
