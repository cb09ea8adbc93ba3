import type { Socket } from 'node:net'

/** Returns a function to call before each write, so that all writes in one event loop turn share a system call. */
export function coalesceWrites(socket: Pick<Socket, 'cork' | 'uncork'>): () => void {
  let corked = false
  const release = () => {
    corked = false
    socket.uncork()
  }
  return () => {
    if (corked) return
    corked = true
    socket.cork()
    process.nextTick(release) // Runs after the pending promise callbacks.
  }
}
