import { fields, text } from '../base/data/shape.ts'
import { messageOf } from '../base/errors.ts'
import type { Producer } from '../protocols/producer.ts'
import type { Provenance } from '../scheduler/peers/provenance.ts'
import { distrustList } from '../status/distrust-listing.ts'
import type { Answers } from './node-basics.ts'

const namesPeer = fields({ peer: text })

/** Handlers for the requests of `hg peer` and `hg peers`, by request name. */
export function peerAnswers(provenance: Provenance, self: string): Answers {
  const { distrusted, names } = provenance
  const change = async (args: unknown, among: readonly Producer[], apply: (peer: Producer) => Promise<void>) => {
    const named = among.filter(({ id, name }) => namesPeer(args) && (args.peer === id || args.peer === name))
    const matches = [...new Map(named.map(({ id, name }) => [id, { id, name }])).values()]
    if (matches[0] === undefined || matches.length > 1) return matches
    return apply(matches[0]).then(
      () => matches,
      (error: unknown) => ({ notSaved: messageOf(error) }),
    )
  }
  const others = () => [...distrustList(provenance), ...names.all()].filter(({ id }) => id !== self)
  // Also under the name that it had when it was blocked.
  const unblockable = () => [...distrusted.list().map(({ peer }) => peer), ...distrustList(provenance)]
  return [
    ['distrusted-peers', () => distrustList(provenance)],
    ['block-peer', (args) => change(args, others(), (peer) => distrusted.block(peer))],
    ['unblock-peer', (args) => change(args, unblockable(), (peer) => distrusted.lift(peer))],
  ]
}
