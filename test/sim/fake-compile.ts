import type { Slots } from '../../src/base/async/slots.ts'
import type { Clock } from '../../src/base/clock.ts'
import { QUEUED_MAX } from '../../src/base/limits/limits.ts'
import type { Mesh, MeshSession, PeerId } from '../../src/protocols/mesh.ts'
import type { RecentClients } from '../../src/scheduler/peers/recent-clients.ts'
import type { SimRandom } from './random.ts'

/** A compile that only takes time. */
export interface FakeJob {
  readonly name: string
  /** On a core of speed 1. */
  readonly durationMs: number
  /** Taken bit by bit until it ends. */
  readonly memoryBytes?: number
}

export const FAKE_COMPILE_PROTOCOL = '/sim/compile/1.0.0'
const FRAME_MAX_BYTES = 1024

/** Jobs of different lengths, as a build has them. */
export function jobs(count: number, random: SimRandom): readonly FakeJob[] {
  return Array.from({ length: count }, (_, index) => ({ name: `job${index}`, durationMs: random.integer(50, 3_000) }))
}

/** What compiling `job` gives, wherever it runs. */
export function objectOf({ name }: FakeJob): string {
  return `object of ${name}`
}

/** The compilers of a machine. */
export interface Compilers {
  /** Then none ends, but for being killed. */
  stopped: boolean
  /** How many have begun so far. */
  begun: number
  /** How much of a core of speed 1 each of the machine's is. */
  readonly speed: number
  /** What those that run will have taken in the end, and the most that it ever was. */
  memoryBytes: number
  memoryMostBytes: number
}
/** A stopped one that is let go on is done so soon. */
const WAKE_MS = 100

/** Runs a job here, in one of `slots`. */
export async function compileHere(
  { clock, slots, compilers }: { readonly clock: Clock; readonly slots: Slots; readonly compilers: Compilers },
  job: FakeJob,
  signal: AbortSignal,
): Promise<string> {
  const slot = await slots.acquire(signal)
  const { memoryBytes = 0 } = job
  compilers.begun += 1
  compilers.memoryBytes += memoryBytes
  compilers.memoryMostBytes = Math.max(compilers.memoryMostBytes, compilers.memoryBytes)
  try {
    await clock.sleep(job.durationMs / compilers.speed, signal)
    while (compilers.stopped) await clock.sleep(WAKE_MS, signal)
    return objectOf(job)
  } finally {
    compilers.memoryBytes -= memoryBytes
    slot.release()
  }
}

/** Has a peer run a job. Rejects when it is busy or lost. */
export async function compileOn(
  mesh: Mesh,
  peer: PeerId,
  job: FakeJob,
  signal: AbortSignal,
): Promise<{ readonly object: string; readonly queuedMs: number }> {
  const session = await mesh.open(peer, FAKE_COMPILE_PROTOCOL, signal)
  try {
    await session.write(encode(job), signal)
    const reply = await session.read(FRAME_MAX_BYTES, signal)
    if (reply === undefined) throw new BusyError('the worker is busy')
    return decode(reply) as { object: string; queuedMs: number }
  } finally {
    session.abort(new Error('the job is over'))
  }
}

/** A worker refused. */
export class BusyError extends Error {}

/** The worker's half. */
export function fakeCompileHandler(
  machine: Parameters<typeof compileHere>[0],
  clients: RecentClients,
): (session: MeshSession) => Promise<void> {
  const { clock, slots, compilers } = machine
  return async (session) => {
    const request = await session.read(FRAME_MAX_BYTES)
    if (request === undefined || slots.waiting >= QUEUED_MAX) return session.close()
    clients.began(session.peer)
    try {
      const job = decode(request) as FakeJob
      const arrivedAt = clock.now()
      const object = await compileHere(machine, job, session.closed)
      const queuedMs = Math.max(0, clock.now() - arrivedAt - job.durationMs / compilers.speed)
      await session.write(encode({ object, queuedMs }))
    } finally {
      clients.ended(session.peer)
    }
    await session.close()
  }
}

function encode(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value))
}

function decode(frame: Uint8Array): unknown {
  return JSON.parse(new TextDecoder().decode(frame))
}
