import type { PeerId } from '../../protocols/mesh.ts'
import type { DispatchJob } from '../../scheduler/placing/dispatcher.ts'
import type { ToolchainId } from '../../toolchain/toolchain.ts'

/** This machine's own slots, if it compiles ahead too. */
export interface OwnSlots {
  readonly self: PeerId
  /** Idle slots, including those that run compiles ahead. */
  readonly free: () => number
  readonly freeMemoryBytes: () => number
  readonly toolchains: () => readonly ToolchainId[]
}

/** What the queue is told of a compile on save. It has the lowest priority, and goes to this machine's own worker last. */
export function idleJob(
  compile: Pick<DispatchJob, 'toolchain' | 'costMs' | 'memoryBytes' | 'suits'>,
  own: OwnSlots | undefined,
): DispatchJob {
  const memoryBytes = 2 * compile.memoryBytes // As much again stays free for others.
  const job = { ...compile, kind: 'idle', memoryBytes, prefersPeer: true } as const
  if (!own?.toolchains().includes(compile.toolchain)) return { ...job, remoteOnly: true }
  return { ...job, ownWorker: own.self, localRoom: () => (own.freeMemoryBytes() >= memoryBytes ? own.free() : 0) }
}
