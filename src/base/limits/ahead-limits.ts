/** Limits on compiling ahead of a build, each with its reason. General limits are in limits.ts. */

/** Recorded compile commands, about 2 KiB each: enough for a few large projects. */
export const PAST_COMPILES_MAX = 20_000
/** Project files recorded as inputs, in total and per compile. A large closure has 2,000, with system headers. */
export const PAST_COMPILE_FILES_MAX = 100_000
export const PAST_COMPILE_READS_MAX = 4_096
/** A longer command line is not recorded. */
export const PAST_COMPILE_ARGS_MAX_BYTES = 32 * 1024
/** A project is forgotten after this long without a build. */
export const PAST_COMPILES_KEPT_MS = 7 * 86_400_000
/** Past compiles are saved when builds pause, or once this many are pending, as each holds its list of inputs in memory. */
export const PAST_COMPILES_UNWRITTEN_MAX = 500
/** Past compiles saved per batch. A batch blocks launchers for about 5 ms. */
export const PAST_COMPILES_WRITTEN_AT_ONCE = 50

/** A project's directories are no longer watched after this long without a build. */
export const WATCHED_FOR_MS = 86_400_000
/** Watched directories: enough for a large project. Linux allows a user a few thousand, and editors need most. */
export const WATCHED_FOLDERS_MAX = 2_000
/** FSEvents fails at about 4,096 paths, and libuv blocks to restart its one stream whenever a watch ends. */
export const WATCHED_FOLDERS_ON_MAC_MAX = 500
/** Delay before retrying a watch that the system refused: other programs may have released theirs. */
export const WATCH_RETRY_MS = 600_000
/** When a watched directory is deleted, all watching pauses for this long, in which `rm -r` removes a large project. */
export const WATCH_PAUSE_MS = 1_000

/** Debounce time for file changes: editors save several files at once, and some save in several steps. */
export const SAVES_SETTLE_MS = 120
/** The debounce time doubles, up to this, whenever a save invalidates compiles that the previous one started. */
export const SAVES_SETTLE_MAX_MS = 2_000
/** Changed files tracked until their dependents are compiled: switching branches changes thousands. */
export const SAVES_MAX = 10_000
/** Concurrent compiles ahead of a build, however large the mesh: each holds an input tree and its outputs. */
export const AHEAD_AT_ONCE_MAX = 64
/** An unused result counts against its compile for this many builds. A second one stops it being compiled ahead. */
export const AHEAD_SKIPPED_BUILDS = 20
/** Results compiled ahead that no build has used or passed over yet, about 200 bytes each. */
export const AHEAD_RESULTS_MAX = 20_000
/** Back-off for a peer that turned out to have no free slot: long enough for its next announcement. */
export const AHEAD_PEER_REST_MS = 1_000
