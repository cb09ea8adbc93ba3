/** Limits on the cache's storage and network traffic, each with its reason. General limits are in limits.ts. */
const KIB = 1024
const MIB = 1024 * KIB

/** Free space that the cache and shipped toolchains leave on their disk, so that builds and the node can still write. */
export const DISK_RESERVE_BYTES = 256 * MIB
/** On a small disk, the cache leaves this share free instead. */
export const CACHE_RESERVE_SHARE_MAX = 0.1
/** How often last-use times are saved to disk. A killed node loses only a little accuracy in its eviction order. */
export const CACHE_USES_SAVE_MS = 60_000
/** Last-use times saved per batch: about 30 ms of disk time. */
export const CACHE_USES_SAVED_AT_ONCE_MAX = 1_000
/** How stale a saved last-use time may be, so that a header that every compile uses is not touched every minute. */
export const CACHE_USE_COARSENESS_MS = 600_000
/** Concurrent file removals while the cache is cleared. */
export const CACHE_REMOVALS_AT_ONCE_MAX = 64
/** Blobs up to this size are read synchronously: hashing them (0.6 ms at this size) blocks for longer anyway. */
export const BLOB_READ_NOW_MAX_BYTES = 1 * MIB
/** Files up to this size are written synchronously, which costs less CPU than three trips to the thread pool. */
export const CACHE_WRITE_NOW_MAX_BYTES = 64 * KIB
/** Memory for recently used outputs and headers. Launchers copy large outputs from their files instead. */
export const BLOBS_RECENT_MAX_BYTES = 16 * MIB
export const BLOB_RECENT_MAX_BYTES = 128 * KIB
/** Small blobs take more memory than their size, and are quick to read again. */
export const BLOBS_RECENT_MAX = 2_000
/** The stdout and stderr that a result's own record may hold. Longer diagnostics are stored as a blob. */
export const ACTION_PRINTED_MAX_BYTES = 256 * KIB
/** One encoded result: its stdout and stderr, the names of OUTPUTS_MAX outputs, and the producer's metadata. */
export const ACTION_RESULT_MAX_BYTES = 512 * KIB
/** A signature from any key type that libp2p supports. Ed25519 needs 64 bytes. */
export const SIGNATURE_MAX_BYTES = 1 * KIB
/** Results cached in memory (about 1.5 KiB each), and the size limit for one. */
export const RESULTS_RECENT_MAX = 2_000
export const RESULT_RECENT_MAX_BYTES = 8 * KIB
/** Build steps whose last action is remembered in order to explain a cache miss, about 5 KiB each. */
export const ACTIONS_KNOWN_MAX = 4_000
/** Precompiled header origins cached in memory, about 50 KiB each; a build has up to a dozen. More are on disk. */
export const PRECOMPILED_KNOWN_MAX = 64

// --- results in memory

/** Results on their way at once: enough to keep a fast link and the disk busy. */
export const RESULTS_IN_FLIGHT_MAX_BYTES = 48 * MIB
export const RESULTS_IN_FLIGHT_MEMORY_SHARE = 1 / 16
/** Growth of buffers that forces a full garbage collection. It exceeds what builds up between two minor ones. */
export const BUFFER_GROWTH_MAX_BYTES = 2 * RESULTS_IN_FLIGHT_MAX_BYTES
/** Smaller results never wait for room, so that most compiles do not queue behind a huge one. */
export const RESULT_UNCOUNTED_MAX_BYTES = 512 * KIB
/** A result that would take more of the machine's memory is neither read from the cache nor stored after a local run. */
export const RESULT_MEMORY_SHARE_MAX = 1 / 3
/** How long a result counts as in flight at most: a pause, and the time to move it over a slow link or disk. */
export const RESULT_LEASE_MS = 2_000
export const RESULT_LEASE_BYTES_PER_MS = 10_000

// --- mesh cache

/** Nodes that store each result, so that losing one node loses no hits. */
export const CACHE_REPLICAS = 2
/**
 * A node also accepts keys for which it ranks just below the replicas. When two nodes disagree about one member, one
 * node's second replica is the other's third.
 */
export const CACHE_REPLICAS_TOLERATED = CACHE_REPLICAS + 1
/** Peers that a lookup may query: the replicas, and the node that was one before the last membership change. */
export const CACHE_REPLICAS_ASKED = CACHE_REPLICAS + 1
/** Cap on a node's announced cache size as its hashing weight. Otherwise one lying node would own every key. */
export const CACHE_WEIGHT_MAX_BYTES = 1024 * 1024 * MIB
/** One request or reply: a result and a few small fields. Contents follow in frames of TRANSFER_CHUNK_BYTES. */
export const CACHE_FRAME_MAX_BYTES = ACTION_RESULT_MAX_BYTES + 4 * KIB
/** Total output size of a replicated result. Larger ones (none in redis, curl or CPython) stay on their producer. */
export const CACHE_ENTRY_MAX_BYTES = 64 * MIB
/**
 * Timeout for a replica's first reply to a lookup, after which the next replica is queried. It is about 30 LAN round
 * trips, and a small part of all but the shortest compiles.
 */
