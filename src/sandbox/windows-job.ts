import type { ToolchainProcesses } from '../toolchain/toolchain-process.ts'
import type { RunLimits } from './run-limits.ts'
import type { Confinement } from './spawned-sandboxes.ts'

/** A virus scanner may hold up the first run of a program. */
const CHECK_MAX_MS = 60_000

/** Runs compiles under the supervisor (windows/supervisor.c) if it can set its limits on this machine, and directly otherwise. */
export async function windowsConfinement(
  processes: ToolchainProcesses,
  supervisor: string,
  folder: string,
  limits: Pick<RunLimits, 'memoryBytes' | 'processes'>,
): Promise<Confinement> {
  const prefix = [supervisor, `${limits.memoryBytes}`, `${limits.processes}`]
  const answer = await processes.ask(prefix, { cwd: folder, env: {}, withinMs: CHECK_MAX_MS })
  const why = 'on Windows only time, memory and processes are limited'
  if (answer?.exitCode === 0) return { why, commandPrefix: () => prefix, reportsUsage: true }
  const cause = answer === undefined ? 'the sandbox program does not run' : 'Windows refuses a job object'
  return { why: `${cause}, so their time is limited, but not their memory or processes` }
}
