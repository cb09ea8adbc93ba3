import { freemem, totalmem } from 'node:os'
import type { Clock } from '../../base/clock.ts'
import { outputOf } from '../../base/system/child-processes.ts'
import { type MemoryLimit, memoryLimits } from '../../base/system/memory-limit.ts'
import { backgroundReading } from './background-reading.ts'
import type { Memory } from './load.ts'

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

/** The minimum interval between two runs of `vm_stat`; each costs a process. */
const ASK_EACH_MS = 5_000
const ANSWER_MAX_MS = 5_000

/** Returns the output of `vm_stat`, or undefined if it fails. */
type AskVmStat = () => Promise<string | undefined>

const askVmStat: AskVmStat = () => outputOf(['/usr/bin/vm_stat'], { timeout: ANSWER_MAX_MS })

/**
 * Returns a function for the memory available to new programs on macOS. The system's "free" figure leaves out the file
 * cache, so it is close to zero on a machine that has read some files.
 */
export function macFreeBytes(
  { clock }: { readonly clock: Pick<Clock, 'now'> },
  ask: AskVmStat = askVmStat,
  fallback: () => number = freemem,
): () => number {
  const latest = backgroundReading(clock, { read: async () => freeIn((await ask()) ?? ''), freshMs: ASK_EACH_MS })
  return () => latest() ?? fallback()
}

/** Sums the free, file-backed and purgeable pages, in bytes. */
function freeIn(vmStat: string): number | undefined {
  const number = (pattern: RegExp) => Number(pattern.exec(vmStat)?.[1])
  const pages =
    number(/^Pages free: +(\d+)/m) + number(/^File-backed pages: +(\d+)/m) + number(/^Pages purgeable: +(\d+)/m)
  const bytes = pages * number(/page size of (\d+) bytes/)
  return Number.isFinite(bytes) ? bytes : undefined
}
