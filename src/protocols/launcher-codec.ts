import { FieldReader, list, malformed, string, u8, u32, u64 } from './launcher-fields.ts'
import { FRAME_HEAD_BYTES, FrameSplitter, LauncherProtocolError } from './launcher-frames.ts'
import { type FromLauncher, LAUNCHER_PROTOCOL_VERSION, type StreamUse, type ToLauncher } from './launcher-messages.ts'

type Hello = Extract<FromLauncher, { type: 'hello' }>

/** A launcher's message, or `not-utf8` if it contains invalid UTF-8, in which case the launcher compiles locally. */
export type ReceivedFromLauncher = FromLauncher | { readonly type: 'not-utf8' }

/** Decodes a launcher's messages from socket chunks. Throws only `LauncherProtocolError`. */
export class LauncherFrames {
  readonly #splitter = new FrameSplitter();
  *push(chunk: Uint8Array): Generator<ReceivedFromLauncher> {
    for (const frame of this.#splitter.push(chunk)) yield decodeFromLauncher(frame)
  }
}

/** Decodes the agent's messages from socket chunks. Throws only `LauncherProtocolError`. */
export class AgentFrames {
  readonly #splitter = new FrameSplitter();
  *push(chunk: Uint8Array): Generator<ToLauncher> {
    for (const frame of this.#splitter.push(chunk)) yield decodeToLauncher(frame)
  }
}

/** Encodes a launcher's message as a frame. */
export function encodeFromLauncher(message: FromLauncher): Uint8Array {
  switch (message.type) {
    case 'hello':
      return frame(FROM.hello, helloFields(message))
    case 'build':
      return frame(FROM.build, [u8(message.hasScreen ? HAS_SCREEN : 0), ...helloFields(message.hello)])
    case 'gave-up':
      return frame(FROM.gaveUp, [])
    case 'query':
      return frame(FROM.query, [string(message.name), string(message.json)])
    case 'exited':
      return frame(FROM.exited, [
        u32(message.run),
        u8(message.signal === undefined ? 0 : 1),
        u32(message.signal ?? message.exitCode ?? 0),
        u64(message.userMicros),
        u64(message.systemMicros),
        u64(message.maxRssKib),
      ])
    case 'output':
      return frame(FROM.output, [u32(message.run), u8(STREAMS.byte[message.stream])], message.bytes)
    case 'failed':
      return frame(FROM.failed, [
        u8(OPERATIONS.byte[message.operation]),
        u32(message.errno),
        u32(message.run ?? NO_RUN),
      ])
  }
}

function helloFields(hello: Hello): readonly Buffer[] {
  return [
    u32(hello.version),
    u8(
      (hello.stderrIsTerminal ? STDERR_IS_TERMINAL : 0) |
        (hello.announcesPlace ? ANNOUNCES_PLACE : 0) |
        (hello.jobserverIsClosed ? JOBSERVER_IS_CLOSED : 0) |
        (hello.stdoutIsTerminal ? STDOUT_IS_TERMINAL : 0) |
        (hello.streamsAreSeparate ? STREAMS_ARE_SEPARATE : 0),
    ),
    u32(hello.umask),
    string(hello.fileView),
    string(hello.cwd),
    string(hello.tool),
    string(hello.compiler),
    list(hello.args),
    list(hello.env),
    ...(hello.calledAs === undefined ? [] : [string(hello.calledAs)]),
  ]
}

/** Decodes one frame from a launcher. Throws only `LauncherProtocolError`. */
export function decodeFromLauncher(bytes: Uint8Array): ReceivedFromLauncher {
  const fields = new FieldReader(bytes)
  const decode = FROM_DECODERS.get(fields.u8())
  if (decode === undefined) throw malformed('unknown launcher message type')
  const message = decode(fields)
  fields.end()
  return fields.notUtf8 ? { type: 'not-utf8' } : message
}

/** Encodes an agent's message as a frame. For `data` this copies the contents, which `encodeDataHead` avoids. */
export function encodeToLauncher(message: ToLauncher): Uint8Array {
  switch (message.type) {
    case 'run':
      return frame(TO.run, [
        u32(message.run),
        u8(STREAM_USES.byte[message.stdout]),
        u8(STREAM_USES.byte[message.stderr]),
        list(message.argv),
        list(message.env),
      ])
    case 'compare':
      return frame(TO.compare, [u32(message.run), list(message.pathStates)])
    case 'exec':
      return frame(TO.exec, [list(message.argv)])
    case 'write':
      return frame(TO.write, [string(message.path), u32(message.mode), u64(message.size)])
    case 'data':
      return frame(TO.data, [], message.bytes)
    case 'copy':
      return frame(TO.copy, [string(message.path), u32(message.crc32)])
    case 'flush':
      return frame(TO.flush, [list(message.fallback)])
    case 'commit':
      return frame(TO.commit, [])
    case 'temporary':
      return frame(TO.temporary, [string(message.path)])
    case 'print':
      return frame(TO.print, [u8(STREAMS.byte[message.stream])], message.bytes)
    case 'show':
      return frame(TO.show, [], Buffer.from(message.text))
    case 'exit':
      return frame(TO.exit, [u32(message.code)])
    case 'kill':
      return frame(TO.kill, [u32(message.run)])
    case 'keepalive':
      return frame(TO.keepalive, [])
    case 'answer':
      return frame(TO.answer, [string(message.json)])
  }
}

/** The header of a `data` frame. The caller writes `bytes` bytes of file contents after it. */
export function encodeDataHead(bytes: number): Uint8Array {
  return frame(TO.data, [], undefined, bytes)
}

/** Decodes one frame from the agent. Throws only `LauncherProtocolError`. */
export function decodeToLauncher(bytes: Uint8Array): ToLauncher {
  const fields = new FieldReader(bytes)
  const decode = TO_DECODERS.get(fields.u8())
  if (decode === undefined) throw malformed('unknown agent message type')
  const message = decode(fields)
  fields.end()
  if (fields.notUtf8) throw malformed('a string is not UTF-8')
  return message
}

// Frame types. The two directions use disjoint values, so an echo is detected.
export const FROM = {
  hello: 0x01,
  query: 0x02,
  exited: 0x03,
  output: 0x04,
  failed: 0x05,
  build: 0x06,
  gaveUp: 0x07,
} as const
export const TO = {
  run: 0x41,
  exec: 0x42,
  write: 0x43,
  data: 0x44,
  commit: 0x45,
  temporary: 0x46,
  print: 0x47,
  exit: 0x48,
  kill: 0x49,
  keepalive: 0x4a,
  answer: 0x4b,
  copy: 0x4c,
  compare: 0x4d,
  show: 0x4e,
  flush: 0x4f,
} as const

export const STDERR_IS_TERMINAL = 1
export const ANNOUNCES_PLACE = 2
export const JOBSERVER_IS_CLOSED = 4
export const STREAMS_ARE_SEPARATE = 8
export const STDOUT_IS_TERMINAL = 16
/** Launchers up to 0.3.0 may also set the next bit, which is ignored. */
export const HAS_SCREEN = 1
/** The run ID in a `failed` message that is not about a `run`. */
export const NO_RUN = 0xffffffff

const STREAM_USES = byteEnum<StreamUse>({ inherit: 0, send: 1, discard: 2 })
const STREAMS = byteEnum<'stdout' | 'stderr'>({ stdout: 1, stderr: 2 })
export const OPERATION_CODES = { run: 1, write: 2, commit: 3 }
const OPERATIONS = byteEnum(OPERATION_CODES)

const FROM_DECODERS: ReadonlyMap<number, (fields: FieldReader) => FromLauncher> = new Map([
  [FROM.hello, decodeHello],
  [FROM.build, decodeBuild],
  [FROM.query, (fields) => ({ type: 'query', name: fields.string(), json: fields.string() })],
  [FROM.gaveUp, () => ({ type: 'gave-up' })],
  [FROM.exited, decodeExited],
  [
    FROM.output,
    (fields) => ({ type: 'output', run: fields.u32(), stream: fields.oneOf(STREAMS.meaning), bytes: fields.rest() }),
  ],
  [FROM.failed, decodeFailed],
])

const TO_DECODERS: ReadonlyMap<number, (fields: FieldReader) => ToLauncher> = new Map([
  [TO.run, decodeRun],
  [TO.compare, (fields) => ({ type: 'compare', run: fields.u32(), pathStates: fields.list() })],
  [TO.exec, (fields) => ({ type: 'exec', argv: fields.list() })],
  [TO.write, (fields) => ({ type: 'write', path: fields.string(), mode: fields.u32(), size: fields.u64() })],
  [TO.data, (fields) => ({ type: 'data', bytes: fields.rest() })],
  [TO.copy, (fields) => ({ type: 'copy', path: fields.string(), crc32: fields.u32() })],
  [TO.flush, (fields) => ({ type: 'flush', fallback: fields.list() })],
  [TO.commit, () => ({ type: 'commit' })],
  [TO.temporary, (fields) => ({ type: 'temporary', path: fields.string() })],
  [TO.print, (fields) => ({ type: 'print', stream: fields.oneOf(STREAMS.meaning), bytes: fields.rest() })],
  [TO.show, (fields) => ({ type: 'show', text: Buffer.from(fields.rest()).toString() })],
  [TO.exit, (fields) => ({ type: 'exit', code: fields.u32() })],
  [TO.kill, (fields) => ({ type: 'kill', run: fields.u32() })],
  [TO.keepalive, () => ({ type: 'keepalive' })],
  [TO.answer, (fields) => ({ type: 'answer', json: fields.string() })],
])

function decodeBuild(fields: FieldReader): FromLauncher {
  const flags = fields.u8()
  const hasScreen = (flags & HAS_SCREEN) !== 0
  return { type: 'build', hasScreen, hello: decodeHello(fields) }
}

function decodeHello(fields: FieldReader): Hello {
  const version = fields.u32()
  if (version !== LAUNCHER_PROTOCOL_VERSION) {
    throw new LauncherProtocolError({ code: 'LAUNCHER_VERSION', version }, `a launcher of version ${version}`)
  }
  const flags = fields.u8()
  return {
    type: 'hello',
    version,
    stderrIsTerminal: (flags & STDERR_IS_TERMINAL) !== 0,
    announcesPlace: (flags & ANNOUNCES_PLACE) !== 0,
    ...((flags & JOBSERVER_IS_CLOSED) !== 0 && { jobserverIsClosed: true }),
    ...((flags & STDOUT_IS_TERMINAL) !== 0 && { stdoutIsTerminal: true }),
    ...((flags & STREAMS_ARE_SEPARATE) !== 0 && { streamsAreSeparate: true }),
    umask: fields.u32(),
    fileView: fields.string(),
    cwd: fields.string(),
    tool: fields.string(),
    compiler: fields.string(),
    args: fields.list(),
    env: fields.list(),
    ...(fields.hasMore && { calledAs: fields.string() }),
  }
}

function decodeExited(fields: FieldReader): FromLauncher {
  const run = fields.u32()
  const bySignal = fields.oneOf(YES_OR_NO)
  const value = fields.u32()
  return {
    type: 'exited',
    run,
    exitCode: bySignal ? undefined : value,
    signal: bySignal ? value : undefined,
    userMicros: fields.u64(),
    systemMicros: fields.u64(),
    maxRssKib: fields.u64(),
  }
}

const YES_OR_NO: ReadonlyMap<number, boolean> = new Map([
  [0, false],
  [1, true],
])

function decodeFailed(fields: FieldReader): FromLauncher {
  const operation = fields.oneOf(OPERATIONS.meaning)
  const errno = fields.u32()
  const run = fields.u32()
  return { type: 'failed', operation, errno, run: run === NO_RUN ? undefined : run }
}

function decodeRun(fields: FieldReader): ToLauncher {
  const run = fields.u32()
  const stdout = fields.oneOf(STREAM_USES.meaning)
  const stderr = fields.oneOf(STREAM_USES.meaning)
  return { type: 'run', run, stdout, stderr, argv: fields.list(), env: fields.list() }
}

/** An enumeration that is encoded as one byte. */
function byteEnum<W extends string>(byte: Readonly<Record<W, number>>) {
  const meaning = new Map<number, W>()
  for (const name in byte) meaning.set(byte[name], name)
  return { byte, meaning: meaning as ReadonlyMap<number, W> }
}

function frame(type: number, fields: readonly Buffer[], contents?: Uint8Array, bytesToFollow = 0): Uint8Array {
  const head = Buffer.allocUnsafe(FRAME_HEAD_BYTES + 1)
  const bytes = Buffer.concat(contents === undefined ? [head, ...fields] : [head, ...fields, contents])
  bytes.writeUInt32LE(bytes.length - FRAME_HEAD_BYTES + bytesToFollow)
  bytes.writeUInt8(type, FRAME_HEAD_BYTES)
  return bytes
}
