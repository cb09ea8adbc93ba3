import type { Slots } from '../../src/base/async/slots.ts'
import type { Clock } from '../../src/base/clock.ts'
import { QUEUED_MAX } from '../../src/base/limits/limits.ts'
import type { Mesh, MeshSession, PeerId } from '../../src/protocols/mesh.ts'
import type { RecentClients } from '../../src/scheduler/peers/recent-clients.ts'
import { refusal } from '../unit/agent/agent-rig.ts'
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

interface Machine {
  readonly clock: Clock
  readonly slots: Slots
  readonly compilers: Compilers
}

/** Runs a job here. The caller holds a slot. */
export async function runCompiler({ clock, compilers }: Machine, job: FakeJob, signal: AbortSignal): Promise<string> {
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
    if (reply === undefined) throw refusal('busy')
    return decode(reply) as { object: string; queuedMs: number }
  } finally {
    session.abort(new Error('the job is over'))
  }
}

/** The worker's half. */
export function fakeCompileHandler(machine: Machine, clients: RecentClients): (session: MeshSession) => Promise<void> {
  const { clock, slots, compilers } = machine
  return async (session) => {
    const request = await session.read(FRAME_MAX_BYTES)
    if (request === undefined || slots.waiting >= QUEUED_MAX) return session.close()
    clients.began(session.peer)
    try {
      const job = decode(request) as FakeJob
      const arrivedAt = clock.now()
      const slot = await slots.acquire(session.closed)
      const object = await runCompiler(machine, job, session.closed).finally(() => slot.release())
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
