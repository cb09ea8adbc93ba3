import { MeshError, type MeshSession, type PeerId } from './mesh.ts'

/** One direction of a session. */
class Channel {
  /** Unread frames, bounded by what one request may send. */
  readonly frames: Uint8Array[] = []
  hasEnded = false
  wakeUp = Promise.withResolvers<void>()
}

/** Both ends of an in-process session, for a node that sends requests to itself. */
export function inProcessSessions(self: PeerId): readonly [MeshSession, MeshSession] {
  const closing = new AbortController()
  const closed = closing.signal
  const end = (incoming: Channel, outgoing: Channel): MeshSession => ({
    peer: self,
    closed,
    read: (maxBytes, signal) => nextFrame(incoming, maxBytes, closed, signal),
    async write(frame, signal) {
      signal?.throwIfAborted()
      closed.throwIfAborted()
      outgoing.frames.push(frame)
      outgoing.wakeUp.resolve()
    },
    async close() {
      outgoing.hasEnded = true
      outgoing.wakeUp.resolve()
    },
    abort(reason) {
      closing.abort(reason)
      for (const { wakeUp } of [incoming, outgoing]) wakeUp.resolve()
    },
  })
  const [there, back] = [new Channel(), new Channel()]
  return [end(back, there), end(there, back)]
}

async function nextFrame(channel: Channel, maxBytes: number, closed: AbortSignal, signal: AbortSignal | undefined) {
  const stop = () => channel.wakeUp.resolve()
  signal?.addEventListener('abort', stop, { once: true })
  try {
    for (;;) {
      signal?.throwIfAborted()
      const frame = channel.frames.shift()
      if (frame !== undefined && frame.length > maxBytes)
        throw new MeshError({ code: 'MESH_FRAME_TOO_LONG', maxBytes }, `a frame of ${frame.length} bytes`)
      if (frame !== undefined || channel.hasEnded) return frame
      closed.throwIfAborted()
      await channel.wakeUp.promise
      channel.wakeUp = Promise.withResolvers()
    }
  } finally {
    signal?.removeEventListener('abort', stop)
  }
}
