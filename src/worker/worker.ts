import type { RunResult } from '../action/runner.ts'
import type { ByteBudget } from '../base/async/byte-budget.ts'
import { withDeadline } from '../base/async/deadline.ts'
import { RunningTasks } from '../base/async/running-tasks.ts'
import type { Slot } from '../base/async/slots.ts'
import type { Clock } from '../base/clock.ts'
import { messageOf } from '../base/errors.ts'
import {
  COMPILE_GRACE_MS,
  COMPILE_HEADER_MAX_BYTES,
  COMPILE_QUEUE_MAX_MS,
  COMPILE_TRANSFER_MAX_MS,
  COMPILE_WALL_MAX_MS,
  OUTPUTS_IN_HEADER_MAX_BYTES,
  TRANSFER_CHUNK_BYTES,
} from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import type { SentOutputs } from '../cache/mesh/sent-outputs.ts'
import { encodeCompileReply, type WorkerRefusal } from '../protocols/compile.ts'
import { compress } from '../protocols/compression.ts'
import type { Mesh, MeshSession, PeerId } from '../protocols/mesh.ts'
import { sendBytes } from '../protocols/transfer.ts'
import type { RecentClients } from '../scheduler/peers/recent-clients.ts'
import type { LentSlot, LentSlots } from './lent-slots.ts'
import { type Admission, WorkerQueue } from './worker-queue.ts'
import { type RequestHandler, refusalFor, refused, type WorkRequest } from './worker-tool.ts'

export interface WorkerComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly mesh: Pick<Mesh, 'handle'>
  readonly slots: Pick<LentSlots, 'acquire' | 'free' | 'idle' | 'lend' | 'queue' | 'makeRoom'>
  readonly clients: Pick<RecentClients, 'began' | 'ended'>
  /** Memory for the inputs of jobs that wait or run. */
  readonly inputs: ByteBudget
  readonly sent?: Pick<SentOutputs, 'add'>
  /** Whether the user has blocked a client. */
  readonly isBlocked?: (peer: PeerId) => boolean
  /** Whether the machine takes work from others at present. By default it does. */
  readonly isAvailable?: () => boolean
  /** Receives the CPU time of each action that ran to its end. */
  readonly onServed?: (client: PeerId, cpuMs: number) => void
  /** Receives the peak memory of each action, before its slot goes to the next one. */
  readonly onPeakMemory?: (bytes: number) => void
}

/** Runs the actions of peers. Every tool's requests take the same steps: validate, admit, receive the inputs, queue, run, reply. */
export class Worker {
  readonly #components: WorkerComponents
  readonly #tools: readonly RequestHandler[]
  readonly #queue: WorkerQueue
  readonly #stopping = new AbortController()
  readonly #serving = new RunningTasks()
  /** One for each admitted action. */
  readonly #evictions = new Set<AbortController>()
  /** Those of the heavy actions that run, in the order in which they started. */
  readonly #heavy = new Set<AbortController>()
  #running = 0

  /** Serves the protocols of `tools` from now on. */
  constructor(components: WorkerComponents, tools: readonly RequestHandler[]) {
    this.#components = components
    this.#tools = tools
    this.#queue = new WorkerQueue(components)
    for (const { protocol } of tools) components.mesh.handle(protocol, (session) => this.serve(protocol, session))
  }

  /** Actions that run for peers, without those that nobody waits for. */
  get running(): number {
    return this.#running
  }

  /** Actions that wait for a slot. */
  get queued(): number {
    return this.#queue.length
  }

  /** Answers the requests of one session, one after the other, until the peer closes it. */
  async serve(protocol: string, session: MeshSession): Promise<void> {
    const tool = this.#tools.find((each) => each.protocol === protocol)
    if (tool !== undefined) await this.#serving.track(this.#serve(tool, session))
  }

