// The bounds of guessing the next compiles of a running build.

/** The finished guesses that one build keeps in memory. It takes the others from the cache. */
export const READY_GUESSES_MAX = { count: 64, bytes: 16 * 1024 ** 2 }
/** Results that cannot be stored, as with `--no-cache`, have to stay in memory. No guess starts beyond these limits. */
export const GUESSES_MAX = 512
export const GUESSES_MAX_BYTES = 256 * 1024 ** 2
/** Builds that are looked ahead at once. Each holds its list of compiles. */
export const GUESSED_BUILDS_MAX = 8
/** The compiles listed for one build, about 1 KiB each: more than LLVM or a Linux kernel have. */
export const LISTED_COMPILES_MAX = 50_000
/** How many of them have their command lines worked out at a time. Choosing among these takes about a millisecond. */
export const PREDICTIONS_MAX = 2_000
/** How long a worker lets a guess wait for an idle slot. Clients send one only if they expect a slot much sooner. */
export const GUESS_WAIT_MAX_MS = 3_000
/** A build that has called no compiler for this long was killed, or is doing something else. */
export const SILENT_MS = 300_000
/** After this many failed guesses in a row, the others probably lack the same generated header. */
export const FAILURES_MAX = 3
/** Attempts at one guess, if peers have no room for it or preempt it. */
export const TRIES_MAX = 3
/** How many predictions may turn out to need no compile: at first, and for each compile that the build needs. */
export const WASTED_SCANS = { first: 64, perCompile: 16 }
/** How many sources that nothing lists may be guessed: at first, and for each such guess that the build has used. */
export const NEIGHBOURS = { first: 8, perUsed: 3 }

/** The size of all files of one build description. LLVM's build.ninja has about 30 MiB. */
export const BUILD_FILE_BYTES_MAX = 64 * 1024 ** 2
/** The work of evaluating them, in characters of expanded text: a few seconds. */
export const BUILD_FILE_WORK_MAX = 400_000_000
/** The same for expanding one line, which blocks launchers for up to about 0.1 s. */
export const BUILD_FILE_STEP_WORK_MAX = 20_000_000
/** The work on sub-makes that a build starts with, and that is done at a time: a few tenths of a second. */
export const SUB_MAKE_BATCH_WORK = 6_000_000
/** What each cache miss adds to it, and to the limit on all work. It lists about ten compiles of a Linux kernel. */
export const SUB_MAKE_WORK_PER_CALL = 1_000_000
/** Beyond that, this many sub-makes may be read because they name a call's directory. Few trees are deeper. */
export const SUB_MAKES_PER_SEARCH = 12
/** After this many calls in a row that the makefiles do not list, reading pauses until they list one. */
export const UNLISTED_CALLS_MAX = 64
/** Nesting of includes, variables and prerequisites. It also ends cycles. */
export const BUILD_FILE_DEPTH_MAX = 64
/** Calls that wait for a peer to have room before they are learned from. Each holds its input tree. */
export const UNLEARNED_MAX = 64
