/**
 * Limits on what untrusted peers and callers may send or cost, each with its reason. See also cache-limits.ts,
 * ahead-limits.ts, speculation-limits.ts and idle-limits.ts.
 */
const KIB = 1024
const MIB = 1024 * KIB

// --- launcher and agent, over the local socket

/** One frame. File contents span many, but argv and the environment must fit in one (2 MiB by default on Linux). */
export const LAUNCHER_FRAME_MAX_BYTES = 4 * MIB
/** Chunk size for file contents sent to a launcher: large enough to be cheap, small enough not to stall the others. */
export const LAUNCHER_DATA_CHUNK_BYTES = 256 * KIB
/**
 * From this size on, the launcher copies and checks a cached file instead of receiving its bytes. A socket buffers
 * about 200 KiB, and anything larger takes several turns on both sides.
 */
export const LAUNCHER_COPY_MIN_BYTES = 128 * KIB
/** Paths that a launcher in another mount namespace checks for one compile: about ten thousand, within one frame. */
export const PLACES_COMPARED_MAX_BYTES = 1 * MIB
/** Launchers served at once: a `make -j` far larger than any mesh. Further launchers compile locally. */
export const LAUNCHERS_MAX = 4096
/** The agent sends a waiting launcher a message at least this often. */
export const LAUNCHER_KEEPALIVE_MS = 2_000
/** A launcher compiles locally after this much silence: five missed keep-alives. */
export const LAUNCHER_SILENCE_MS = 10_000
/** A launcher's pending files: several times OUTPUTS_MAX. */
export const LAUNCHER_FILES_MAX = 64
/** A launcher's temporary files: the objects of a call that compiles and links a whole project. */
export const LAUNCHER_TEMPORARIES_MAX = 1024
/** A launcher's children: a preprocessor, a compile and a hedge, with headroom. */
export const LAUNCHER_CHILDREN_MAX = 8
/** Output that a launcher buffers: PRINTED_MAX_BYTES per stream, with headroom. */
export const LAUNCHER_PRINT_MAX_BYTES = 16 * MIB

/** The compiler paths appended to a compiler wrapper: a hundred long ones. */
export const WRAPPER_RECORD_MAX_BYTES = 64 * KIB

// --- local compiles that no node schedules

/**
 * Available memory needed to start a compiler while others run: enough for cc1plus on typical sources, plus some for
 * the machine's user.
 */
export const LOCAL_MEMORY_MIN_BYTES = 512 * MIB
/**
 * A waiting compile starts anyway if no other has started for this long, since the running ones may be waiting for it.
 * Few compiles take longer.
 */
export const LOCAL_PATIENCE_MS = 60_000

// --- compile protocol

/**
 * The header frame of a compile request or reply, which holds arguments and names. A command line can exceed 128 KiB,
 * and the largest tree (INCLUDE_CLOSURE_FILES_MAX files) has about 3 MiB of names and digests.
 */
export const COMPILE_HEADER_MAX_BYTES = 4 * MIB
/** Entries of one input tree: INCLUDE_CLOSURE_FILES_MAX files, plus links, directories and absent paths. */
export const TREE_ENTRIES_MAX = 65_536
/** Entries in a session's dictionary before it is reset. A large project has about 10,000 files and directories. */
export const TREE_ENTRIES_PER_SESSION_MAX = 2 * TREE_ENTRIES_MAX
/** Dictionary entries across a worker's sessions: about 500 MiB if all differ, which takes a malicious peer. */
export const TREE_ENTRIES_HELD_MAX = 2_000_000
/** Times a worker may request missing files of one tree. It needs several only if another client aborts an upload. */
export const TREE_ROUNDS_MAX = 3
/**
 * How long a worker waits for files that another client is uploading before it requests them itself. A project's
 * headers arrive within 0.1 s.
 */