  /** Refuses the actions that run or wait as busy, so that their clients take them elsewhere. */
  evictAll(): void {
    for (const eviction of this.#evictions) eviction.abort(refused('busy'))
  }

  /** Refuses the heavy action that started last, and so has done the least. Call this when memory runs out. */
  evictHeavy(): void {
    const last = [...this.#heavy].at(-1)
    last?.abort(refused('busy'))
  }

  /** Ends all that runs and waits, and serves nothing more. Safe to repeat. */
  async stop(): Promise<void> {
    const reason = refused('stopping')
    this.#stopping.abort(reason)
    await this.#queue.stop(reason)
    await this.#serving.ended()
  }

  async #serve(tool: RequestHandler, session: MeshSession): Promise<void> {
    // Nothing runs for a client that is gone, or after this node has stopped.
    const over = AbortSignal.any([session.closed, this.#stopping.signal])
    const reader = tool.open(session)
    try {
      while (!over.aborted) {
        const frame = await session.read(COMPILE_HEADER_MAX_BYTES, over).catch((error: unknown) => {
          if (!over.aborted) throw error
        })
        if (frame === undefined) break
        await this.#answer(session, reader.read(frame), over)
      }
    } finally {
      reader.close?.()
    }
    if (!session.closed.aborted) await session.close()
  }

  async #answer(session: MeshSession, request: WorkRequest, over: AbortSignal): Promise<void> {
    const { clock, log, clients, sent } = this.#components
    const { cache } = request
    clients.began(session.peer)
    try {
      const done = await this.#run(session, request, over)
      const kept = done.cached || cache?.mayStore(done.result) === true
      const contents = done.result.outputs.map(({ bytes }) => bytes)
      sent?.add(session.peer, contents)
      await withDeadline(clock, COMPILE_TRANSFER_MAX_MS, over, (signal) => sendResult(session, done, kept, signal))
      if (kept && !done.cached) cache?.store(done.result)
    } catch (error) {
      const code = refusalFor(error)
      // After any other error, the two sides no longer agree on where the next request begins.
      if (code === undefined || session.closed.aborted) throw error
      log.debug('a request was refused', { peer: session.peer, refusal: code, why: messageOf(error) })
      const reply = encodeCompileReply({ status: 'refused', code })
      await withDeadline(clock, COMPILE_TRANSFER_MAX_MS, session.closed, (signal) => session.write(reply, signal))
    } finally {
      clients.ended(session.peer)
      cache?.end()
    }
  }

  async #run(session: MeshSession, request: WorkRequest, over: AbortSignal): Promise<WorkerDone> {
    const { clock } = this.#components
    const within = <T>(ms: number, work: (signal: AbortSignal) => Promise<T>) => withDeadline(clock, ms, over, work)
    const decline = async (refusal: WorkerRefusal): Promise<never> => {
      await within(COMPILE_TRANSFER_MAX_MS, (signal) => skipBytes(session, request.unaskedBytes, signal))
      throw refused(refusal)
    }

    // After this code, the client goes elsewhere and tries less and less often.
    if (this.#components.isBlocked?.(session.peer)) return decline('stopping')
    if (this.#components.isAvailable?.() === false) return decline('busy') // Validating may run a compiler.
    const receive = await request.validate()
    if (typeof receive === 'string') return decline(receive)
    const admission = this.#admit(session.peer, request)
    if (typeof admission === 'string') return decline(admission)
    const eviction = new AbortController()
    this.#evictions.add(eviction)
    using cleanup = new DisposableStack()
    cleanup.defer(() => {
      this.#evictions.delete(eviction)
      admission.leave()
      admission.giveBack()
    })
    const known = await request.cache?.find(over)
    if (known !== undefined) return { result: known, queuedMs: 0, sandboxMs: 0, cached: true }
    const action = cleanup.adopt(await within(COMPILE_TRANSFER_MAX_MS, receive), ({ release }) => release?.())
    const arrivedAt = clock.now()
    // Not before the inputs have arrived: the session must stay usable for the refusal.
    const wanted = AbortSignal.any([over, eviction.signal])
    const slot = await withDeadline(clock, COMPILE_QUEUE_MAX_MS, wanted, (signal) => admission.acquire(signal))
    const begun = clock.now()
    const counted = slot.recalled === undefined ? 1 : 0
    this.#running += counted
    if (action.resources) this.#heavy.add(eviction)
    cleanup.defer(() => {
      this.#running -= counted
      this.#heavy.delete(eviction)
      slot.release()
    })
    const until = slot.recalled === undefined ? wanted : AbortSignal.any([wanted, slot.recalled])
    const wallMs = action.resources?.limits.wallMs ?? COMPILE_WALL_MAX_MS
    const result = await withDeadline(clock, wallMs + COMPILE_GRACE_MS, until, action.run)
    this.#components.onPeakMemory?.(result.usage.maxRssBytes)
    this.#components.onServed?.(session.peer, result.usage.userMs + result.usage.systemMs)
    const sandboxMs = Math.max(0, clock.now() - begun - result.usage.wallMs)
    return { result, queuedMs: begun - arrivedAt, sandboxMs, cached: false }
  }

  #admit(peer: PeerId, { unaskedBytes, preemptible, queues }: WorkRequest): Admitted | WorkerRefusal {
    const { clock, inputs, slots } = this.#components
    if (this.#stopping.signal.aborted) return 'stopping'
    if (this.#components.isAvailable?.() === false) return 'busy'
    const giveBack = inputs.take(unaskedBytes)
    if (giveBack === undefined) return 'busy'
    // What nobody waits for gets an idle slot or none.
    const lent = { acquire: (signal: AbortSignal) => slots.lend(peer, signal), leave: () => undefined }
    const idleSlot = () => (queues ? slots.queue(clock, peer) : slots.idle > 0 ? lent : undefined)
    const admission = preemptible ? idleSlot() : this.#queue.admit(peer)
    if (admission !== undefined) return { ...admission, giveBack }
    giveBack()
    return 'busy'
  }
}

interface Admitted extends Omit<Admission, 'acquire'> {
  acquire(signal: AbortSignal): Promise<Slot & Partial<LentSlot>>
  giveBack(): void
}

/** Reads what a refused client sends anyway, to reach its next request. */
async function skipBytes(session: MeshSession, bytes: number, signal: AbortSignal): Promise<void> {
  for (let left = bytes; left > 0;) {
    const frame = await session.read(Math.min(left, TRANSFER_CHUNK_BYTES), signal)
    if (frame === undefined || frame.length === 0) throw refused('malformed')
    left -= frame.length
  }
}

interface WorkerDone {
  readonly result: RunResult
  readonly queuedMs: number
  readonly sandboxMs: number
  /** Whether it came from this node's cache. */
  readonly cached: boolean
}

/** Sends a client the exit status, diagnostics and outputs of its command. */
async function sendResult(
  session: MeshSession,
  { result, cached, ...times }: WorkerDone,
  kept: boolean,
  signal: AbortSignal,
): Promise<void> {
  const reply = { ...result, ...times, status: 'done', cached, kept } as const
  const total = result.outputs.reduce((sum, { bytes }) => sum + bytes.length, 0)
  const isInline = total <= OUTPUTS_IN_HEADER_MAX_BYTES
  const packed = isInline ? [] : await Promise.all(result.outputs.map(({ bytes }) => compress(bytes)))
  const outputs = result.outputs.map(({ path, bytes }, index) => ({
    path,
    bytes: bytes.length,
    sentBytes: packed[index]?.length ?? 0,
    ...(isInline && { content: bytes }),
  }))
  await session.write(encodeCompileReply({ ...reply, outputs }), signal)
  for (const bytes of packed) await sendBytes(session, bytes, signal)
}
