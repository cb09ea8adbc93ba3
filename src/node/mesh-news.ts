import { text } from '../base/data/shape.ts'
import type { SavedStateComponents } from '../base/state/saved-state.ts'
import { stateFile } from '../base/state/state-files.ts'
import { SavedMap } from '../cache/saved-map.ts'
import type { UnreachedPeer } from '../status/unreached.ts'
import type { Libp2pMesh } from './libp2p/libp2p-mesh.ts'
import type { Answers, NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'
import { keyLocation } from './settings/key-location.ts'

export interface MeshNewsComponents extends SavedStateComponents {
  readonly unreached: () => readonly UnreachedPeer[]
  readonly joins: string[]
  readonly hasMembers: () => boolean
  /** The names of the machines that were peers in a mesh without a key, and have not joined since. */
  readonly formerPeers: () => readonly string[]
}

/** Four full meshes. The machines that were named longest ago are named again. */
const TOLD_MAX = 1_024
const NAMES_SHOWN = 5
const UPGRADE = 'upgrade'

/** What a build's summary says about who is a member. Machines that have not joined are named only once. */
export class MeshNews {
  readonly #components: MeshNewsComponents
  /** Peer ids, and `UPGRADE`. */
  readonly #told: SavedMap<string>

  constructor(components: MeshNewsComponents) {
    this.#components = components
    this.#told = new SavedMap(components, { shape: text, keyOf: (id) => id, max: TOLD_MAX, field: 'told' })
  }

  /** Returns the lines for a summary. */
  take(): readonly string[] {
    const { unreached, hasMembers, joins } = this.#components
    const heard = unreached()
    const unnamed = heard.filter(({ reason, id = '' }) => reason === 'other-key' && this.#told.get(id) === undefined)
    const nearby = unnamed.length > 0 && !hasMembers() ? unnamed : []
    for (const { id = '' } of nearby) this.#told.set(id)
    const names = listed(nearby.map(({ name, address }) => name ?? address))
    return [
      ...joins.splice(0),
      ...this.takeUpgrade(),
      ...(nearby.length > 0
        ? [`nearby, but not in this mesh: ${names}; \`hg peers\` shows how to build together`]
        : []),
      ...heard.flatMap(({ reason, problem, hint }) => (reason === 'other-version' ? `${problem}; ${hint}` : [])),
    ]
  }

  /** Says once whom to invite after a mesh without a key has fallen apart. */
  takeUpgrade(): readonly string[] {
    const names = this.#told.get(UPGRADE) ? [] : this.#components.formerPeers()
    if (names.length === 0) return []
    this.#told.set(UPGRADE)
    return [
      `every mesh now has a key, so these machines and their cached results are no longer used: ${listed(names)}; ` +
        'run `hg mesh invite` on one machine, and `hg mesh join CODE` on each of the others that you trust',
    ]
  }

  flush(): Promise<void> {
    return this.#told.flush()
  }
}

function listed(names: readonly string[]): string {
  const more = names.length - NAMES_SHOWN
  return `${names.slice(0, NAMES_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}

/** Handlers for the requests about machines that are no members: to list them, to invite them, and to name them in a summary. */
export function neighbourAnswers(
  { clock, log, settings, stateDirectory, stops }: NodeBasics,
  { mesh, membership, shared, cache }: NodeParts,
  neighbours: Pick<Libp2pMesh, 'unreached' | 'look'>,
): Answers {
  const news = new MeshNews({
    clock,
    log,
    file: stateFile(log, stateDirectory, 'mesh-news.cbor'),
    unreached: neighbours.unreached,
    joins: membership.joins,
    hasMembers: () => keyLocation(stateDirectory, settings).hasMembers,
    formerPeers: () => [...(cache.rules.withheld ?? [])].flatMap((id) => shared.provenance.names.get(id) ?? []),
  })
  stops.add(() => news.flush())
  return [
    ['unreached-peers', neighbours.unreached],
    ['nearby-peers', () => mesh.refresh().then(neighbours.unreached)],
    ['look-for-peers', neighbours.look],
    ['mesh-news', () => news.take()],
    ['upgrade-news', () => news.takeUpgrade()],
    ...membership.answers(mesh),
  ]
}