export const CONTENTS_WAIT_MS = 2_000
/** The sets of compiler options about which a node remembers what it has observed. */
export const OPTION_SETS_MAX = 1_024
/** Values without effect on a driver after which a variable's further values are not tried, unless they are paths. */
export const HARMLESS_VALUES_MAX = 4
/** Variables whose values are remembered for that, per set of options. Linux's build exports about 200. */
export const OBSERVED_VARIABLES_MAX = 1_024
/** Back-off before a worker that refused a compiler's input trees is offered another: its files may have changed. */
export const TREE_REFUSED_MS = 60_000
/** Chunk size for contents sent between peers. Bounded frames let several sessions share a connection. */
export const TRANSFER_CHUNK_BYTES = 256 * KIB
/** The settings file of a macOS SDK, which has some tens of KiB. */
export const SDK_SETTINGS_MAX_BYTES = MIB
/** All inputs that are sent for one compile. */
export const INPUT_MAX_BYTES = 256 * MIB
/** All outputs of one compile: enough for the largest input compiled with debug info. */
export const OUTPUT_MAX_BYTES = 512 * MIB
/** Each of stdout and stderr of a remote compile. A compile that prints more is left to the local compiler. */
export const PRINTED_MAX_BYTES = 4 * MIB
/** Outputs up to this total size are inlined in the reply header, which is cheaper than compressing and framing. */
export const OUTPUTS_IN_HEADER_MAX_BYTES = 32 * KIB
/**
 * A source up to this size, as most are, is inlined in the request in case the worker lacks it. That saves a round
 * trip, and sending it needlessly costs less than asking first.
 */
export const SOURCE_IN_REQUEST_MAX_BYTES = 32 * KIB
/** Output files of one compile: object, dependencies, .dwo, .gcno, .su, .ci … */
export const OUTPUTS_MAX = 16
/** Arguments of one compile after `@file` expansion. */
export const ARGUMENTS_MAX = 16_384
/** The size of a response file, and how deeply response files may nest. */
export const RESPONSE_FILE_MAX_BYTES = 8 * MIB
export const RESPONSE_FILE_MAX_DEPTH = 16
/** Total size of one compile's arguments and environment: the default limit of `execve` on Linux. */
export const COMPILE_ARGUMENTS_MAX_BYTES = 2 * MIB
/** Retry delay when every worker for another platform is busy: the call cannot run anywhere else. */
export const PROGRAM_BUSY_PAUSE_MS = 250
/** Files sent with one call to a worker of another platform: sources, project headers, the objects of a large link. */
export const PROGRAM_FILES_MAX = 20_000
/** Environment variables sent with a compile: those for locale and reproducible dates, with headroom. */
export const ENVIRONMENT_MAX = 32
/** One path or file name. Linux PATH_MAX. */
export const PATH_MAX_BYTES = 4096
/** The most symlinks followed for one path, as on Linux. It stops loops, also those that arise while a path is resolved. */
export const LINKS_MAX = 40

// --- worker

/** Niceness of compiles for peers: the machine's user keeps 90% of a core even against two, and they still finish. */
export const PEER_COMPILE_NICE = 13
/** The same share as a weight of systemd, whose default is 100. */
export const PEER_COMPILE_WEIGHT = 5
/** Longest compile a worker runs for a peer; far above the slowest file of the projects we build (CPython, curl, redis: < 60 s). */
export const COMPILE_WALL_MAX_MS = 600_000
/** CPU seconds of one compile. */
export const COMPILE_CPU_MAX_SECONDS = 600
/** Address space of one compile; cc1plus on template-heavy sources takes 2-3 GiB. */
export const COMPILE_MEMORY_MAX_BYTES = 8 * 1024 * MIB
/**
 * Size and file count of one compile's in-memory file system, including inputs and temporary assembly. The count covers
 * INCLUDE_CLOSURE_FILES_MAX files and their directories, with headroom.
 */
