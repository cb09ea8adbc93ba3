import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'

/** Those of the processes that a signal has stopped, as Ctrl-Z does. Never rejects. */
export async function stoppedProcesses(pids: readonly number[]): Promise<ReadonlySet<number>> {
  if (pids.length === 0 || process.platform === 'win32') return new Set()
  return new Set(process.platform === 'linux' ? pids.filter(isStoppedInProc) : await stoppedByPs(pids))
}

function isStoppedInProc(pid: number): boolean {
  try {
    // proc_pid_stat(5): the state follows the name in parentheses.
    return /\) T [^)]*$/.test(readFileSync(`/proc/${pid}/stat`, 'latin1'))
  } catch {
    return false // It has exited.
  }
}

const PS_MAX_MS = 2_000

function stoppedByPs(pids: readonly number[]): Promise<readonly number[]> {
  const args = ['-o', 'pid=', '-o', 'state=', '-p', pids.join(',')]
  return new Promise((resolve) => {
    // ps fails if none of them exists any more.
    execFile('/bin/ps', args, { timeout: PS_MAX_MS, windowsHide: true }, (_error, stdout) =>
      resolve([...stdout.matchAll(/^ *(\d+) +T/gm)].map(([, pid]) => Number(pid))),
    )
  })
}
