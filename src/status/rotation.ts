import { added, fields, flag, list, number, type Shaped, text, word } from '../base/data/shape.ts'
import { ROTATE_OUTCOMES } from '../protocols/key-rotation.ts'

/** More than the node's lists of peers and names hold together. */
const MEMBERS_MAX = 8_192

const isKnownMember = fields({
  id: text,
  name: text,
  /** Its name and the wall time when this node first met it. A member can change neither. */
  first: added(fields({ name: text, at: number })),
  /** Set if it is running, but with a version that this node cannot work with. */
  version: added(text),
  online: flag,
  blocked: flag,
  /** An earlier rotation has left it out, and it has not joined since. */
  excluded: flag,
})
export type KnownMember = Shaped<typeof isKnownMember>

/** The other machines that a node knows. */
export const isKnownMembers = list(isKnownMember, MEMBERS_MAX)

/** The ids of the members that are to get a new key, and of those that are left out on purpose. */
export const isRotationOrder = fields({ members: list(text, MEMBERS_MAX), excluded: list(text, MEMBERS_MAX) })

const isDelivery = fields({ id: text, outcome: word(...ROTATE_OUTCOMES, 'unanswered') })
export type Delivery = Shaped<typeof isDelivery>

/** `own` is the outcome on the rotating node. Unless that is `accepted`, nothing was sent. */
export const isRotationReport = fields({ own: word(...ROTATE_OUTCOMES), deliveries: list(isDelivery, MEMBERS_MAX) })
export type RotationReport = Shaped<typeof isRotationReport>