export const COMPILE_DISK_MAX_BYTES = 1024 * MIB
export const COMPILE_FILES_MAX = 32_768
/** The memory for the files that a worker keeps between one client's compiles. A full pool is replaced by an empty one. */
export const POOL_MAX_BYTES = 256 * MIB
/** Together, the pools may take as much as one compile's files. Further clients have their files copied each time. */
export const POOLS_MAX = COMPILE_DISK_MAX_BYTES / POOL_MAX_BYTES
/** The paths of a pool's files, which the node holds in memory: as many as one compile may have. */
export const POOL_PATHS_MAX = COMPILE_FILES_MAX
/** A pool's files, hard links and directories: enough for 128 slots with 2,000 headers each. */
export const POOL_ENTRIES_MAX = 262_144
/** How long an unused pool is kept. That bridges a build's links and generators, and filling a new one is cheap. */
export const POOL_IDLE_MS = 30_000
/**
 * Header directories under library paths that a worker permanently lets clients' trees replace. One is needed per
 * package that has such a directory, about twenty in all of Debian.
 */
export const MASKED_MAX = 64
/** Processes and open files of one compile: the driver, cc1, as and their pipes. */
export const COMPILE_PROCESSES_MAX = 64
export const COMPILE_OPEN_FILES_MAX = 1024
/** Consecutive failed compiles before a worker tests itself. A source with an error is compiled only once or twice. */
export const COMPILE_FAILURES_DOUBTFUL = 5
/** Minimum time from a worker's passed self-test to its next one, however many compiles fail. */
export const WORKER_DOUBT_MS = 5_000
/** Range of the back-off before a worker retries something that failed. */
export const WORKER_RETRY_MIN_MS = 1_000
export const WORKER_RETRY_MAX_MS = 60_000
/** Jobs that one client may queue at a worker beyond its slots. The rest wait at the client (late binding). */
export const QUEUED_PER_CLIENT_MAX = 2
/** Jobs that all clients together may queue at a worker. */
export const QUEUED_MAX = 64
/** Compressed inputs that a worker holds for queued and running jobs: far more than any legitimate queue needs. */
export const INPUTS_HELD_MAX_BYTES = 512 * MIB
/** Timeout for a client to send an input or receive a result: enough for the largest over slow Wi-Fi. */
export const COMPILE_TRANSFER_MAX_MS = 120_000
/** Longest wait for a slot. By then the client has long since gone elsewhere. */
export const COMPILE_QUEUE_MAX_MS = 600_000
/** Time for killing the compiler, reading outputs and cleaning up, on top of the compile's own limit. */
export const COMPILE_GRACE_MS = 10_000

// --- toolchains

/** Timeout for a compiler query (`-v`, `-print-prog-name`, a short probe), which takes seconds on a cold disk. */
export const TOOLCHAIN_QUERY_MS = 20_000
/**
 * The query timeout during background identification: a query takes 30 s under emulation or on a small, busy machine.
 */
export const TOOLCHAIN_SLOW_QUERY_MS = 300_000
/**
 * How long a call waits for its compiler to be identified, which usually takes 0.1 s. After that, calls run locally
 * until identification finishes.
 */
export const TOOLCHAIN_PATIENCE_MS = 10_000
/** How many times a toolchain's file is hashed before giving up, if its ctime keeps changing. */
export const TOOLCHAIN_HASH_ATTEMPTS = 4
/** Exponential back-off after a failed identification: the disk may have been full, or an upgrade half done. */
export const TOOLCHAIN_RETRY_MIN_MS = 5_000
export const TOOLCHAIN_RETRY_MAX_MS = 600_000
/**
 * How often a node checks that its announced compilers are unchanged (a few hundred stats). A peer's request for a
 * missing toolchain triggers an earlier check, subject to the minimum interval.
 */
