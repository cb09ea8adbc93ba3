import { lazy } from '../../base/collections/memoize.ts'
import { type Content, loaded } from '../../base/data/content.ts'
import { HybridgridError } from '../../base/errors.ts'
import { COMPILE_HEADER_MAX_BYTES, OUTPUT_MAX_BYTES } from '../../base/limits/limits.ts'
import { type CompileEnd, type CompileReply, decodeCompileReply, type WorkerRefusal } from '../../protocols/compile.ts'
import type { MeshSession } from '../../protocols/mesh.ts'
import { receiveCompressed } from '../../protocols/transfer.ts'
import { defectiveOutput, type ExpectedOutput } from '../../toolchain/formats/outputs.ts'

export type RemoteFailure =
  | { readonly code: 'REMOTE_REFUSED'; readonly refusal: WorkerRefusal }
  | { readonly code: 'REMOTE_MALFORMED' }
  /** A file has changed since the input tree was built. */
  | { readonly code: 'REMOTE_INPUT_CHANGED'; readonly path: string }

/** A peer did not run a command. Another peer may, unless an input has changed. */
export class RemoteError extends HybridgridError<RemoteFailure> {}

export interface RemoteResult extends Omit<Extract<CompileEnd, { status: 'done' }>, 'status' | 'outputs'> {
  /** By the names in the request; those that the compiler did not write are absent. */
  readonly outputs: ReadonlyMap<string, Content>
}

/** Waits until a result of this size may be read into memory. */
export type ReserveMemory = (bytes: number, signal: AbortSignal) => Promise<void>

/** Reads the worker's next reply. */
export async function nextReply(session: MeshSession, signal: AbortSignal): Promise<CompileReply> {
  const frame = await session.read(COMPILE_HEADER_MAX_BYTES, signal)
  if (frame === undefined) throw malformed('the peer ended the session without a reply')
  return decodeCompileReply(frame)
}

/** Receives the outputs that a reply announces. Rejects with `RemoteError` if they are not the requested ones. */
export async function receiveResult(
  session: MeshSession,
  wanted: readonly string[],
  reply: Extract<CompileEnd, { status: 'done' }>,
  signal: AbortSignal,
  reserve?: ReserveMemory,
): Promise<RemoteResult> {
  const outputs = new Map<string, Uint8Array>()
  const total = reply.outputs.reduce((sum, { bytes }) => sum + bytes, 0)
  if (total > OUTPUT_MAX_BYTES) throw malformed('the peer sent more than the bound')
  const reserveOnce = lazy(() => reserve?.(total, signal))
  for (const { path, bytes, sentBytes, content } of reply.outputs) {
    if (!wanted.includes(path) || outputs.has(path)) throw malformed('the peer sent a file that nobody asked for')
    outputs.set(path, content ?? (await receiveCompressed(session, { sentBytes, bytes }, reserveOnce, signal)))
  }
  const { status: _, producer, ...ended } = reply
  return { ...ended, outputs, ...(producer && { producer }) }
}

/** Throws `RemoteError` if a peer reports success, but an output is missing or incomplete. */
export function checked(result: RemoteResult, expected: readonly ExpectedOutput[]): RemoteResult {
  // A driver that does not recognize its input warns, writes nothing and succeeds.
  const ignoredInput = result.outputs.size === 0 && result.stderr.length > 0
  const defective =
    result.exitCode === 0 && !ignoredInput ? defectiveOutput(expected, loaded(result.outputs)) : undefined
  if (defective !== undefined)
    throw malformed(`the peer reported success, but ${defective.path} is missing or incomplete`)
  return result
}

export function malformed(message: string): RemoteError {
  return new RemoteError({ code: 'REMOTE_MALFORMED' }, message)
}

/** Whether a command printed anything. */
export function printed({ stdout, stderr }: Pick<RemoteResult, 'stdout' | 'stderr'>): boolean {
  return stdout.length > 0 || stderr.length > 0
}
