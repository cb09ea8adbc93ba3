import { added, fields, type Shaped, text } from '../base/data/shape.ts'
import { isUnreachedPeer } from './unreached.ts'

export const isInvitation = fields({ code: text })

/** What a new node has done about the machines around it: it has heard one that invites, or else issued a `code`. */
export const isFirstContact = fields({ inviter: added(isUnreachedPeer), code: added(text) })
export type FirstContact = Shaped<typeof isFirstContact>