export const TOOLCHAINS_LOOK_MS = 5_000
export const TOOLCHAINS_LOOK_MIN_MS = 1_000
/** Compilers that have not been called yet are identified between builds, but each waits at most this long. */
export const TOOLCHAIN_IDLE_WAIT_MAX_MS = 10_000
/** How often a postponed identification checks whether the build has ended. */
export const TOOLCHAIN_IDLE_POLL_MS = 250
/** A compiler's output for one query. */
export const TOOLCHAIN_ANSWER_MAX_BYTES = 1 * MIB
/** Candidate compilers in PATH that are queried. Each link to a compiler counts separately. */
export const TOOLCHAIN_CANDIDATES_MAX = 512
/** The most recent conda environments searched for compilers. Each may have its own copies, all to be queried. */
export const CONDA_ENVIRONMENTS_MAX = 16
/** Configuration files that one clang reads implicitly, including nested ones. Distributions have up to five. */
export const CONFIGURATION_FILES_MAX = 64
/** Compiler paths cached. A build uses a handful. */
export const TOOLCHAIN_PATHS_MAX = 512
/** How long resolved compiler names and a worker's checks of tree files are cached, saving a stat per file and call. */
export const TOOLCHAIN_FRESH_MS = 1_000

/** Peers' toolchains that this node offers an equivalent of: four per platform, gcc and clang for C and C++. */
export const EQUIVALENT_TOOLCHAINS_MAX = 32
/** Delay before a failed equivalence check is repeated: a probe may have failed because the machine was busy. */
export const EQUIVALENCE_RETRY_MS = 600_000
/** One toolchain description: the compiler's configuration and a digest per probe. */
export const TOOLCHAIN_DESCRIPTION_MAX_BYTES = 64 * KIB
/** Timeout for a peer to probe its compiler: a dozen small compiles, which take 30 s each under emulation. */
export const TOOLCHAIN_DESCRIPTION_MS = 600_000

// --- mesh

/** Peers in the table: a LAN, with headroom. */
export const PEERS_MAX = 256
/** One announcement: names, numbers and up to TOOLCHAINS_MAX toolchains. */
export const ANNOUNCEMENT_MAX_BYTES = 32 * KIB
/** Toolchains one node announces. */
export const TOOLCHAINS_MAX = 64
/** A node's name. */
export const NAME_MAX_LENGTH = 64
/** The arch, os and target triple in an announcement. The longest triples have about 40 characters. */
export const MACHINE_WORD_MAX_LENGTH = 64
/** A compiler's version string, to which distributions append their own. */
export const VERSION_TEXT_MAX_LENGTH = 128
/** A peer ID as text. Those of libp2p have 46 to 62 characters. */
export const PEER_ID_MAX_LENGTH = 128
/** Slots one node may announce: the largest machines have a few hundred cores. */
export const SLOTS_MAX = 1024
/** How often a node announces itself to peers that are building or have jobs on it, and to all in a small mesh. */
export const ANNOUNCE_INTERVAL_MS = 1_000
/**
 * Minimum gap between announcements of changes, so that a burst of jobs causes only one. At 50 ms they were a fifth of
 * a worker node's work during a build. Clients count their own jobs in the meantime.
 */
export const ANNOUNCE_COALESCE_MS = 200
/**
 * Delay before announcing a change, so that the job or result that caused it goes first. Encrypting an announcement for
 * every peer takes longer than sending one message.
 */
export const ANNOUNCE_SETTLE_MS = 5
/**
 * Only peers with jobs on this node within this time get load changes immediately; others wait for the next regular
 * announcement. In a build with four workers, three quarters of all updates went to other workers.
 */
export const NEWS_OF_LOAD_MS = 10_000
/** Timeout for opening an announcement session. It spares a busy peer retries; silence reveals a dead one. */
export const ANNOUNCE_OPEN_MS = 10_000
/** A session is considered lost and is reopened if writing an announcement takes this long. */
export const ANNOUNCE_WRITE_MS = 3_000
/** A peer that is silent this long (three missed announcements) gets no new work. */
export const PEER_QUIET_MS = 3_000
/** A peer that is silent this long is considered gone. */
export const PEER_GONE_MS = 10_000
/**
 * Time to restore a broken connection before the peer is gone. Leaves 3 of the 5 s allowed to replace a coordinator.
 */
