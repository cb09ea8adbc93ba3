import type { ChildProcess } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { getPriority, setPriority } from 'node:os'
import { systemClock } from '../clock.ts'
import { errnoOf } from '../errors.ts'
import { PEER_COMPILE_NICE } from '../limits/limits.ts'

/** Linux lets ordinary users change one autogroup in this time, on the whole machine. */
const AUTOGROUP_RETRY_MS = 100

/**
 * Lowers the priority of a session leader and its future children. With Linux's autogroup scheduling (sched(7)),
 * niceness only counts within a session, so the session's own niceness is set too.
 */
export function lowerPriority(child: ChildProcess): void {
  const { pid, exitCode, signalCode } = child
  if (pid === undefined || exitCode !== null || signalCode !== null) return
  try {
    const nice = Math.max(getPriority(pid), PEER_COMPILE_NICE)
    setPriority(pid, nice)
    writeFileSync(`/proc/${pid}/autogroup`, String(nice))
  } catch (error) {
    // After any other error, the process has exited or the system has no autogroups.
    if (errnoOf(error) === 'EAGAIN') void systemClock.sleep(AUTOGROUP_RETRY_MS).then(() => lowerPriority(child))
  }
}
