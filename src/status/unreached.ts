import { added, fields, list, nullable, type Shaped, text } from '../base/data/shape.ts'
import { PEERS_MAX } from '../base/limits/limits.ts'

/** Why a discovered or static peer is not connected. */
export type UnreachedReason =
  /** Its port accepts no connections. */
  | 'no-connection'
  /** A static peer's port accepts no connections; there may be no node at all. */
  | 'not-there'
  /** This machine is a Mac that reports no route to it, as it does for a program without the Local Network permission. */
  | 'local-network-denied'
  /** It accepts the connection, but does not complete the handshake. */
  | 'no-answer'
  | 'other-version'
  /** For a static peer, the two causes cannot be distinguished. */
  | 'other-key-or-version'
  | 'other-key'
  /** Its state directory is a copy of this node's. */
  | 'same-identity'

/** A reason about this node itself: it can dial peers, but they cannot connect to it. */
export const KEPT_OUT = 'kept-out'

/** A reason about this node itself: it receives no mDNS, so peers must dial it or be given with `--peer`. */
export const DEAF = 'deaf'

/** A node that was discovered, or given with `--peer`, but is not connected. */
export const isUnreachedPeer = fields({
  /** An `UnreachedReason`, `KEPT_OUT` or `DEAF`. */
  reason: text,
  /** The id and the state of the invitation code that it advertises. */
  id: added(text),
  code: added(text),
  /** Null if not advertised. */
  name: nullable(text),
  version: nullable(text),
  address: text,
  /** User-facing text: what is wrong, and what to do about it. */
  problem: text,
  hint: text,
})
export type UnreachedPeer = Shaped<typeof isUnreachedPeer>

export const isUnreachedList = list(isUnreachedPeer, PEERS_MAX)
