import { setMaxListeners } from 'node:events'
import { HybridgridError } from '../base/errors.ts'
import { TOOLCHAIN_ANSWER_MAX_BYTES, TOOLCHAIN_QUERY_MS, TOOLCHAIN_SLOW_QUERY_MS } from '../base/limits/limits.ts'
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

export type ToolchainFailure =
  /** The compiler did not answer a query, or not in time. */
  | { readonly code: 'TOOLCHAIN_SILENT' }
  /** The compiler failed at something that a working compiler can do. */
  | { readonly code: 'TOOLCHAIN_BROKEN' }

/** Identifying a compiler failed. A retry may succeed: the cause can be load, a full disk or an unfinished upgrade. */
class ToolchainError extends HybridgridError<ToolchainFailure> {}

/**
 * Runs a query that is part of a compiler's identity. Rejects if there is no answer, because the compiler would be
 * misidentified without it.
 */
export async function askToIdentify(
  processes: ToolchainProcesses,
  argv: readonly string[],
  where: Pick<QueryInit, 'cwd' | 'env'>,
): Promise<Answer> {
  const answer = await processes.ask(argv, { ...where, withinMs: TOOLCHAIN_SLOW_QUERY_MS })
  if (answer !== undefined) return answer
  throw new ToolchainError({ code: 'TOOLCHAIN_SILENT' }, `no answer to \`${argv.join(' ')}\``)
}

/** What a query has printed. Throws if it failed, because its empty output would leave a part out of the identity. */
export function outputOf({ exitCode, stdout, stderr }: Answer, option: string): string {
  if (exitCode !== 0) throw broken(`it fails with ${option}`, stderr)
  return stdout
}

/** Creates a `TOOLCHAIN_BROKEN` error whose message ends with the first line of the compiler's output. */
export function broken(what: string, output = ''): ToolchainError {
  const [line = ''] = output.trim().split('\n')
  return new ToolchainError({ code: 'TOOLCHAIN_BROKEN' }, line === '' ? what : `${what}: ${line}`)
}
