import assert from 'node:assert/strict'
import { StreamState, YamuxStream } from '@chainsafe/libp2p-yamux/stream'
import type { Connection, Stream, StreamCloseEvent, StreamMessageEvent } from '@libp2p/interface'
import * as varint from 'uint8-varint'
import { Uint8ArrayList } from 'uint8arraylist'
import { messageOf, toError } from '../../base/errors.ts'
import { SESSION_BUFFER_BYTES, SESSIONS_PER_PEER_MAX, STREAM_WINDOW_BYTES } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import { MeshError, type MeshSession, type PeerId } from '../../protocols/mesh.ts'
import { peerIdOf } from './peer-id.ts'

/**
 * Wraps a libp2p stream whose protocol has been negotiated, and takes ownership of it.
 * Reads the stream's events itself: `lpStream` has no back-pressure on what it reads (it aborts instead), and
 * `for await` buffers without bound.
 */
class Libp2pSession implements MeshSession {
  readonly peer: PeerId
  readonly #stream: Stream
  readonly #over = new AbortController()
  readonly #buffer = new FrameBuffer()
  /** The peer has closed its side of the stream. */
  #peerClosed: boolean
  /** Everything that the peer sent has been buffered or read. */
  #ended: boolean
  #lost: MeshError | undefined
  #reading = false
  #resuming = false
  /** Wakes the pending read, if there is one. */
  #wake: (() => void) | undefined

