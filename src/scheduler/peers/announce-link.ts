import { withDeadline } from '../../base/async/deadline.ts'
import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf, toError } from '../../base/errors.ts'
import { ANNOUNCE_INTERVAL_MS, ANNOUNCE_OPEN_MS, ANNOUNCE_WRITE_MS } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import { ANNOUNCE_PROTOCOL, type Announcement } from '../../protocols/announcement.ts'
import { encodeAnnouncement } from '../../protocols/announcement-codec.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'

export interface AnnounceLinkComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly mesh: Pick<Mesh, 'open'>
}

/** The abort reason of a link that was stopped. */
const STOPPED = new Error('the link was stopped')
const STUCK = new Error(`the peer took no frame for ${ANNOUNCE_WRITE_MS} ms`)

/**
 * Sends one peer the latest announcement over a long-lived session, reopened on failure. A slow peer delays no other.
 */
export class AnnounceLink {
  readonly #components: AnnounceLinkComponents
  readonly #peer: PeerId
  readonly #stopping = new AbortController()
  /** Resolves when the peer has read that this node is leaving, or the link is stopped. */
  readonly ended: Promise<void>
  /** The unsent announcement. A newer one replaces it, so a slow peer skips some instead of queueing them. */
  #pending: Announcement | undefined
  #wake: (() => void) | undefined
  /** A frame that the peer has not taken yet, and since when. */
  #writing: { readonly session: MeshSession; readonly since: number } | undefined

  constructor(components: AnnounceLinkComponents, { peer }: { readonly peer: PeerId }) {
    this.#components = components
    this.#peer = peer
    this.ended = this.#run(this.#stopping.signal)
  }

  /**
   * Queues an announcement in place of any unsent one. A peer that reads nothing for ANNOUNCE_WRITE_MS gets a new
   * session.
   */
  offer(announcement: Announcement): void {
    this.#pending = announcement
    this.#wake?.()
    const { session, since = Number.POSITIVE_INFINITY } = this.#writing ?? {}
    // Checked here, because a timer for each frame would cost more than the frame.
    if (this.#components.clock.now() - since >= ANNOUNCE_WRITE_MS) session?.abort(STUCK)
  }

  async stop(): Promise<void> {
    this.#stopping.abort(STOPPED)
    this.#wake?.()
    await this.ended
  }

  async #run(stopping: AbortSignal): Promise<void> {
    const { clock, log } = this.#components
    while (!stopping.aborted) {
      try {
        return await this.#announce(stopping)
      } catch (error) {
        if (stopping.aborted) return
        log.debug('could not announce to a peer', { peer: this.#peer, why: messageOf(error) })
        await pause(clock, ANNOUNCE_INTERVAL_MS, stopping)
      }
    }
  }

  /** Sends announcements over one session until that fails, or this node leaves. */
  async #announce(stopping: AbortSignal): Promise<void> {
    const { clock, mesh } = this.#components
    const session = await withDeadline(clock, ANNOUNCE_OPEN_MS, stopping, async (signal) => {
      const opened = await mesh.open(this.#peer, ANNOUNCE_PROTOCOL, signal)
      if (signal.aborted) opened.abort(STOPPED) // It opened after the deadline.
      return opened
    })
    let before: Announcement | undefined
    try {
      while (before?.unavailable !== 'leaving') {
        const announcement = await this.#takePending(stopping)
        const frame = encodeAnnouncement(announcement, before)
        before = announcement
        this.#writing = { session, since: clock.now() }
        await session.write(frame, stopping)
        this.#writing = undefined
      }
      await session.close()
      await session.read(0, stopping) // The peer closes its side once it has read everything.
    } catch (error) {
      this.#writing = undefined
      session.abort(toError(error))
      throw error
    }
  }

  async #takePending(stopping: AbortSignal): Promise<Announcement> {
    while (this.#pending === undefined) {
      stopping.throwIfAborted()
      await new Promise<void>((resolve) => (this.#wake = resolve))
    }
    const announcement = this.#pending
    this.#pending = undefined
    return announcement
  }
}
