import type { Resources } from '../action/resources.ts'
import type { RunResult } from '../action/runner.ts'
import { HybridgridError } from '../base/errors.ts'
import type { WorkerRefusal } from '../protocols/compile.ts'
import type { MeshSession } from '../protocols/mesh.ts'
import type { WorkerCacheJob } from './worker-cache.ts'

/** Reads the requests of one protocol, and validates their actions without trusting the client. */
export interface RequestHandler {
  readonly protocol: string
  /** Begins a session. `read` gets the first frame of each request, and throws if that is no request. */
  open(session: MeshSession): { read(frame: Uint8Array): WorkRequest; close?(): void }
}

export interface WorkRequest {
  /** Bytes that the client sends after the first frame, whatever the worker answers. */
  readonly unaskedBytes: number
  /** Whether nobody waits for it, so that it gives its slot up to any other request. */
  readonly preemptible?: boolean | undefined
  /** Whether a preemptible request may wait a moment for an idle slot. */
  readonly queues?: boolean | undefined
  /** Set if this node is a replica of the action's key. */
  readonly cache?: WorkerCacheJob | undefined
  /** Resolves to a refusal, or to the function that receives the inputs. */
  validate(): Promise<WorkerRefusal | ((signal: AbortSignal) => Promise<ReadyAction>)>
}

/** An action whose inputs have all arrived. */
export interface ReadyAction {
  readonly run: (signal: AbortSignal) => Promise<RunResult>
  readonly release?: () => void
  readonly resources?: Resources | undefined
}

/** An error that the worker answers with this refusal. */
export function refused(refusal: WorkerRefusal): RefusedError {
  return new RefusedError({ code: 'WORKER_REFUSED', refusal }, `refused: ${refusal}`)
}

class RefusedError extends HybridgridError<{ readonly code: 'WORKER_REFUSED'; readonly refusal: WorkerRefusal }> {}

/** What a client is told of an error: a code, never our text. Undefined when the session cannot go on. */
export function refusalFor(error: unknown): WorkerRefusal | undefined {
  if (error instanceof RefusedError) return error.reason.refusal
  return error instanceof HybridgridError ? REFUSALS.get(error.reason.code) : undefined
}

const REFUSALS: ReadonlyMap<string, WorkerRefusal> = new Map([
  ['COMPRESSION_TOO_LARGE', 'malformed'],
  ['COMPRESSION_MALFORMED', 'malformed'],
  ['COMPILE_HEADER_TOO_LONG', 'too-large'],
  ['RUNNER_STOPPED', 'stopping'],
  ['RUNNER_LOST', 'sandbox-failed'],
  ['RUNNER_VIEW_CHANGED', 'busy'],
  ['RUNNER_OUTDATED', 'busy'],
  ['RUNNER_PATH_REFUSED', 'arguments-refused'],
  ['RUNNER_COMPILER_REFUSED', 'sandbox-failed'],
  ['RUNNER_NOT_STARTED', 'sandbox-failed'],
  ['RUNNER_TIME_LIMIT', 'time-limit'],
  ['RUNNER_TOO_LARGE', 'too-large'],
])
