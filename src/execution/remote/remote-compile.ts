import type { OnEarlyOutput } from '../../action/runner.ts'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { oncePerObject } from '../../base/collections/memoize.ts'
import { COMPILE_QUEUE_MAX_MS, COMPILE_WALL_MAX_MS } from '../../base/limits/limits.ts'
import { COMPILE_PROTOCOL } from '../../protocols/compile.ts'
import type { MeshSession, PeerId } from '../../protocols/mesh.ts'
import { PROGRAM_PROTOCOL } from '../../protocols/program.ts'
import type { SessionPool } from '../../protocols/session-pool.ts'
import { TreeEncoder } from '../../protocols/tree-dictionary.ts'
import type { ExpectedOutput } from '../../toolchain/formats/outputs.ts'
import { checked, RemoteError, type RemoteResult, type ReserveMemory, receiveResult } from './remote-result.ts'
import { type RemoteRequest, type Shipment, sendProject, sendText, sendTree } from './shipment.ts'

/** Has one peer run one command, and checks its outputs. Rejects with `RemoteError` or `MeshError`; `signal` cancels the run. */
export type RemoteCompile = (
  peer: PeerId,
  request: RemoteRequest,
  shipment: Shipment,
  signal: AbortSignal,
  expected?: readonly ExpectedOutput[],
  onEarlyOutput?: OnEarlyOutput,
  reserve?: ReserveMemory,
) => Promise<RemoteResult>

export interface RemoteCompileComponents {
  readonly clock: Clock
  readonly sessions: Pick<SessionPool, 'use'>
}

export function createRemoteCompile({ clock, sessions }: RemoteCompileComponents): RemoteCompile {
  /** The tree entries that each session has already defined. */
  const encoderFor = oncePerObject(() => new TreeEncoder())
  return async (peer, request, shipment, signal, expected = [], onEarlyOutput = undefined, reserve = undefined) => {
    const resources = shipment.kind === 'tree' ? shipment.resources : undefined
    const wallMs = resources?.limits.wallMs ?? COMPILE_WALL_MAX_MS
    const protocol = shipment.kind === 'project' ? PROGRAM_PROTOCOL : COMPILE_PROTOCOL
    const reply = await withDeadline(clock, COMPILE_QUEUE_MAX_MS + wallMs, signal, (deadline) => {
      const exchange = async (session: MeshSession, identity: WeakKey) => {
        const end =
          shipment.kind === 'text'
            ? await sendText(session, request, shipment, deadline)
            : shipment.kind === 'project'
              ? await sendProject(session, request, shipment, deadline)
              : await sendTree(session, encoderFor(identity), request, shipment, deadline, onEarlyOutput)
        return end.status === 'refused' ? end : await receiveResult(session, request.outputs, end, deadline, reserve)
      }
      return sessions.use(peer, protocol, exchange, deadline)
    })
    // Thrown outside the session, because after a refusal the session can serve the next job.
    if (!('status' in reply)) return checked(reply, expected)
    throw new RemoteError({ code: 'REMOTE_REFUSED', refusal: reply.code }, `the peer refused: ${reply.code}`)
  }
}
