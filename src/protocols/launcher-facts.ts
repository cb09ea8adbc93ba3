import { isSha256, type Sha256Hex } from '../base/data/digest.ts'
import { RECORD_FAILURES, type RecordFailure } from '../base/launcher/record-constants.ts'
import { isNormalPath } from '../base/paths/normal-path.ts'
import { converted, flags, joined, malformed, STRING, struct, tagged, U32 } from './launcher-fields.ts'

export const FACT_CODES = {
  calledAs: 1,
  realCwd: 2,
  utcOffsetSeconds: 3,
  pid: 4,
  commandTracer: 5,
  record: 6,
  constraints: 7,
}
export const RECORD_FLAGS = { isCheck: 1, setHolds: 2, isRetry: 4 }

interface NamedRecord {
  readonly name: Sha256Hex
  /** Set if the launcher only wants to know whether this version is right. */
  readonly crc: number | undefined
  /** Why the launcher did not use each version, the latest first. */
  readonly failures: readonly RecordFailure[]
  /** The record of the calls that seem to have the same options, and whether a version of it held. */
  readonly set?: { readonly name: Sha256Hex; readonly holds: boolean; readonly isRetry: boolean }
}

const FAILURES = Object.keys(RECORD_FAILURES) as readonly RecordFailure[]

/** `failures` has a byte for each. `set` is empty if there is none. */
const RECORD = converted(
  joined(flags(RECORD_FLAGS), struct({ name: STRING, crc: U32, failures: STRING, set: STRING })),
  {
    read({ name, crc, failures, set, isCheck, setHolds, isRetry }): NamedRecord {
      if (!isSha256(name)) throw malformed('a record’s name is no digest')
      return {
        name,
        crc: isCheck ? crc : undefined,
        failures: [...Buffer.from(failures)].flatMap((code) =>
          FAILURES.filter((each) => RECORD_FAILURES[each] === code),
        ),
        ...(isSha256(set) && { set: { name: set, holds: setHolds, isRetry } }),
      }
    },
    write: ({ name, crc, failures, set }) => ({
      ...{ isCheck: crc !== undefined, setHolds: set?.holds === true, isRetry: set?.isRetry === true },
      ...{ name, crc: crc ?? 0, set: set?.name ?? '' },
      failures: String.fromCharCode(...failures.map((failure) => RECORD_FAILURES[failure])),
    }),
  },
)

/** No time zone is a whole day away from UTC, but TZ allows up to 25 hours. */
const UTC_OFFSET_MAX_SECONDS = 25 * 3600

/** The end of a hello: what only the launcher can know, as far as it does. */
export const FACTS = tagged(FACT_CODES, {
  /** The relative path that `compiler` must be run by, because it may show in the outputs. */
  calledAs: STRING,
  /** `cwd` without symlinks. Not sent on Windows. */
  realCwd: converted(STRING, {
    read: (path) => (path === '/' || isNormalPath(path) ? path : undefined),
    write: (path = '') => path,
  }),
  /** How far the launcher's local time is ahead of UTC, in two's complement. */
  utcOffsetSeconds: converted(U32, {
    read: (bits) => (Math.abs(bits | 0) <= UTC_OFFSET_MAX_SECONDS ? bits | 0 : undefined),
    write: (seconds = 0) => seconds >>> 0,
  }),
  /** By this, the agent notices that the launcher is suspended. */
  pid: U32,
  /** The ID of the process that observes the command to which the call belongs, with `--cache-commands`. */
  commandTracer: U32,
  /** What binds the launcher. `others` is a checksum of its resource limits, affinity, cgroups and scheduling policy. */
  constraints: struct({
    niceness: converted(U32, { read: (bits) => bits | 0, write: (niceness) => niceness >>> 0 }),
    others: U32,
  }),
  /** Sent if the launcher can repeat hits. */
  record: RECORD,
})
