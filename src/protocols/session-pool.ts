import { DeadlineError, withDeadline } from '../base/async/deadline.ts'
import type { Clock } from '../base/clock.ts'
import { toError } from '../base/errors.ts'
import { SESSION_OPEN_MS, SESSIONS_IDLE_MAX } from '../base/limits/limits.ts'
import { type Mesh, MeshError, type MeshSession, type PeerId } from './mesh.ts'

export interface SessionPoolComponents {
  readonly clock: Clock
  readonly mesh: Pick<Mesh, 'open' | 'subscribe'>
}

/**
 * Performs one request on a session. `identity` is the same object every time the session is reused, so it can key
 * per-session state.
 */
export type SessionWork<T> = (session: MeshSession, identity: WeakKey) => Promise<T>

/** Reuses sessions, one request at a time, because opening one costs as much CPU as transferring 250 KB. */
export class SessionPool {
  readonly #components: SessionPoolComponents
  /** At most SESSIONS_IDLE_MAX per connected peer. */
  readonly #idle = new Map<PeerId, { readonly protocol: string; readonly session: MeshSession }[]>()
  /** Requests in flight. Callers limit their number. */
  readonly #running = new Map<Cancellation, Promise<unknown>>()
  readonly #unsubscribe: () => void
  #stopped = false

  constructor(components: SessionPoolComponents) {
    this.#components = components
    this.#unsubscribe = components.mesh.subscribe({ disconnected: (peer) => this.#drop(peer, 'the peer is gone') })
  }

  /**
   * Runs `work` with exclusive use of a session to `peer`. On success `work` must have read its whole reply, and the
   * session is reused; on failure or abort the session is aborted. If a reused session turns out to be dead before any
   * reply, `work` runs again on a new one.
   */
  async use<T>(peer: PeerId, protocol: string, work: SessionWork<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted()
    if (this.#stopped) throw stopped()
    const cancelling = new Cancellation()
    const onAbort = () => cancelling.abort(signal?.reason)
    signal?.addEventListener('abort', onAbort, { once: true })
    const request = this.#use(peer, protocol, work, cancelling)
    this.#running.set(cancelling, request)
    try {
      return await request
    } finally {
      this.#running.delete(cancelling)
      signal?.removeEventListener('abort', onAbort)
    }
  }

  /** Aborts all requests, waits for them and ends all sessions. Idempotent. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#unsubscribe()
    for (const peer of [...this.#idle.keys()]) this.#drop(peer, 'this node is stopping')
    for (const cancelling of this.#running.keys()) cancelling.abort(stopped())
    await Promise.allSettled([...this.#running.values()])
  }

  async #use<T>(peer: PeerId, protocol: string, work: SessionWork<T>, cancelling: Cancellation): Promise<T> {
    const idle = this.#take(peer, protocol)
    if (idle !== undefined) {
      const attempt = new Attempt(idle)
      try {
        return await this.#run(protocol, attempt, work, cancelling)
      } catch (error) {
        if (!attempt.stale || cancelling.isAborted) throw error
      }
    }
    const opening = new AbortController()
    cancelling.onAbort = (reason) => opening.abort(reason)
    return this.#run(protocol, new Attempt(await this.#open(peer, protocol, opening.signal)), work, cancelling)
  }

  async #run<T>(protocol: string, attempt: Attempt, work: SessionWork<T>, cancelling: Cancellation): Promise<T> {
    cancelling.onAbort = (reason) => attempt.abort(toError(reason))
    try {
      const result = await work(attempt, attempt.session)
      this.#giveBack(protocol, attempt.session)
      return result
    } catch (error) {
      attempt.abort(toError(error))
      // Report the reason for the abort, rather than the error that it caused in `work`.
      throw cancelling.isAborted ? cancelling.reason : error
    } finally {
      cancelling.onAbort = undefined
    }
  }

  async #open(peer: PeerId, protocol: string, signal: AbortSignal): Promise<MeshSession> {
    const { clock, mesh } = this.#components
    try {
      return await withDeadline(clock, SESSION_OPEN_MS, signal, async (deadline) => {
        const session = await mesh.open(peer, protocol, deadline)
        if (deadline.aborted) session.abort(toError(deadline.reason)) // The caller has given up.
        return session
      })
    } catch (error) {
      if (signal.aborted || !(error instanceof DeadlineError)) throw error
      const message = 'the peer did not open a session in time'
      throw new MeshError({ code: 'MESH_UNREACHABLE', peer }, message, { cause: error })
    }
  }

  /** Takes the most recently used session, which is the most likely to be alive. */
  #take(peer: PeerId, protocol: string): MeshSession | undefined {
    const idle = this.#idle.get(peer) ?? []
    for (;;) {
      const index = idle.findLastIndex((entry) => entry.protocol === protocol)
      const [entry] = index < 0 ? [] : idle.splice(index, 1)
      if (entry === undefined || !entry.session.closed.aborted) return entry?.session
    }
  }

  #giveBack(protocol: string, session: MeshSession): void {
    if (this.#stopped) session.abort(stopped())
    if (session.closed.aborted) return
    const idle = this.#idle.getOrInsertComputed(session.peer, () => [])
    idle.push({ protocol, session })
    // Evict the session that has been idle longest.
    if (idle.length > SESSIONS_IDLE_MAX) idle.shift()?.session.abort(new Error('too many idle sessions'))
  }

  #drop(peer: PeerId, why: string): void {
    const idle = this.#idle.get(peer) ?? []
    this.#idle.delete(peer)
    for (const { session } of idle) session.abort(new Error(why))
  }
}

/** Cancels the current step of a request. An `AbortController` for each request would cost much more. */
class Cancellation {
  isAborted = false
  reason: unknown
  onAbort: ((reason: unknown) => void) | undefined

  abort(reason: unknown): void {
    if (this.isAborted) return
    this.isAborted = true
    this.reason = reason
    this.onAbort?.(reason)
  }
}

/** Wraps a session for one request, to detect that the peer had already closed it. */
class Attempt implements MeshSession {
  readonly session: MeshSession
  readonly peer: PeerId
  readonly closed: AbortSignal
  #answered = false
  #ended = false
  #aborted = false

  constructor(session: MeshSession) {
    this.session = session
    this.peer = session.peer
    this.closed = session.closed
  }

  /** The peer ended the session before anything was read from it. */
  get stale(): boolean {
    return this.#ended && !this.#answered
  }

  async read(maxBytes: number, signal?: AbortSignal): Promise<Uint8Array | undefined> {
    const frame = await this.session.read(maxBytes, signal)
    if (frame === undefined) this.#ended = true
    else this.#answered = true
    return frame
  }

  write(frame: Uint8Array, signal?: AbortSignal): Promise<void> {
    return this.session.write(frame, signal)
  }

  close(): Promise<void> {
    return this.session.close()
  }

  abort(reason: Error): void {
    if (!this.#aborted && this.session.closed.aborted) this.#ended = true // The peer ended it first.
    this.#aborted = true
    this.session.abort(reason)
  }
}

function stopped(): MeshError {
  return new MeshError({ code: 'MESH_STOPPED' }, 'this node is stopping')
}