  constructor(stream: Stream, peer: PeerId) {
    rareWindowUpdates(stream)
    this.#stream = stream
    this.peer = peer
    // The stream may have been closed since negotiation.
    this.#peerClosed =
      stream.remoteWriteStatus === 'closed' && (stream.status === 'open' || stream.status === 'closing')
    this.#ended = this.#peerClosed && stream.readableEnded
    if (stream.status !== 'open' && stream.status !== 'closing') this.#lose(new Error(`the stream is ${stream.status}`))
    stream.addEventListener('remoteCloseWrite', () => (this.#peerClosed = true))
    stream.addEventListener('end', () => this.#onEnd())
    stream.addEventListener('close', (event) => this.#onClose(event))
    stream.addEventListener('message', (event) => this.#onMessage(event))
  }

  get closed(): AbortSignal {
    return this.#over.signal
  }

  async read(maxBytes: number, signal?: AbortSignal): Promise<Uint8Array | undefined> {
    assert(!this.#reading, 'a session allows only one read at a time')
    this.#reading = true
    try {
      for (;;) {
        signal?.throwIfAborted()
        if (this.#lost !== undefined) throw this.#lost
        const frame = this.#take(maxBytes)
        if (frame !== undefined) return frame
        if (this.#ended) return this.#endOfFrames()
        // Resuming delivers what the stream has held back at once, and nothing may follow to end a wait.
        if (this.#stream.readStatus === 'paused') this.#resume()
        else await this.#more(signal)
      }
    } finally {
      this.#reading = false
      this.#throttle()
    }
  }

  async write(frame: Uint8Array, signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted()
    if (this.#lost !== undefined) throw this.#lost
    try {
      this.#stream.send(encodeFrame(frame))
    } catch (error) {
      throw this.#lose(error)
    }
    if (!this.#canSendMore()) await this.#drained(signal)
  }

  async close(): Promise<void> {
    try {
      await this.#stream.close()
    } catch (error) {
      this.abort(this.#lose(error))
    }
  }

  abort(reason: Error): void {
    this.#lose(reason)
    this.#stream.abort(reason)
  }

  #onEnd(): void {
    // A lost connection also fires `end`; the end is clean only if the peer closed its side.
    if (this.#peerClosed) this.#ended = true
    this.#wake?.()
  }

  #onClose(event: StreamCloseEvent): void {
    if (event.error !== undefined || !this.#peerClosed)
      this.#lose(event.error ?? new Error('the connection was closed'))
    else this.#finish(new Error('the session has ended'))
  }

  #onMessage(event: StreamMessageEvent): void {
    if (this.#lost !== undefined) return
    this.#buffer.append(event.data)
    this.#wake?.()
    this.#throttle()
  }

  #take(maxBytes: number): Uint8Array | undefined {
    try {
      return this.#buffer.take(maxBytes)
    } catch (error) {
      // After a bad length prefix, the next frame boundary is unknown.
      if (error instanceof Error) this.abort(error)
      throw error
    }
  }

  #endOfFrames(): undefined {
    if (this.#buffer.byteLength > 0) {
      this.abort(new Error('the peer closed the stream in the middle of a frame'))
      throw this.#lost
    }
  }

  #more(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const settle = (done: () => void) => {
        this.#wake = undefined
        signal?.removeEventListener('abort', onAbort)
        done()
      }
      const onAbort = () => settle(() => reject(signal?.reason))
      signal?.addEventListener('abort', onAbort, { once: true })
      this.#wake = () => settle(resolve)
    })
  }

  /** Applies back-pressure while nobody is reading: a paused stream sends no window updates. */
  #throttle(): void {
    if (this.#reading || this.#resuming || this.#buffer.byteLength < SESSION_BUFFER_BYTES) return
    if (this.#stream.readStatus === 'readable') this.#stream.pause()
  }

  #resume(): void {
    // Pausing while `resume` flushes buffered data would leave the stream half paused, with its window open.
    this.#resuming = true
    try {
      this.#stream.resume()
    } catch (error) {
      this.#lose(error)
    } finally {
      this.#resuming = false
    }
  }

  #canSendMore(): boolean {
    return !this.#stream.writableNeedsDrain && this.#stream.writeBufferLength === 0
  }

  /** `stream.onDrain()` works once and then never waits again; and a drain may free less than one frame. */
  #drained(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const settle = (done: () => void) => {
        for (const name of DRAIN_EVENTS) this.#stream.removeEventListener(name, look)
        this.closed.removeEventListener('abort', look)
        signal?.removeEventListener('abort', look)
        done()
      }
      const look = () => {
        if (signal?.aborted) settle(() => reject(signal.reason))
        else if (this.closed.aborted) settle(() => reject(this.#lose(new Error('closed while writing'))))
        else if (this.#canSendMore()) settle(resolve)
      }
      for (const name of DRAIN_EVENTS) this.#stream.addEventListener(name, look)
      this.closed.addEventListener('abort', look)
      signal?.addEventListener('abort', look)
    })
  }

  #lose(cause: unknown): MeshError {
    if (this.#lost === undefined) {
      this.#lost = sessionLost(this.peer, cause)
      this.#buffer.clear()
    }
    this.#finish(this.#lost)
    return this.#lost
  }

  #finish(reason: Error): void {
    this.#wake?.()
    this.#over.abort(reason)
  }
}

const DRAIN_EVENTS = ['drain', 'idle'] as const

/**
 * Makes a stream send window updates only when half of the window is used, as other yamux implementations do. The
 * library sends one before delivering each message, which costs an encrypted packet and a wake-up of the peer.
 */
export function rareWindowUpdates(stream: Stream): void {
  if (!(stream instanceof YamuxStream)) return
  const sendWindowUpdate = stream.sendWindowUpdate.bind(stream)
  stream.sendWindowUpdate = () => {
    const left: unknown = Reflect.get(stream, 'recvWindowCapacity')
    const hasRoom = typeof left === 'number' && left > STREAM_WINDOW_BYTES / 2
    // Until the stream is established, window updates carry the flags that open it.
    if (stream.state !== StreamState.Established || !hasRoom) sendWindowUpdate()
  }
}

/** Opens a session on the first of a peer's connections that works. */
export async function openSession(
  connections: readonly Connection[],
  peer: PeerId,
  protocol: string,
  signal?: AbortSignal,
): Promise<MeshSession> {
  signal?.throwIfAborted()
  for (const connection of connections) {
    try {
      const options = { maxOutboundStreams: SESSIONS_PER_PEER_MAX, ...(signal && { signal }) }
      return new Libp2pSession(await connection.newStream(protocol, options), peer)
    } catch (error) {
      signal?.throwIfAborted()
      const failure = OPEN_FAILURES[toError(error).name] ?? 'lost'
      if (failure === 'unknown') {
        const message = `the peer does not support ${protocol}`
        throw new MeshError({ code: 'MESH_PROTOCOL_UNKNOWN', protocol }, message, { cause: error })
      }
      if (failure === 'lost') throw sessionLost(peer, error)
      // The status can stay `open` after the muxer has died, and libp2p would keep returning the connection.
      if (failure === 'zombie') connection.abort(toError(error))
    }
  }
  throw new MeshError({ code: 'MESH_UNREACHABLE', peer }, 'there is no live connection to the peer')
}

/** What an error from opening a stream implies about the connection. Other errors affect only that stream. */
const OPEN_FAILURES: Readonly<Record<string, 'unknown' | 'zombie' | 'silent'>> = {
  UnsupportedProtocolError: 'unknown',
  ConnectionClosedError: 'zombie',
  MuxerClosedError: 'zombie',
  MuxerUnavailableError: 'zombie',
  TimeoutError: 'silent',
  AbortError: 'silent',
}

function sessionLost(peer: PeerId, cause: unknown): MeshError {
  return new MeshError({ code: 'MESH_SESSION_LOST', peer }, 'the session was lost', { cause })
}

export type SessionHandler = (session: MeshSession, connection: Connection) => Promise<void>

/** Runs a protocol's handler on an inbound stream. The session is closed afterwards, or aborted if the handler throws. */
export async function serveSession(
  log: Logger,
  { protocol, handler }: { readonly protocol: string; readonly handler: SessionHandler },
  stream: Stream,
  connection: Connection,
): Promise<void> {
  const session = new Libp2pSession(stream, peerIdOf(connection.remotePeer))
  try {
    await handler(session, connection)
    await session.close()
  } catch (error) {
    session.abort(toError(error))
    log.debug('a session failed', { protocol, peer: session.peer, why: messageOf(error) })
  }
}

/** Prefixes a frame with its length as an unsigned varint, as is usual in libp2p. */
function encodeFrame(frame: Uint8Array): Uint8ArrayList {
  return new Uint8ArrayList(varint.encode(frame.length), frame)
}

/** Splits the bytes of a stream into frames. */
class FrameBuffer {
  readonly #bytes = new Uint8ArrayList()

  get byteLength(): number {
    return this.#bytes.byteLength
  }

  append(bytes: Uint8Array | Uint8ArrayList): void {
    this.#bytes.append(bytes)
  }

  clear(): void {
    this.#bytes.consume(this.#bytes.byteLength)
  }

  /** The next frame, or undefined while it is incomplete. Throws as soon as the length prefix exceeds `maxBytes`. */
  take(maxBytes: number): Uint8Array | undefined {
    const prefix = this.#prefix()
    if (prefix === undefined) return undefined
    if (prefix.frameBytes > maxBytes) {
      throw new MeshError(
        { code: 'MESH_FRAME_TOO_LONG', maxBytes },
        `the peer sent a frame larger than ${maxBytes} bytes`,
      )
    }
    if (this.#bytes.byteLength < prefix.bytes + prefix.frameBytes) return undefined
    const frame = this.#bytes.subarray(prefix.bytes, prefix.bytes + prefix.frameBytes)
    this.#bytes.consume(prefix.bytes + prefix.frameBytes)
    return frame
  }

  #prefix(): { readonly bytes: number; readonly frameBytes: number } | undefined {
    const start = this.#bytes.subarray(0, Math.min(this.#bytes.byteLength, PREFIX_MAX_BYTES))
    const bytes = start.findIndex((byte) => byte < 0x80) + 1
    if (bytes > 0) return { bytes, frameBytes: varint.decode(start) }
    return start.length < PREFIX_MAX_BYTES ? undefined : { bytes, frameBytes: Number.POSITIVE_INFINITY }
  }
}

/** Enough for 256 MiB, far beyond any frame of ours. */
const PREFIX_MAX_BYTES = 4
