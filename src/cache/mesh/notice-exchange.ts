import { encode } from 'cborg'
import { withDeadline } from '../../base/async/deadline.ts'
import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import type { Shape } from '../../base/data/shape.ts'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'
import {
  isNoticeOffer,
  isNoticeRequest,
  isSignedNotice,
  NOTICE_FRAME_MAX_BYTES,
  NOTICES_PROTOCOL,
} from '../../protocols/notices.ts'
import type { ResultRules } from '../result-rules.ts'
import type { NoticeBoard } from './notice-board.ts'

export interface NoticeExchangeComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly mesh: Pick<Mesh, 'open' | 'handle'>
  readonly board: NoticeBoard
  readonly rules: Pick<ResultRules, 'epoch' | 'observe'>
  /** The peers with which notices are exchanged. */
  readonly peers: () => readonly PeerId[]
  /** Whether a peer is only told, and not listened to. */
  readonly ignores: (peer: PeerId) => boolean
}

/** A build that replaces results sends them in batches, at most this far apart. */
const OWN_NEWS_AFTER_MS = 250
/** The author tells every peer itself. Passing news on only reaches those that it has missed, so it can wait. */
const RELAY_AFTER_MS = 10_000
/** Enough for all notices over a slow link. */
const EXCHANGE_MAX_MS = 30_000
/** The pauses before further attempts. A peer that has just joined may not have heard this node's announcement yet. */
const RETRY_AFTER_MS = [250, 1_000, 5_000, 30_000] as const

/** Offers this node's notices and epoch to peers when they join and when there is news. Spec: docs/protocols/cache.md */
export class NoticeExchange {
  readonly #components: NoticeExchangeComponents
  /** Peers with an exchange under way, and whether another has to follow. */
  readonly #telling = new Map<PeerId, boolean>()
  /** The delays for which a round of exchanges is scheduled. */
  readonly #scheduled = new Set<number>()
  readonly #tasks = new RunningTasks()
  readonly #stopping = new AbortController()

  constructor(components: NoticeExchangeComponents) {
    this.#components = components
    components.mesh.handle(NOTICES_PROTOCOL, (session) =>
      withDeadline(components.clock, EXCHANGE_MAX_MS, this.#stopping.signal, (signal) => this.#serve(session, signal)),
    )
  }

  /** Publishes this node's drafts shortly, and tells all peers. */
  changed(): void {
    this.#tellAllAfter(OWN_NEWS_AFTER_MS)
  }

  /** Brings one peer up to date. */
  tell(peer: PeerId): void {
    if (this.#components.rules.epoch === 0 || this.#stopping.signal.aborted) return // Nothing has ever happened.
    const isUnderWay = this.#telling.has(peer)
    this.#telling.set(peer, true)
    if (!isUnderWay) this.#tasks.track(this.#tell(peer))
  }

  /** Nothing is sent after this resolves. */
  async stop(): Promise<void> {
    this.#stopping.abort(new Error('this node is stopping'))
    await this.#tasks.ended()
  }

  #tellAllAfter(delayMs: number): void {
    const { clock, board, peers } = this.#components
    if (this.#scheduled.has(delayMs)) return
    this.#scheduled.add(delayMs)
    const tellAll = async () => {
      await pause(clock, delayMs, this.#stopping.signal)
      this.#scheduled.delete(delayMs)
      await board.publish()
      for (const peer of peers()) this.tell(peer)
    }
    this.#tasks.track(tellAll())
  }

  async #tell(peer: PeerId): Promise<void> {
    const { clock, log, peers } = this.#components
    const { signal } = this.#stopping
    const retries = [...RETRY_AFTER_MS]
    while (this.#telling.get(peer) === true && !signal.aborted && peers().includes(peer)) {
      this.#telling.set(peer, false)
      try {
        await withDeadline(clock, EXCHANGE_MAX_MS, signal, (deadline) => this.#offer(peer, deadline))
      } catch (error) {
        log.debug('notices were not delivered', { peer, why: messageOf(error) })
        const retryMs = retries.shift()
        if (retryMs === undefined) break
        await pause(clock, retryMs, signal)
        this.#telling.set(peer, true)
      }
    }
    this.#telling.delete(peer)
  }

  async #offer(peer: PeerId, signal: AbortSignal): Promise<void> {
    const { mesh, board, rules } = this.#components
    const session = await mesh.open(peer, NOTICES_PROTOCOL, signal)
    try {
      const posted = board.all()
      const notices = posted.map(({ notice: { author, page, at } }) => ({ author, page, at }))
      await session.write(encode({ epoch: rules.epoch, notices }), signal)
      const { wanted } = await readAs(isNoticeRequest, session, signal)
      for (const [at, { signed }] of posted.entries()) {
        if (wanted.includes(at)) await session.write(encode(signed), signal)
      }
      await session.close()
      await session.read(0, signal) // The peer closes its side when it has them all.
    } catch (error) {
      session.abort(new Error('the exchange of notices failed'))
      throw error
    }
  }

  async #serve(session: MeshSession, signal: AbortSignal): Promise<void> {
    const { board, rules, peers, ignores } = this.#components
    if (!peers().includes(session.peer)) throw new Error('the peer is not a member')
    const { epoch, notices } = await readAs(isNoticeOffer, session, signal)
    const listens = !ignores(session.peer)
    if (listens) rules.observe(epoch)
    const wanted = notices.flatMap((version, at) => (listens && board.wants(version) ? [at] : []))
    await session.write(encode({ wanted }), signal)
    for (const _ of wanted) {
      if (await board.receive(await readAs(isSignedNotice, session, signal))) this.#tellAllAfter(RELAY_AFTER_MS)
    }
    await session.close()
  }
}

async function readAs<T>(shape: Shape<T>, session: MeshSession, signal: AbortSignal): Promise<T> {
  const message = decodeAs(shape, await session.read(NOTICE_FRAME_MAX_BYTES, signal))
  if (message === undefined) throw new Error('the peer sent no valid message')
  return message
}
