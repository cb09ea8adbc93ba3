import { countUpTo, list, textUpTo } from '../base/data/shape.ts'
import { HybridgridError } from '../base/errors.ts'
import { EXCHANGE_ADDRESSES_MAX, EXCHANGE_MAX_BYTES, PEERS_WANTED } from '../base/limits/discovery-limits.ts'
import { CONNECTIONS_MAX } from '../base/limits/limits.ts'
import { type CodecFailure, frameCodec } from './cbor.ts'
import { isPeerId, isPort } from './common-fields.ts'
import type { PeerId } from './mesh.ts'
import { array, type Decoded, map } from './schema.ts'

/** Asks a member for its peers. Spec: docs/protocols/peers.md */
export const PEERS_PROTOCOL = '/hybridgrid/peers/1.0.0'

const SHORT_ID_LENGTH = 8
/** `/ip6/HOST/tcp/PORT` has at most 60 characters. */
const ADDRESS_MAX_LENGTH = 80

const PEERS_REQUEST = map({
  /** The port on which the client listens. */
  port: isPort,
  /** The most peers that it wants. */
  count: countUpTo(PEERS_WANTED),
  /** The `shortId` of each peer that it has. */
  known: list(textUpTo(SHORT_ID_LENGTH), CONNECTIONS_MAX),
})

const LISTED_PEER = map({
  id: isPeerId,
  /** Multiaddrs, which the receiver has yet to check. */
  addresses: list(textUpTo(ADDRESS_MAX_LENGTH), EXCHANGE_ADDRESSES_MAX),
})
export type ListedPeer = Decoded<typeof LISTED_PEER>

const PEERS_REPLY = map({ peers: array(LISTED_PEER, PEERS_WANTED) })

const CODES = { tooLong: 'PEERS_TOO_LONG', notCbor: 'PEERS_NOT_CBOR', badField: 'PEERS_FIELD_BAD' } as const

/** A malformed frame of the peers protocol. The functions below throw nothing else. */
export class PeerExchangeError extends HybridgridError<CodecFailure<typeof CODES>> {}

const frames = frameCodec(PeerExchangeError, CODES, EXCHANGE_MAX_BYTES)

/** Enough of an id to tell the peers of a mesh apart. Ids begin alike, so this is the end. */
export function shortId(peer: PeerId): string {
  return peer.slice(-SHORT_ID_LENGTH)
}

export const [encodePeersRequest, decodePeersRequest] = frames.of(PEERS_REQUEST, 'request')

export function encodePeersReply(peers: readonly ListedPeer[]): Uint8Array {
  return frames.encode(PEERS_REPLY, { peers })
}

export function decodePeersReply(frame: Uint8Array): readonly ListedPeer[] {
  return frames.decode(PEERS_REPLY, frame, 'reply').peers
}
