import { prerequisites } from '../../../action/make-rule.ts'
import { REPORTED_INCLUDES_AT_ONCE_MAX } from '../../../base/limits.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import type { CompileInvocation } from '../calls/invocation.ts'

export interface ReportedIncludesQuery {
  readonly invocation: Pick<CompileInvocation, 'options' | 'language' | 'source'>
  /** The compiler as it was invoked. */
  readonly compiler: string
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
  /** Runs the query, if `compiler` is another kind of program. */
  readonly processes?: ToolchainProcesses | undefined
}

/**
 * Runs the compiler with `-M` to list includes that only a preprocessor can resolve, such as `#include
 * BOOST_PP_ITERATE()`. This is as slow as preprocessing, so concurrency is limited. The result is valid only for the
 * files' current contents.
 */
export class ReportedIncludes {
  readonly #processes: ToolchainProcesses
  /** The last query in each of the parallel queues. */
  readonly #lanes: Promise<unknown>[] = Array.from({ length: REPORTED_INCLUDES_AT_ONCE_MAX }, () => Promise.resolve())
  #queries = 0

  constructor({ processes }: { readonly processes: ToolchainProcesses }) {
    this.#processes = processes
  }

  /** Returns all files that the compiler opens, as it spells them, or undefined if it fails. */
  find(query: ReportedIncludesQuery): Promise<readonly string[] | undefined> {
    const lane = this.#queries % this.#lanes.length
    this.#queries += 1
    const result = (this.#lanes[lane] ?? Promise.resolve()).then(() => this.#ask(query)).catch(() => undefined)
    this.#lanes[lane] = result
    return result
  }

  async #ask({
    invocation,
    compiler,
    cwd,
    env,
    processes,
  }: ReportedIncludesQuery): Promise<readonly string[] | undefined> {
    const { options, language, source } = invocation
    const args = options.filter(({ stage }) => stage !== 'link').flatMap((option) => option.args)
    const quiet = args.filter((word) => !/^-f(?:deps-|module-output)/.test(word)) // It would write a file.
    const argv = [compiler, ...quiet, '-M', '-MT', 'told', '-x', language, source]
    const answer = await (processes ?? this.#processes).ask(argv, { cwd, env: Object.fromEntries(env) })
    return answer?.exitCode === 0 ? prerequisites(answer.stdout) : undefined
  }
}