export const CACHE_FIND_MS = 30
/** Extra time per lookup already in flight to that replica: `make -j` sends bursts, which are answered in turn. */
export const CACHE_FIND_QUEUED_MS = 10
/**
 * Upper bound on the lookup timeout. It also applies to a replica that was slow last time or has never been queried,
 * since its code may be cold or its cores busy compiling.
 */
export const CACHE_FIND_UNPROVEN_MS = 100
/** Back-off for a replica that missed the lookup timeout. */
export const CACHE_REPLICA_REST_MS = 2_000
/** Timeout for receiving a result's outputs. The duration of the compile that the hit saves is added to it. */
export const CACHE_TRANSFER_MS = 250
export const CACHE_TRANSFER_MAX_MS = 10_000
/** Longest wait for another node's compile of the same action. Most take less; the rest may be stuck in a queue. */
export const CACHE_WAIT_MS = 20_000
/** Lifetime of a claim on a key. No client waits longer. */
export const CACHE_CLAIM_MS = 60_000
/** Keys that one peer may claim at once: one per launcher, with headroom. About 0.3 KiB each. */
export const CACHE_CLAIMS_PER_PEER_MAX = 2_048
/** Bytes that one peer may store per CACHE_STORES_WINDOW_MS: enough for eight cores' objects with debug info. */
export const CACHE_STORES_PER_PEER_BYTES = 512 * MIB
export const CACHE_STORES_WINDOW_MS = 60_000
/** Memory for results in transit, per peer (eight large objects, or two of the largest) and in total. */
export const CACHE_HELD_PER_PEER_BYTES = 2 * CACHE_ENTRY_MAX_BYTES
export const CACHE_HELD_BYTES = 4 * CACHE_ENTRY_MAX_BYTES
/** Delay, per other peer, before opening a session to a new node. A session costs each side 2 ms of CPU. */
export const CACHE_GREET_AFTER_MS = 500
/**
 * With more other peers than this, sessions are not opened in advance. Most would never be used, and a mesh that starts
 * all at once would open one for every pair of nodes.
 */
export const CACHE_GREET_OTHERS_MAX = 12
/** Timeout for offering and sending a result to a replica: enough for a large one over slow Wi-Fi. */
export const CACHE_STORE_MS = 20_000
/** Results queued for replication; any more are not replicated. The deferred stores of a large build come all at once. */
export const CACHE_SHARES_QUEUED_MAX = 16_384
/** How long, and in how much memory, a worker keeps sent outputs for their replicas. After that, the client uploads them. */
export const CACHE_RELAY_KEPT_MS = 20_000
export const CACHE_RELAY_MAX_BYTES = 128 * MIB
export const CACHE_RELAY_MEMORY_SHARE = 1 / 32
/** After this many unwanted offers in a row, a client offers only one in this many hits to the key's other replica. */
export const CACHE_REPAIR_SAMPLE = 8
/** Results being replicated concurrently. */
export const CACHE_SHARES_AT_ONCE_MAX = 4
/** Back-off for a replica that sent invalid data or let a wait for another node's compile time out. */
export const CACHE_LIAR_REST_MS = 60_000

// --- waiting for the storage, and for replicas that are late

/** Waiting time that lookups may spend before any has hit: enough for a TLS handshake and a credential request. */
export const WAIT_BUDGET_INITIAL_MS = 1_000
/** The most waiting time that hits can earn, so that a build stops waiting soon after the cache stops helping. */
export const WAIT_BUDGET_MAX_MS = 5_000
/** The share of elapsed time by which a spent budget refills. */
export const WAIT_BUDGET_REFILL_SHARE = 0.01
/** A shorter wait would end before Amazon S3 usually answers. */
export const LOOKUP_WAIT_MIN_MS = 250
/** The longest that one lookup waits. Most compiles take less. */
export const LOOKUP_WAIT_MAX_MS = 2_000

/** The pack of a directory of LLVM with 150 sources takes about 1 MB. New calls get whole records once half of this is used. */
export const PACK_MAX_BYTES = 16 * 1024 * 1024
/** A launcher searches them in turn. */
export const PACK_PARTS_MAX = 2_048
/** An object and its dependency file. */
export const PART_OUTPUTS_MAX = 2
