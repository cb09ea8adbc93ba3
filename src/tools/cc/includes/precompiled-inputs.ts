import type { Clock } from '../../../base/clock.ts'
import { PRECOMPILED_ANSWERS_MAX } from '../../../base/limits/limits.ts'
import { absolutePath } from '../../../base/paths/file-name.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import type { Language } from '../calls/invocation.ts'
import { QueryCache } from '../toolchain/query-cache.ts'

export interface PrecompiledInputsComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly files: Pick<PathTable, 'lookup' | 'content'>
  readonly processes: ToolchainProcesses
}

export interface PrecompiledQuery {
  /** Precompiled headers, as the command line names them. */
  readonly names: readonly string[]
  /** The compiler as it was invoked. */
  readonly compiler: string
  /** The language of the including source. clang may crash on a precompiled header for another language. */
  readonly language: Language
  readonly cwd: string
  readonly pass: number
}

/**
 * Finds the files that clang's precompiled headers were built from. clang checks them all when it uses such a header,
 * and fails if one is missing or has a different modification time or size.
 */
export class PrecompiledInputs {
  readonly #files: Pick<PathTable, 'lookup' | 'content'>
  readonly #processes: ToolchainProcesses
  /** An empty list means that clang did not report the inputs, and undefined that it did not answer. */
  readonly #answers: QueryCache<InputPaths | undefined>

  constructor({ clock, files, processes }: PrecompiledInputsComponents) {
    this.#answers = new QueryCache(clock, PRECOMPILED_ANSWERS_MAX)
    this.#files = files
    this.#processes = processes
  }

  /** Returns the inputs, or undefined if unknown. Running clang takes about 30 ms. */
  async find(query: PrecompiledQuery): Promise<InputPaths | undefined> {
    const answers = await Promise.all(query.names.map((name) => this.#inputsOf(name, query)))
    return answers.every((paths): paths is InputPaths => Boolean(paths?.length)) ? answers.flat() : undefined
  }

  async #inputsOf(name: string, { compiler, language, cwd, pass }: PrecompiledQuery): Promise<InputPaths | undefined> {
    const entry = this.#files.lookup(absolutePath(cwd, name), pass)
    const content = this.#files.content(entry)
    const ask = () => this.#ask(compiler, language, entry.path).catch(() => NO_INPUTS)
    return content && this.#answers.get(`${compiler} ${entry.path} ${content.digest}`, ask)
  }

  async #ask(compiler: string, language: Language, path: string): Promise<InputPaths | undefined> {
    const argv = [compiler, ...DEPENDENCY_ARGS, '-x', language, '-include-pch', path, EMPTY]
    const answer = await this.#processes.ask(argv, { cwd: '/', env: {} })
    if (answer === undefined) return undefined
    // Ignore the exit code: clang fails if the options differ from the header's, but still lists the inputs.
    const [, ...words] = [...answer.stdout.matchAll(WORD)].map(([word, quoted]) => quoted ?? word)
    const paths = words.filter((word) => word !== '\\' && word !== EMPTY)
    return paths.every((input) => input.startsWith('/')) ? paths : NO_INPUTS // The base of a relative path is unknown.
  }
}

type InputPaths = readonly string[]

const NO_INPUTS: InputPaths = []

/** Arguments that print the dependencies of an empty source that uses the header, in `-MV` format. */
const DEPENDENCY_ARGS = '-cc1 -fsyntax-only -fno-validate-pch -dependency-file - -sys-header-deps -MT x -MV'.split(' ')
const EMPTY = '/dev/null'

/** `x: /usr/include/stdio.h "/home/a b/c.h" \` */
const WORD = /"([^"\n]+)"|\S+/g
