import { setMaxListeners } from 'node:events'
import { TOOLCHAIN_ANSWER_MAX_BYTES, TOOLCHAIN_QUERY_MS } from '../base/limits/limits.ts'
import { runToEnd } from '../base/system/child-processes.ts'

export interface Answer {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
}

export interface QueryInit {
  readonly cwd: string
  readonly env: Readonly<Record<string, string>>
  /** The timeout, TOOLCHAIN_QUERY_MS by default. Background queries can afford a longer one. */
  readonly withinMs?: number
  /** The limit on its output, TOOLCHAIN_ANSWER_MAX_BYTES by default. */
  readonly maxBytes?: number
  /** The file that `argv[0]` resolves to. A node runs it even if a symlink on the way changes meanwhile. */
  readonly executable?: string | undefined
  /** A command that is put in front, and that becomes the program. */
  readonly runUnder?: readonly string[]
}

/** Runs local compilers to query their properties. */
export interface ToolchainProcesses {
  /** Undefined if the program cannot start, is killed by a signal, prints too much or times out. */
  ask(argv: readonly string[], init: QueryInit): Promise<Answer | undefined>
}

/** The implementation that starts real processes. */
export const toolchainProcesses: ToolchainProcesses = { ask }

/** Like `toolchainProcesses`, but aborting `stopping` kills running queries and refuses new ones. */
export function toolchainProcessesUntil(stopping: AbortSignal): ToolchainProcesses {
  setMaxListeners(0, stopping) // Each query adds a listener, and a build runs many at once.
  return { ask: async (argv, init) => (stopping.aborted ? undefined : ask(argv, init, stopping)) }
}

async function ask(
  argv: readonly string[],
  { cwd, env, withinMs = TOOLCHAIN_QUERY_MS, maxBytes = TOOLCHAIN_ANSWER_MAX_BYTES, runUnder = [] }: QueryInit,
  signal?: AbortSignal,
): Promise<Answer | undefined> {
  const bounds = { timeout: withinMs, killSignal: 'SIGKILL', maxBuffer: maxBytes } as const
  const { exitCode, stdout, stderr } = await runToEnd([...runUnder, ...argv], { cwd, env, ...bounds, signal })
  return exitCode === undefined ? undefined : { exitCode, stdout: stdout.toString(), stderr: stderr.toString() }
}
