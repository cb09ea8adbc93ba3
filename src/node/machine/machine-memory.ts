import { freemem, totalmem } from 'node:os'
import type { Clock } from '../../base/clock.ts'
import { type MemoryLimit, memoryLimits } from '../../base/system/memory-limit.ts'
import type { Memory } from './load.ts'
import { macFreeBytes } from './mac-memory.ts'

/** The total memory available to this process: the machine's, or its cgroup limit if that is lower. */
export function memoryBytes(limits: readonly MemoryLimit[] = memoryLimits()): number {
  return Math.min(totalmem(), ...limits.map(({ bytes }) => bytes))
}

/** Returns a function for the total memory and the part of it that is available to new programs. */
export function machineMemory(
  { clock }: { readonly clock: Pick<Clock, 'now'> },
  limits: readonly MemoryLimit[] = memoryLimits(),
): () => Memory {
  const free = process.platform === 'darwin' ? macFreeBytes({ clock }) : freemem
  const totalBytes = memoryBytes(limits)
  return () => ({ totalBytes, freeBytes: Math.min(free(), ...limits.map((limit) => limit.freeBytes())) })
}
