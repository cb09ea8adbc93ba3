import { added, fields, flag, list, nullable, number, type Shaped, text } from '../base/data/shape.ts'

/** How many losses a node remembers. In a mesh of short-lived machines, more would bury the live ones. */
export const LOSSES_MAX = 16

/** A machine that stopped answering, because its node crashed or the network failed. */
const isLostPeer = fields({
  id: text,
  name: text,
  /** When that was noticed, in milliseconds since 1970. */
  lostAt: number,
  returnedAt: nullable(number),
  /** Set if it was stopped on purpose. Only the builds that were using it mention that. */
  hasLeft: added(flag),
})
export type LostPeer = Shaped<typeof isLostPeer>

export const isLostList = list(isLostPeer, LOSSES_MAX)
