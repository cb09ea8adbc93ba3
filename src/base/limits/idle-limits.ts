/** Limits on what an idle node may cost, each with its reason. General limits are in limits.ts. */
import { ANNOUNCE_INTERVAL_MS, PEERS_MAX } from './limits.ts'

const MIB = 1024 * 1024

/** Idle peers are sent announcements in rotation, this many per interval, so idle cost does not grow with the mesh. */
export const ANNOUNCE_RESTING_AT_ONCE = 4
/**
 * Longest gap between announcements: one rotation through PEERS_MAX peers. Longer gaps that peers announce are capped.
 */
export const ANNOUNCE_RESTING_MAX_MS = (PEERS_MAX / ANNOUNCE_RESTING_AT_ONCE) * ANNOUNCE_INTERVAL_MS
/** A mesh is idle once nobody has built in it or watched it for this long. */
export const MESH_IDLE_AFTER_MS = 60_000
/** The shortest gap between announcements in an idle mesh. A peer that loses power is missed 4 s later than otherwise. */
export const ANNOUNCE_IDLE_MS = 5_000
/** How often a node checks its compilers while nobody needs them. It checks at once when somebody does. */
export const TOOLCHAINS_IDLE_LOOK_MS = 600_000
/** An idle node stops watching the directories of its compiles' inputs after one to two of these periods. */
export const INPUT_WATCHES_REST_MS = 5_000
/**
 * Changes that concern all peers are coalesced for this long per peer: in a large mesh that is starting up, every node
 * changes constantly.
 */
export const ANNOUNCE_NEWS_PER_PEER_MS = 30
/** A node asks for frequent load updates for this long after its last compiler call or status query. */
export const LOAD_INTEREST_MS = 10_000
/** Time for every peer that is not overloaded to answer a request for load updates. */
export const LOAD_ANNOUNCED_MS = 100
/** A node that has been idle this long releases spare memory. Growing again costs the next build about 20 ms. */
export const SPARE_MEMORY_REST_MS = 120_000
/** The least amount of spare memory that is worth releasing. */
export const SPARE_MEMORY_MIN_BYTES = 24 * MIB
export const SPARE_MEMORY_LOOK_MS = 10_000
/**
 * Share of the machine's memory that the node's heap may use, even during a build: 256 MiB on a Raspberry Pi with 4
 * GiB. The lower bound leaves room above the heap's initial size.
 */
export const HEAP_MEMORY_SHARE = 1 / 16
export const HEAP_LEAST_MAX_BYTES = 160 * MIB
/** Nothing that a node caches justifies a larger heap. */
export const HEAP_MOST_MAX_BYTES = 1024 * MIB
/** Share of memory that a worker may use for the inputs of queued and running jobs, up to INPUTS_HELD_MAX_BYTES. */
export const INPUTS_HELD_MEMORY_SHARE = 1 / 16
/**
 * A starting node delays identifying its compilers until the mesh has settled: no peer has joined for a short time (a
 * longer one while dials are in progress), or the overall limit has passed.
 */
export const GATHERING_PAUSE_MS = 1_500
export const GATHERING_PAUSE_MAX_MS = 10_000
export const GATHERING_MAX_MS = 60_000
