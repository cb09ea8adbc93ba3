import { startCommand } from '../../test/lab/command.ts'

/** Longer than any table that is measured meanwhile. */
const BUSY_MAX_MS = 900_000

/** It ends with this process, even if that is killed. */
const LOOP = ['setpriv', '--pdeathsig', 'KILL', 'sh', '-c', 'while :; do :; done']

/** Keeps this machine busy with programs that never rest. They belong to none of its hosts, whose CPU time tells whether they rest. */
export function busyMachine(programs: number): { end(): Promise<void> } {
  const loops = Array.from({ length: programs }, () => startCommand(LOOP, { timeoutMs: BUSY_MAX_MS }))
  return {
    end: async () => {
      for (const loop of loops) loop.kill('SIGKILL')
      await Promise.all(loops.map(({ ended }) => ended))
    },
  }
}
