import { readFileSync, statSync } from 'node:fs'
import { isatty } from 'node:tty'
import type { Clock } from '../../base/clock.ts'
import { errnoOf } from '../../base/errors.ts'
import { fileView } from '../../base/files/file-view.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { outputOf } from '../../base/system/child-processes.ts'

/** Whether a process with this ID is running, whoever owns it. */
export function processAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return statFields(pid)?.[0] !== ZOMBIE
  } catch (error) {
    return errnoOf(error) === 'EPERM'
  }
}

/** An exited process that has not been reaped. PID 1 of a container may never reap it. */
const ZOMBIE = 'Z'

/** The fields of /proc/PID/stat, starting with the state. */
function statFields(pid: number | 'self'): readonly string[] | undefined {
  // proc_pid_stat(5): the name in parentheses is followed by state, ppid, pgrp, session, tty_nr, tpgid.
  return ifThere(() => readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' '))
}

/** How long a clean shutdown may take to release peers and jobs. */
export const ENDS_WITHIN_MS = 15_000
const POLL_MS = 50

/** Waits for a process to exit and returns whether it did so in time. */
export async function hasEnded(clock: Clock, pid: number, withinMs: number = ENDS_WITHIN_MS): Promise<boolean> {
  const deadline = clock.now() + withinMs
  while (processAlive(pid)) {
    if (clock.now() >= deadline) return false
    await clock.sleep(POLL_MS)
  }
  return true
}

/** A process's command line; undefined if the system does not expose it. */
export function commandOf(pid: number): readonly string[] | undefined {
  return ifThere(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0'))
}

/** The initial environment of one of this user's processes; empty if the system does not expose it. */
export function environmentOf(pid: number): NodeJS.ProcessEnv {
  const block = ifThere(() => readFileSync(`/proc/${pid}/environ`, 'utf8')) ?? ''
  return Object.fromEntries(block.matchAll(/(?<=^|\0)([^=\0]+)=([^\0]*)/g).map(([, name, value]) => [name, value]))
}

/** Whether a process has our user and our view of the file system: containers reuse paths for other directories. Linux only. */
export function isOwnProcess(pid: number): boolean {
  return ifThere(() => statSync(`/proc/${pid}`).uid === process.getuid?.() && fileView(pid) === fileView()) ?? false
}

/** Whether Ctrl-C reaches our children too: a terminal signals every process of its foreground group. */
export function inForeground(): boolean {
  const stat = statFields('self')
  if (stat === undefined) return [0, 1, 2].some((descriptor) => isatty(descriptor))
  const [, , group, , , foreground] = stat
  return group !== undefined && group === foreground
}

/** Whether a user can be asked a question. Reading the terminal would stop a process that runs in the background. */
export async function isAtTerminal(): Promise<boolean> {
  if (!isatty(0) || !isatty(2)) return false
  if (process.platform !== 'darwin') return inForeground()
  // ps(1): a plus sign in the state marks the terminal's foreground group.
  return (await outputOf(['/bin/ps', '-o', 'stat=', '-p', String(process.pid)], {}))?.includes('+') ?? false
}
