/** Limits on the remote storage behind the cache, each with its reason. */

/** Timeout for a request, including the client library's retries. An upload gets more by its size. */
export const STORAGE_REQUEST_MS = 30_000
/** One upload's share of an uplink of 0.5 Mbit/s. Its real progress is hidden by the buffers of the system and of proxies. */
export const STORAGE_UPLOAD_MIN_BYTES_PER_MS = 8
/** For this long after a download has succeeded, a refused one is taken for a miss without checking the permission. */
export const STORAGE_READABLE_MS = 60_000
/** After this many failures in a row, requests of that kind pause for STORAGE_PAUSE_MS. */
export const STORAGE_FAILURES_MAX = 3
export const STORAGE_PAUSE_MS = 5_000
/** Storage that answers no request for this long counts as hanging. It gets longer once it has answered. */
export const STORAGE_FIRST_ANSWER_MS = 3_000
export const STORAGE_NEXT_ANSWER_MS = 10_000
/** Lookups wait for this long for a build's credentials. The time to load the client library does not count. */
export const STORAGE_SET_UP_MS = 3_000
/** The share of a compile's expected time that its lookup may wait, if the storage has been answering within that. */
export const LOOKUP_WAIT_COST_SHARE = 1 / 4

/** Downloads in flight. Any more lookups are misses, so that hanging storage cannot pile up requests. */
export const STORAGE_DOWNLOADS_MAX = 48
/** Prefetches among them: 300 results a second at a round trip of 50 ms. */
export const STORAGE_PREFETCHES_MAX = 16
/** Uploads in flight. Each holds one result in memory. */
export const STORAGE_UPLOADS_MAX = 8
/** Uploads that may wait, and keys that are remembered for each purpose. About 0.3 KiB each. */
export const STORAGE_KEYS_MAX = 50_000
/** An upload is given up when it has failed this often while others succeeded. */
export const STORAGE_UPLOAD_ATTEMPTS_MAX = 10
/** Postponed uploads are kept for this many buckets, and for this long. Nobody seems to use the others any more. */
export const UNSENT_LISTS_MAX = 32
export const UNSENT_MAX_MS = 7 * 86_400_000

/** One key in this many has a prefetch list. */
export const PREFETCH_LIST_EVERY = 4
/** The keys in a list, which is also the most that a build downloads in vain when it stops matching one. */
export const PREFETCH_LIST_KEYS = 48

/** How long `hgbuild` waits for uploads in CI. */
export const STORAGE_FLUSH_BUILD_MS = 30_000
/** How long a stopping node waits for uploads. Docker kills a container 10 s after SIGTERM. */
export const STORAGE_FLUSH_STOP_MS = 5_000
