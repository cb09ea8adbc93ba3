import { FieldReader, type Layout, malformed } from './launcher-fields.ts'
import { FRAME_HEAD_BYTES, FrameSplitter } from './launcher-frames.ts'
import { FROM_LAUNCHER, type FromLauncher, TO_LAUNCHER, type ToLauncher } from './launcher-messages.ts'

/** A launcher's message, or `not-utf8` if it contains invalid UTF-8, in which case the launcher compiles locally. */
export type ReceivedFromLauncher = FromLauncher | { readonly type: 'not-utf8' }

/** Decodes a launcher's messages from socket chunks. Throws only `LauncherProtocolError`. */
export class LauncherFrames {
  readonly #splitter = new FrameSplitter();
  *push(chunk: Uint8Array): Generator<ReceivedFromLauncher> {
    for (const frame of this.#splitter.push(chunk)) yield decodeFromLauncher(frame)
  }
}

/** Encodes a launcher's message as a frame. */
export function encodeFromLauncher(message: FromLauncher): Uint8Array {
  return frame(FROM_LAUNCHER[message.type], message)
}

/** Decodes one frame from a launcher. Throws only `LauncherProtocolError`. */
export function decodeFromLauncher(bytes: Uint8Array): ReceivedFromLauncher {
  return readFromLauncher(bytes) ?? { type: 'not-utf8' }
}

/** Encodes an agent's message as a frame. For `data` this copies the contents, which `encodeDataHead` avoids. */
export function encodeToLauncher(message: ToLauncher): Uint8Array {
  return frame(TO_LAUNCHER[message.type], message)
}

/** The header of a `data` frame. The caller writes `bytes` bytes of file contents after it. */
export function encodeDataHead(bytes: number): Uint8Array {
  return frame(TO_LAUNCHER.data, { bytes: new Uint8Array() }, bytes)
}

/** Decodes one frame from the agent. Throws only `LauncherProtocolError`. */
export function decodeToLauncher(bytes: Uint8Array): ToLauncher {
  const message = readToLauncher(bytes)
  if (message === undefined) throw malformed('a string is not UTF-8')
  return message
}

type MessageLayout = readonly [code: number, layout: Layout<object>]

const readFromLauncher = messageReader<FromLauncher>(FROM_LAUNCHER, 'launcher')
const readToLauncher = messageReader<ToLauncher>(TO_LAUNCHER, 'agent')

/** The reader gives undefined if a string is not UTF-8. */
function messageReader<Message extends { readonly type: string }>(
  table: Readonly<Record<Message['type'], MessageLayout>>,
  sender: string,
): (bytes: Uint8Array) => Message | undefined {
  const byCode = new Map(Object.entries<MessageLayout>(table).map(([type, [code, layout]]) => [code, { type, layout }]))
  return (bytes) => {
    const fields = new FieldReader(bytes)
    const known = byCode.get(fields.u8())
    if (known === undefined) throw malformed(`unknown ${sender} message type`)
    const message = { type: known.type, ...known.layout.read(fields) }
    if (fields.bytesLeft > 0) throw malformed('a frame is longer than its fields')
    return fields.notUtf8 ? undefined : (message as Message)
  }
}

function frame([code, layout]: MessageLayout, message: object, bytesToFollow = 0): Uint8Array {
  const parts: Uint8Array[] = [Buffer.allocUnsafe(FRAME_HEAD_BYTES + 1)]
  layout.write(message, parts)
  const bytes = Buffer.concat(parts)
  bytes.writeUInt32LE(bytes.length - FRAME_HEAD_BYTES + bytesToFollow)
  bytes.writeUInt8(code, FRAME_HEAD_BYTES)
  return bytes
}
