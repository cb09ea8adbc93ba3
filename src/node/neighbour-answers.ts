import { stateFile } from '../base/state/state-files.ts'
import type { ResultRules } from '../cache/result-rules.ts'
import type { Provenance } from '../scheduler/peers/provenance.ts'
import type { Libp2pMesh } from './libp2p/libp2p-mesh.ts'
import type { Membership } from './make-membership.ts'
import type { Rotation } from './make-rotation.ts'
import { MeshNews } from './mesh-news.ts'
import type { NodeBasics } from './node-basics.ts'
import { keyLocation } from './settings/key-location.ts'

export interface NeighbourParts extends Pick<Rotation, 'neighbours'> {
  readonly mesh: Libp2pMesh
  readonly membership: Membership
  readonly names: Provenance['names']
  readonly rules: Pick<ResultRules, 'withheld'>
}

/** Handlers for the requests about machines that are no members: to list them, to invite them, and to name them in a summary. */
export function neighbourAnswers(
  { clock, log, settings, stateDirectory, stops }: NodeBasics,
  { mesh, membership, neighbours, names, rules }: NeighbourParts,
): readonly (readonly [string, (args: unknown) => unknown])[] {
  const news = new MeshNews({
    clock,
    log,
    file: stateFile(log, stateDirectory, 'mesh-news.cbor'),
    unreached: neighbours.unreached,
    joins: membership.joins,
    hasMembers: () => keyLocation(stateDirectory, settings).hasMembers,
    formerPeers: () => [...(rules.withheld ?? [])].flatMap((id) => names.get(id) ?? []),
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
