import type { SavedStateComponents, StateFile } from '../../base/state/saved-state.ts'
import { NoticeBoard, type PostedAccusation } from '../../cache/mesh/notice-board.ts'
import { NoticeExchange } from '../../cache/mesh/notice-exchange.ts'
import type { Signatures } from '../../cache/mesh/signatures.ts'
import type { ResultRules } from '../../cache/result-rules.ts'
import type { Mesh } from '../../protocols/mesh.ts'
import type { KeyRule } from '../../protocols/notices.ts'
import type { Producer } from '../../protocols/producer.ts'
import { DistrustedPeers } from './distrusted-peers.ts'
import { PeerNames } from './peer-names.ts'
import type { PeerTable } from './peer-table.ts'

type FileName = 'distrusted-peers.cbor' | 'peer-names.cbor' | 'notices.cbor'

export interface ProvenanceComponents extends Omit<SavedStateComponents, 'file'> {
  readonly mesh: Pick<Mesh, 'self' | 'open' | 'handle' | 'subscribe'>
  readonly peers: Pick<PeerTable, 'alive' | 'get' | 'subscribe'>
  readonly signatures: Signatures
  readonly rules: ResultRules
  /** A file in the state directory, by its name. */
  readonly stateFile: (name: FileName) => StateFile
}

/** Whom this node distrusts, and what it has heard from the mesh about producers and replaced results. */
export type Provenance = ReturnType<typeof createProvenance>

/** Connects the record of distrusted peers and the mesh's notices to the rules of the cache. */
export function createProvenance(components: ProvenanceComponents) {
  const { clock, log, mesh, peers, signatures, rules, stateFile } = components
  const saved = (name: FileName) => ({ clock, log, rules, file: stateFile(name) })
  const distrusted = new DistrustedPeers(saved('distrusted-peers.cbor'))
  const names = new PeerNames(saved('peer-names.cbor'))
  const ignores = (author: string) => distrusted.has(author)
  const board = new NoticeBoard({ ...saved('notices.cbor'), self: mesh.self, signatures, ignores })
  // A distrusted peer is told too, so that it stops serving its own results. What it says itself is ignored.
  const exchange = new NoticeExchange({
    ...{ clock, log, mesh, board, rules, ignores },
    peers: () => peers.alive().map(({ id }) => id),
  })

  const update = () => restrictProducers(rules, distrusted, board)
  const accuse = () =>
    board.accuse(distrusted.history().flatMap(({ peer, quarantined }) => (quarantined ? [peer] : [])))

  if (distrusted.isUnreadable) rules.allowOnly(mesh.self)
  rules.release(mesh.self)
  update()
  board.subscribe(update)
  distrusted.subscribe(({ quarantined }) => {
    if (quarantined) accuse()
    update()
    exchange.changed()
  })
  rules.subscribe(() => exchange.changed()) // Peers' new results count only once they know the new epoch.
  // The node may have been killed before it had saved its notice.
  if (distrusted.history().some(({ quarantined }) => quarantined)) {
    accuse()
    exchange.changed()
  }
  const seen = (id: string) => names.seen([id, ...peers.alive().map((peer) => peer.id)], clock.wallTime())
  peers.subscribe({
    left: seen,
    joined: (id) => {
      names.learn({ id, name: peers.get(id)?.announcement.name ?? id })
      seen(id)
      rules.release(id)
      exchange.tell(id)
    },
  })
  mesh.subscribe({ connected: (peer) => exchange.tell(peer) }) // It may be back before it was missed.

  return {
    distrusted,
    notices: board,
    names,
    /** The members of the mesh that are not distrusted. */
    trustedPeers: () => peers.alive().filter(({ id }) => !distrusted.has(id)),
    /** The accusations that neither their author nor this node's user has lifted. */
    standingAccusations: () => heard(distrusted, board).filter(({ liftedAt }) => liftedAt === undefined),
    /** Tells the mesh that a result has been replaced. */
    announce: (rule: KeyRule) => {
      board.replace(rule)
      exchange.changed()
    },
    /** Remembers the name of a used result's producer, unless the machine itself has told another. */
    noteProducer: (producer: Producer) => {
      if (names.get(producer.id) === undefined) names.learn(producer)
    },
    stop: async () => {
      await exchange.stop()
      await Promise.all([board.flush(), names.flush()])
      await rules.flush()
    },
  }
}

/** Makes the rules refuse the results of distrusted and accused producers. */
export function restrictProducers(rules: ResultRules, distrusted: DistrustedPeers, board: NoticeBoard): void {
  const validFrom = new Map<string, number>()
  for (const { id, liftedAt } of [...distrusted.history().map(({ peer }) => peer), ...heard(distrusted, board)]) {
    validFrom.set(id, Math.max(validFrom.get(id) ?? 0, liftedAt ?? Number.POSITIVE_INFINITY))
  }
  rules.setProducers(validFrom)
}

/** The accusations, with this node's own lifting applied. */
function heard(distrusted: DistrustedPeers, board: NoticeBoard): readonly PostedAccusation[] {
  const lifted = new Map(distrusted.history().map(({ peer }) => [peer.id, peer.liftedAt ?? 0]))
  return board.accusations().filter(({ id, at }) => at > (lifted.get(id) ?? 0))
}
