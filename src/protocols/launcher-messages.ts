import { isSha256, type Sha256Hex } from '../base/data/digest.ts'
import { RECORD_FAILURES, type RecordFailure } from '../base/launcher/record-constants.ts'
import { isNormalPath } from '../base/paths/normal-path.ts'
import {
  BYTES,
  converted,
  enumeration,
  flags,
  joined,
  LIST,
  lastString,
  malformed,
  STRING,
  struct,
  tagged,
  U32,
  U64,
  type ValueOf,
} from './launcher-fields.ts'
import { LauncherProtocolError } from './launcher-frames.ts'

/**
 * The version of the protocol between launcher and agent, which this file specifies. Overview:
 * docs/protocols/launcher.md. A connection begins with `hello` or `build`, or with `query` if it comes from `hg`. The
 * agent may send several commands without waiting. Strings are UTF-8; a launcher whose arguments are not compiles locally.
 */
export const LAUNCHER_PROTOCOL_VERSION = 4

export const STDERR_IS_TERMINAL = 1
export const ANNOUNCES_PLACE = 2
export const JOBSERVER_IS_CLOSED = 4
export const STREAMS_ARE_SEPARATE = 8
export const STDOUT_IS_TERMINAL = 16
export const HAS_SCREEN = 1
/** The run ID in a `failed` message that is not about a `run`. */
export const NO_RUN = 0xffffffff

/**
 * A flag in the mode of a `write`: an existing file keeps its permissions and owner, as when a compiler overwrites it.
 * The write then fails if a compiler could not write into that file.
 */
export const KEEPS_RIGHTS = 0o10000
/** Like `KEEPS_RIGHTS`, but only if the existing file is empty. Otherwise it is replaced. */
export const KEEPS_RIGHTS_IF_EMPTY = 0o20000

export const OPERATION_CODES = { run: 1, write: 2, commit: 3 }

const STREAM = enumeration({ stdout: 1, stderr: 2 })
const STREAM_USE = enumeration({ inherit: 0, send: 1, discard: 2 })
/** What happens to a child's output stream: it is inherited from the launcher, sent to the agent, or discarded. */
export type StreamUse = ValueOf<typeof STREAM_USE>

const NO_FIELDS = struct({})

/** The fields after it may differ in another version. */
const VERSION = converted(U32, {
  read(version) {
    if (version === LAUNCHER_PROTOCOL_VERSION) return Number(version)
    throw new LauncherProtocolError({ code: 'LAUNCHER_VERSION', version }, `a launcher of version ${version}`)
  },
  write: (version) => version,
})

export const CALL_FLAGS = flags(
  {
    /** stderr is a terminal, so a compiler would colour its diagnostics. */
    stderrIsTerminal: STDERR_IS_TERMINAL,
    /** Invoked as `hgbuild cc …`, which reports on stderr where the compile ran. */
    announcesPlace: ANNOUNCES_PLACE,
  },
  {
    /** MAKEFLAGS names a jobserver whose descriptors are not open. Only the launcher for POSIX systems can tell. */
    jobserverIsClosed: JOBSERVER_IS_CLOSED,
    /** stdout is a terminal, so a tool may colour what it prints there. */
    stdoutIsTerminal: STDOUT_IS_TERMINAL,
    /** Nobody can see in which order stdout and stderr are written. Only the launcher for POSIX systems tells. */
    streamsAreSeparate: STREAMS_ARE_SEPARATE,
  },
)