export const PEER_RECONNECT_MS = 2_000
/** Open sessions kept for reuse per peer. */
export const SESSIONS_IDLE_MAX = 16
/** Inbound sessions per peer: its jobs, with headroom for hedged requests and announcements. */
export const SESSIONS_PER_PEER_MAX = 256
/** Timeout for opening a session on a LAN, short enough to notice a dead peer quickly. */
export const SESSION_OPEN_MS = 3_000
/** A compile is overdue after this multiple of its estimate plus a margin: estimates are rough, most compiles short. */
export const OVERDUE_TIMES = 3
export const OVERDUE_MARGIN_MS = 2_000
/** A job queued this long at one peer moves to an idle one, since the jobs ahead of it are slower than expected. */
export const STUCK_MS = 1_000
/** Hedged requests for an overdue compile, started one at a time in idle slots: on another peer and locally. */
export const OVERDUE_HEDGES_MAX = 2
/** After this multiple of the overdue time, a compile starts locally even with no idle core: slow beats stalled. */
export const OVERDUE_LOCAL_TIMES = 5
/** Peers that a job is tried on before it runs locally. */
export const ATTEMPTS_MAX = 3

// --- compression

/** Largest decompression window that a frame may require, as a power of two: 8 MiB. Ours (level 1) need 512 KiB. */
export const DECOMPRESSION_WINDOW_LOG_MAX = 23

// --- libp2p connections

/**
 * Unread bytes that a peer may send on one stream. Both ends must agree on it. 4 MiB fills 1 GbE at any LAN latency.
 */
export const STREAM_WINDOW_BYTES = 4 * MIB
/** Unread frames that a session buffers before it stops reading the stream: four transfer chunks. */
export const SESSION_BUFFER_BYTES = 1 * MIB
/** Streams per connection in each direction, over all protocols. */
export const STREAMS_PER_CONNECTION_MAX = 512
/** Streams that may be opened on a connection before it is ready to serve them: a whole burst of jobs. */
export const EARLY_STREAMS_MAX = 256
/** Open connections: one to every peer of a full mesh, with headroom for pairs that dial each other simultaneously. */
export const CONNECTIONS_MAX = PEERS_MAX + 44
/** Connections in the middle of their handshake; a silent socket occupies one for CONNECTION_UPGRADE_MS. */
export const CONNECTIONS_PENDING_MAX = 64
/** Keep-alive interval of the stream multiplexer at both ends of a connection. */
export const MUXER_PING_MS = 300_000
/** A measured round-trip time older than this is measured again on demand. */
export const ROUND_TRIP_FRESH_MS = 10_000
/** New connections per second from one host: several nodes on a machine, or a whole mesh behind one address. */
export const CONNECTIONS_PER_HOST_SECOND_MAX = 50
/**
 * Handshake timeout. A handshake takes 40-90 ms on an idle machine, but seconds when a whole mesh starts at once, and
 * giving up and retrying then makes the overload worse.
 */
export const CONNECTION_UPGRADE_MS = 20_000
/** Timeouts for connecting to one address of a peer, and for the whole dial including the handshake. */
export const DIAL_ADDRESS_MS = 2_000
export const DIAL_MS = DIAL_ADDRESS_MS + CONNECTION_UPGRADE_MS
/** Timeout for a peer's dial-back test, which tries one address of this node. */
export const REACH_ANSWER_MS = 5_000
/** libp2p's timeout for negotiating a stream's protocol. The caller may use a shorter one. */
export const STREAM_NEGOTIATION_MS = 10_000
/** Addresses stored per peer: one for each of its network interfaces. */
export const ADDRESSES_PER_PEER_MAX = 8
/** Interfaces used to discover nodes over IPv6. A machine has a few, plus one for each container. */
export const IPV6_INTERFACES_MAX = 32
/** How long a discovered but unreachable peer is reported. Nodes with peers send queries as rarely as every 100 s. */
export const UNREACHED_RETENTION_MS = 300_000
/** Discovery time while a user waits: the node with the larger ID waits 1.5 s, then dials one address. */
export const LOOK_FOR_PEERS_MS = 4_000
/** Unreachable peers that a node reports to others. The report must fit in one packet. */
export const UNREACHED_REPORTED_MAX = 4
/** Log lines about unreachable peers, of which an attacker can invent any number. */
export const UNREACHED_LOGGED_MAX = 32
/** Peers named on the command line or in the configuration. */
export const STATIC_PEERS_MAX = 64
/** Concurrent dials to discovered peers. Each handshake slows the others, and too many at once would all time out. */
export const DIALS_AT_ONCE = 3
/** Back-off between redials. Together with DIAL_ADDRESS_MS, a peer that comes back is found within 5 s. */
export const REDIAL_MIN_MS = 250
export const REDIAL_MAX_MS = 2_000
/** How long a lost peer is redialled at its last addresses. A machine that sleeps longer dials us when it wakes. */
export const REDIAL_FOR_MS = 600_000

