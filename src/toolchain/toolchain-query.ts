import { HybridgridError } from '../base/errors.ts'
import { TOOLCHAIN_SLOW_QUERY_MS } from '../base/limits/limits.ts'
import type { Answer, QueryInit, ToolchainProcesses } from './toolchain-process.ts'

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
