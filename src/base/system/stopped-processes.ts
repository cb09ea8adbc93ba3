import { systemText } from '../files/if-there.ts'
import { runToEnd } from './child-processes.ts'

/** Those of the processes that a signal has stopped, as Ctrl-Z does. Never rejects. */
export async function stoppedProcesses(pids: readonly number[]): Promise<ReadonlySet<number>> {
  if (pids.length === 0 || process.platform === 'win32') return new Set()
  return new Set(process.platform === 'linux' ? pids.filter(isStoppedInProc) : await stoppedByPs(pids))
}

function isStoppedInProc(pid: number): boolean {
  // proc_pid_stat(5): the state follows the name in parentheses.
  return /\) T [^)]*$/.test(systemText(`/proc/${pid}/stat`))
}

const PS_MAX_MS = 2_000

async function stoppedByPs(pids: readonly number[]): Promise<readonly number[]> {
  // ps fails if none of them exists any more.
  const command = ['/bin/ps', '-o', 'pid=', '-o', 'state=', '-p', pids.join(',')]
  const { stdout } = await runToEnd(command, { timeout: PS_MAX_MS })
  return [...stdout.toString().matchAll(/^ *(\d+) +T/gm)].map(([, pid]) => Number(pid))
}
