import { fields, list, nullable, type Shaped, text, word } from '../base/data/shape.ts'
import type { Provenance } from '../scheduler/peers/provenance.ts'

/** More than a node's record of peers and the notices that it keeps can hold together. */
const LISTED_MAX = 10_000

/** A machine whose results this node does not use, as `hg peers` lists it. */
const isDistrustStatus = fields({
  id: text,
  name: text,
  /** `reported`: another node has quarantined it. It still gets this node's compiles. */
  state: word('blocked', 'quarantined', 'reported'),
  /** The name of the node that reported it. */
  by: nullable(text),
  reason: nullable(text),
})
export type DistrustStatus = Shaped<typeof isDistrustStatus>

export const isDistrustList = list(isDistrustStatus, LISTED_MAX)

/** The machines that a name or id could mean. The command took effect if there is exactly one. */
export const isPeerMatches = list(fields({ id: text, name: text }), LISTED_MAX)

export function distrustList({ distrusted, names, standingAccusations }: Provenance): readonly DistrustStatus[] {
  const own = distrusted.list().map(({ peer: { id, name, reason }, blocked }) => {
    return { id, name, state: blocked ? 'blocked' : 'quarantined', by: null, reason: reason || null } as const
  })
  const reported = standingAccusations()
    .filter(({ id }) => !distrusted.has(id))
    .map(({ id, name, reason, by }) => ({ id, name, state: 'reported', by: names.get(by) ?? by, reason }) as const)
  return [...own, ...reported].map((peer) => ({ ...peer, name: names.get(peer.id) ?? peer.name })) // It may be renamed.
}