const CALL = joined(
  CALL_FLAGS,
  struct({
    umask: U32,
    /** The launcher's file system view; see `fileView`. Under another program's tracer, `TRACED_VIEW` follows it. */
    fileView: STRING,
    cwd: STRING,
    /** The command as invoked, such as `gcc` or `/usr/bin/gcc`. */
    tool: STRING,
    /** The absolute path of the real compiler, found in PATH after the launcher's own directory. */
    compiler: STRING,
    /** Arguments after argv[0]. */
    args: LIST,
    /** `NAME=value` pairs, with `HG_TERMINAL_COLUMNS` for the width of the terminal on stderr. */
    env: LIST,
  }),
)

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
const FACTS = tagged(FACT_CODES, {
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

const HELLO = joined(struct({ version: VERSION }), CALL, FACTS)

/** A hello as `hit-reports` holds it, with its type. That is a stored format, which any version may have written. */
export const STORED_HELLO = joined(struct({ type: enumeration({ hello: 0x01 }), version: U32 }), CALL)

/** A child's exit code, or else the signal that ended it. */
const EXIT_STATUS = converted(struct({ endedBy: enumeration({ exit: 0, signal: 1 }), value: U32 }), {
  read: ({ endedBy, value }): Readonly<Record<'exitCode' | 'signal', number | undefined>> =>
    endedBy === 'exit' ? { exitCode: value, signal: undefined } : { exitCode: undefined, signal: value },
  write: ({ exitCode = 0, signal }) =>
    signal === undefined
      ? { endedBy: 'exit' as const, value: exitCode }
      : { endedBy: 'signal' as const, value: signal },
})

/** The messages of a launcher, each with the byte that stands for its type. */
export const FROM_LAUNCHER = {
  hello: [0x01, HELLO],
  query: [0x02, struct({ name: STRING, json: STRING })],
  exited: [
    0x03,
    joined(struct({ run: U32 }), EXIT_STATUS, struct({ userMicros: U64, systemMicros: U64, maxRssKib: U64 })),
  ],
  output: [0x04, struct({ run: U32, stream: STREAM, bytes: BYTES })],
  /**
   * Reports that a `run` or `exit` could not be carried out (disk full, directory or program missing). Uncommitted
   * files and buffered output are discarded. The agent may send further commands, usually `exec` of the real compiler.
   */
  failed: [
    0x05,
    joined(
      struct({
        /** `run` if a child did not start. Otherwise what failed since the last `commit`, reported on `exit`. */
        operation: enumeration(OPERATION_CODES),
        errno: U32,
      }),
      // The run that did not start.
      converted(U32, {
        read: (run): { readonly run?: number | undefined } => ({ run: run === NO_RUN ? undefined : run }),
        write: ({ run = NO_RUN }) => run,
      }),
    ),
  ],
  /** `hgbuild` was invoked for a build. The agent replies with a `run` only if it knows how to start the build. */
  build: [
    0x06,
    joined(
      // stdout and stderr are a terminal, so `show` can be used.
      flags({ hasScreen: HAS_SCREEN }),
      struct({
        /** Its `compiler` is `dist/hgbuild.js`. */
        hello: converted(HELLO, { read: (hello) => ({ type: 'hello' as const, ...hello }), write: (hello) => hello }),
      }),
    ),
  ],
  /** The agent has been silent for too long, and the call goes on without it. The launcher then disconnects. */
  'gave-up': [0x07, NO_FIELDS],
  /** The reply to `stat`: a row of doubles for each path, as inputs/batch-checks.ts describes it. */
  stats: [0x08, struct({ rows: BYTES })],
} as const

/** The messages of the agent. The two directions use different bytes, so that an echo is detected. */
export const TO_LAUNCHER = {
  /** Starts a child. The launcher replies with `output` messages and one `exited`. */
  run: [
    0x41,
    joined(
      struct({
        run: U32,
        stdout: STREAM_USE,
        stderr: STREAM_USE,
        argv: LIST,
        /** `NAME=value` sets, `NAME` alone unsets. */
        env: LIST,
      }),
      // The file to run in place of argv[0]. Only a spawner accepts it.
      lastString('executable'),
    ),
  ],
  /** Replaces the launcher with this program, which inherits the socket so that the agent sees it exit. */
  exec: [0x42, struct({ argv: LIST })],
  /**
   * Starts a file under a temporary name next to `path`, with `mode` less the umask. `data` messages follow until `size`
   * bytes have arrived. A file above `ulimit -f` counts as unwritable.
   */
  write: [0x43, struct({ path: STRING, mode: U32, size: U64 })],
  data: [0x44, struct({ bytes: BYTES })],
  /** Renames all pending files to their final names. */
  commit: [0x45, NO_FIELDS],
  /** Removes this file, such as an intermediate object, or this directory of files, when the launcher exits. */
  temporary: [0x46, struct({ path: STRING })],
  /** Printed at `exit`, or before a child inherits the streams. */
  print: [0x47, struct({ stream: STREAM, bytes: BYTES })],
  /** Commits, then exits with this code, at most 255. A build's launcher exits the way the build did. */
  exit: [0x48, struct({ code: U32 })],
  /** Ends a child and its descendants. */
  kill: [0x49, struct({ run: U32 })],
  keepalive: [0x4a, NO_FIELDS],
  /** The reply to `query`. */
  answer: [0x4b, struct({ json: STRING })],
  /** Instead of `data`: copies the contents from the file at this absolute path. Fails unless zlib's CRC-32 matches. */
  copy: [0x4c, struct({ path: STRING, crc32: U32 })],
  /** Checks that the launcher sees these files (`PathState`) as the agent does. It replies with `exited`, code 0 if so. */
  compare: [0x4d, struct({ run: U32, pathStates: LIST })],
  /** Draws the build's progress in the terminal's last row. */
  show: [
    0x4e,
    struct({
      text: converted(BYTES, { read: (bytes) => Buffer.from(bytes).toString(), write: (text) => Buffer.from(text) }),
    }),
  ],
  /** Shows what `print` has held back. `fallback` replaces the call if the agent is lost. Only for the native POSIX launcher. */
  flush: [0x4f, struct({ fallback: LIST })],
  /** Asks for the `lstat` of NUL-terminated paths. Only for a launcher whose hello names a call record. */
  stat: [0x50, struct({ paths: BYTES })],
} as const

type Messages<Table extends Readonly<Record<string, readonly [number, unknown]>>> = {
  [Type in keyof Table]: { readonly type: Type } & ValueOf<Table[Type][1]>
}[keyof Table]

export type FromLauncher = Messages<typeof FROM_LAUNCHER>
export type ToLauncher = Messages<typeof TO_LAUNCHER>
