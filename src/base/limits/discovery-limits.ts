import { PEERS_MAX } from './limits.ts'

/** A node with this many peers dials only those that mDNS finds. Up to this size, every node has all others as peers. */
export const PEERS_WANTED = PEERS_MAX / 2
/** With more peers than this, a node drops one for each that connects. The peer table also holds peers that just left. */
export const PEERS_KEPT_MAX = PEERS_MAX - 16
/** Addresses passed on per peer. Each dead one delays a dial by DIAL_ADDRESS_MS. */
export const EXCHANGE_ADDRESSES_MAX = 4
/** A message of the peer exchange: PEERS_WANTED peers with the longest ids and addresses. */
export const EXCHANGE_MAX_BYTES = 64 * 1024
/** The least time between two requests for peers. */
export const EXCHANGE_GAP_MS = 500
/** The time between requests for peers while the mesh does not change. */
export const EXCHANGE_REST_MAX_MS = 30_000
/** How long one exchange may take, on machines that are all starting at once. */
export const EXCHANGE_ANSWER_MS = 10_000
/** Dials to peers that members passed on: a burst of two whole meshes, and then one per interval. */
export const SUGGESTED_DIALS_BURST = 2 * PEERS_WANTED
export const SUGGESTED_DIAL_INTERVAL_MS = 500
/** A peer that was passed on is dialed at most this often, however many members list it. */
export const SUGGESTED_AGAIN_MS = 10_000
/** Concurrent dials to the addresses of names, which may have many. */
export const NAME_DIALS_AT_ONCE = 8
/** How often a name in `--peer` is resolved. */
export const RESOLVE_INTERVAL_MS = 5_000
/** Up to this many lost peers are redialed at the full rate. More share that rate. */
export const REDIALED_AT_FULL_RATE = 4
/** The longest wait before a node with enough peers dials a static one, which all nodes of a large mesh may name. */
export const STATIC_WAIT_MAX_MS = 1_200_000
/** How long the stored lists keep a peer that is not seen: longer than a holiday. */
export const PEER_REMEMBERED_MS = 30 * 86_400_000
/** How exactly they record when it was seen, so that not every sighting writes a file. */
export const PEER_SEEN_PRECISION_MS = 86_400_000

/** How long to wait for the answers to an mDNS query, which are sent within 120 ms. */
export const ANSWERS_MS = 300