// --- status

/** Jobs stay in the history for a month. `hg stats` uses daily totals for anything older. */
export const HISTORY_JOBS_MAX_MS = 30 * 86_400_000
/** Jobs in the history: about 30 MB with their related rows. */
export const HISTORY_JOBS_MAX = 100_000
/** Command lines in the history, about 1 KiB each: those of the most recent builds. */
export const HISTORY_COMMANDS_MAX = 20_000
/** A longer command line is not stored. */
export const HISTORY_COMMAND_MAX_BYTES = 32 * 1024
/** How often finished jobs are written to the history, in one batch. */
export const HISTORY_WRITE_MS = 1_000
export const HISTORY_PRUNE_MS = 600_000
/** Jobs in one activity reply, about 300 bytes each. */
export const ACTIVITY_JOBS_MAX = 5_000
/** How often peers are polled for activity while someone is watching. */
export const ACTIVITY_INTERVAL_MS = 1_000
/** How far back the mesh's activity page goes. */
export const ACTIVITY_SPAN_MS = 3_600_000
/** Browser pages and terminals watching through one node. */
export const WATCHERS_MAX = 32

/** A status request, which is the path of a page. */
export const STATUS_REQUEST_MAX_BYTES = 64
/** A status reply as JSON: PEERS_MAX nodes of about 2 KiB, or fewer nodes with many toolchains each. */
export const STATUS_REPLY_MAX_BYTES = 4 * MIB
/** Timeout for the coordinator's reply, after which a node shows its own view of the mesh. */
export const STATUS_FORWARD_MS = 1_000
/** A peer must read a status reply within this time, or its session is aborted. */
export const STATUS_SERVE_MS = 5_000
/** The body of an HTTP request to a status page. These pages are read-only. */
export const HTTP_BODY_MAX_BYTES = 1 * KIB
/** Timeout for an HTTP client to send its request. */
export const HTTP_REQUEST_MS = 5_000
/** An HTTP connection that makes no progress for this long is closed. */
export const HTTP_STALLED_MS = 30_000
/** HTTP keep-alive timeout: a build that sends a request once a minute need not reconnect. */
export const HTTP_KEEP_ALIVE_MS = 72_000
/** Open HTTP connections: a few browsers and scripts, and a `make -j` in which every compiler queries the cache. */
export const HTTP_CONNECTIONS_MAX = 256

// --- HTTP gateway of the cache

/** One entry from another tool: a large object or library with debug info. Hashing it on read blocks for 75 ms. */
export const ENTRY_MAX_BYTES = 128 * MIB
/** Memory for entries in transit, across all clients: two of the largest, or thousands of typical ones. */
export const ENTRIES_HELD_MAX_BYTES = 2 * ENTRY_MAX_BYTES
/** An entry's name in its URL. Known tools use about 100 characters. */
export const ENTRY_NAME_MAX_LENGTH = 1_024
/** Entries fetched from peers concurrently. Each may be as large as CACHE_ENTRY_MAX_BYTES. */
export const ENTRY_ASKS_AT_ONCE_MAX = 4
/** Timeout for a client to upload an entry: enough for the largest over slow Wi-Fi. */
export const ENTRY_TRANSFER_MAX_MS = 120_000

// --- include scanner

