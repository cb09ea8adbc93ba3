// What the node and the native launcher agree on about call records. Every export appears in src/launcher/constants.h.

/** Covers the records, the node's state and the reports. It is part of a record's name, so no version reads another's. */
export const RECORD_FORMAT = 3
/** Enough for the branches that a developer switches between. A miss checks them all. */
export const RECORD_VERSIONS_MAX = 4
/** A source of LLVM takes 100 KB. */
export const RECORD_MAX_BYTES = 16 * 1024 * 1024
/** Except on x86-64, the node hashes several times as fast as a launcher. So it gets the calls with more new input than this. */
export const RECORD_HASHED_MAX_BYTES = 64 * 1024 * 1024

/** A part is named by this much of a digest of its call's arguments. */
export const PART_NAME_BYTES = 16
export const PART_STATES = { unchecked: 0, pending: 1, ready: 2 } as const
/** A launcher asks this for the result of a pending part. */
export const PART_QUERY = 'pack-part'
/** The command runner asks this for a record that it lacks. */
export const COMMAND_LOOKUP_QUERY = 'command-lookup'

/** The file beside the agent's socket in which the node publishes its state. */
export const STATE_NAME = 'agent.state'
/** Room for the longest path of a state directory. */
export const STATE_HEAD_BYTES = 8192
/** A change also affects whatever shares its slot: after 3,000 changes, that is 4 % of the records. */
export const STATE_SLOTS = 65_536
export const MARK_SLOTS = 4_096
/** Each takes two slots: a check value, and the time of the answer. */
export const CONFIRMED_ANSWERS = 4_096

/** How long a driver's answer is used if its probed paths are unknown. `hgbuild` may run an editor or a shell for days. */
export const ANSWER_IN_BUILD_MS = 600_000
/** Calls outside `hgbuild` do not tell where a build begins. Installing an SDK and starting a build takes longer than this. */
export const ANSWER_OUTSIDE_BUILD_MS = 2_000

/** These are in the state directory. */
export const RECORDS_FOLDER = 'cache/records'
export const DIGESTS_NAME = 'file-digests'
export const REPORTS_NAME = 'hit-reports'
/** Begins the report of a call that has run while the node was starting. */
export const EARLY_CALL_REPORT = 'ran\t'
/** About 10,000 hits that a stopped node has not read. Further calls wait for it. */
export const REPORTS_MAX_BYTES = 64 * 1024 * 1024

export const PATH_CHECKS = {
  folder: 0,
  file: 1,
  type: 2,
  noFolder: 3,
  realPath: 4,
  replaceable: 5,
  noName: 6,
  answer: 7,
  firstInPath: 8,
  allInPath: 9,
  installation: 10,
  absent: 11,
} as const
export const PATH_TYPES = { absent: 0, file: 1, folder: 2, other: 3, blocked: 4 } as const

/** Why a launcher did not use a version of a record. */
export const RECORD_FAILURES = {
  container: 1,
  'node-state': 2,
  streams: 3,
  variables: 4,
  environment: 5,
  'driver-answer': 6,
  programs: 7,
  device: 8,
  files: 9,
  outputs: 10,
  pack: 11,
  unchecked: 12,
} as const
export type RecordFailure = keyof typeof RECORD_FAILURES
