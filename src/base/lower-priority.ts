import { writeFileSync } from 'node:fs'
import { getPriority, setPriority } from 'node:os'
import { PEER_COMPILE_NICE } from './limits.ts'

/**
 * Lowers the priority of a session leader and its future children. With Linux's autogroup scheduling (sched(7)),
 * niceness only counts within a session, so the session's own niceness is set too.
 */
export function lowerPriority(process: number | undefined): void {
  if (process === undefined) return // It did not start.
  try {
    const nice = Math.max(getPriority(process), PEER_COMPILE_NICE)
    setPriority(process, nice)
    writeFileSync(`/proc/${process}/autogroup`, String(nice))
  } catch {
    // Best effort: the process has exited, or the system has no autogroups.
  }
}