/** A source, a header or a preprocessed text. Scanning takes several copies of it. SQLite's amalgamation has 9 MiB. */
export const SOURCE_MAX_BYTES = 64 * MIB
/** Any other input that is read as a whole, such as a precompiled header or an embedded file. */
export const INCLUDE_FILE_MAX_BYTES = 256 * MIB
/** Paths whose state the agent caches, about 0.4 KiB each: some 250 files and 1,500 absent paths per search path. */
export const INCLUDE_PATHS_MAX = 200_000
/** Files whose directives are cached, about 1 KiB each. /usr/include with C++ and Boost has 15,000. */
export const INCLUDE_SCANS_MAX = 50_000
/** Files whose macro definitions are cached for `#include NAME`: about 10 KiB for a 20 KiB header. */
export const INCLUDE_DEFINITIONS_MAX = 4_000
/** Directory listings cached, and the largest directory (by its `stat` size) that qualifies. */
export const INCLUDE_FOLDERS_MAX = 20_000
export const INCLUDE_FOLDER_MAX_BYTES = 1 * MIB
/** Include graphs cached: one per distinct set of `-I` options, of which a build has a few dozen. */
export const INCLUDE_GRAPHS_MAX = 64
/** Files in one include graph, and in one closure. The largest closures of the projects we build have 2,000. */
export const INCLUDE_GRAPH_FILES_MAX = 50_000
export const INCLUDE_CLOSURE_FILES_MAX = 20_000
/** Absent paths in one closure (at most 3,100 in redis, curl, CPython and Eigen), and includes in one file. */
export const INCLUDE_CLOSURE_MISSING_MAX = 100_000
export const INCLUDE_FILE_REQUESTS_MAX = 10_000
/** Rounds of resolving computed includes with macros from newly included files. The most seen is 2. */
export const INCLUDE_COMPUTED_ROUNDS_MAX = 16
/** Search paths cached by command line minus the source, about 4 KiB each. Some builds vary `-D` per source. */
export const SEARCH_ANSWERS_MAX = 4_000
/** Whole input trees cached. One of LLVM takes about 20 KiB, and half of this is sure to be kept. */
export const TREES_REMEMBERED_MAX_BYTES = 80 * MIB
/** Likewise their number. The calls of earlier builds have records, and need no tree. */
export const TREES_REMEMBERED_MAX = 4_096
/** With this much memory, more than small boards have, a node trades some of it for faster builds. */
export const LARGE_MEMORY_MIN_BYTES = 6 * 1024 * MIB
/** Results held in memory until the node is idle. Half of them suffice for the second keys of 3,000 compiles. */
export const DEFERRED_STORES_MAX = 20_000
/**
 * Memory for deferred results, in bytes and as a share of the machine's. A configure test takes 20 KiB, an object with
 * debug info about 300 KiB.
 */
export const DEFERRED_STORES_MAX_BYTES = 128 * MIB
export const DEFERRED_STORES_MEMORY_SHARE = 1 / 32
/** Compilers run concurrently to list includes. Each takes a core while it preprocesses, and the build needs some. */
export const REPORTED_INCLUDES_AT_ONCE_MAX = 4
/**
 * Files whose digest and directives are saved for the next start (about 0.3 KiB each), and the total saved size. Per
 * 1,000 files, loading takes 4 ms and saving 2 ms.
 */
export const SAVED_FILES_MAX = 20_000
export const SAVED_MEMORY_MAX_BYTES = 16 * MIB
/** How often the scanner's cache is saved while it changes. A killed node loses at most this much work. */
export const SAVE_MEMORY_INTERVAL_MS = 60_000
/** Cached answers of compilers, from 1 to 50 KiB each. A set of options takes three to six. */
export const QUERY_ANSWERS_MAX = 4_096
/** When a query is repeated if it has failed, perhaps for lack of memory, or if nothing shows that its answer has changed. */
export const QUERY_RETRY_MS = 60_000
/** Verdicts on compatible compilers: up to six for each pair of compilers and target. */
export const COMPATIBLE_VERDICTS_MAX = 512
/** One fault usually hits every compile of a toolchain on a peer, so few pairs tell the whole story. */
export const PEER_FAILURES_MAX = 8
