import { Slots } from '../../../base/async/slots.ts'
import { REPORTED_INCLUDES_AT_ONCE_MAX, SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { disk } from '../../../inputs/reads.ts'
import type { CompilerStart } from '../../../toolchain/registry-entries.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { listsAllInputs } from '../calls/dependency-options.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { readingOptions } from '../calls/reading-options.ts'
import { FAMILIES } from '../families/families.ts'
import { hiddenFromText, unnamedPrecompiled } from '../preprocessed/hidden-from-text.ts'
import { decodeName, unescaped } from './header-name.ts'

/** An `#include` that a compiler has carried out, with its macros expanded. */
export interface ReportedInclude {
  /** The file that contains the directive, as the compiler spells it. */
  readonly includer: string
  readonly start: 'quote' | 'angle' | 'next'
  readonly name: string
}

export interface ReportedIncludesQuery extends Omit<CompilerStart, 'args'> {
  readonly invocation: CompileInvocation
}

/**
 * Runs the preprocessor with `-dI` to learn the names in directives such as `#include BOOST_PP_ITERATE()`. A dependency
 * list would not do: it tells neither where the compiler looked in vain nor which files it skipped as duplicates. This is
 * slow, so concurrency is limited. The result is valid only for the files' current contents.
 */
export class ReportedIncludes {
  readonly #processes: ToolchainProcesses
  readonly #slots = new Slots(REPORTED_INCLUDES_AT_ONCE_MAX)

  constructor({ processes }: { readonly processes: ToolchainProcesses }) {
    this.#processes = processes
  }

  /** Returns the directives that the compiler carries out, or undefined if it fails. */
  async find(query: ReportedIncludesQuery): Promise<readonly ReportedInclude[] | undefined> {
    const slot = await this.#slots.acquire(new AbortController().signal)
    const includes = await this.#ask(query).catch(() => undefined)
    slot.release()
    return includes
  }

  async #ask({ invocation, compiler, cwd, env }: ReportedIncludesQuery) {
    // The scanner reads the sources of a precompiled header in its place. If the header's macros lead the compiler to
    // another file, only the compile's own list of inputs reveals that.
    const isChecked = listsAllInputs(invocation.dependency)
    const precompiled = isChecked
      ? []
      : unnamedPrecompiled(invocation).filter((name) => disk.exists(inFolder(cwd, name)))
    const { family, language, source } = invocation
    const naming = isChecked ? [] : FAMILIES[family].precompiled.namesUsedHeader
    const argv = [compiler, ...readingOptions(invocation), '-E', '-dI', ...naming, '-w', '-x', language, source]
    const maxBytes = SOURCE_MAX_BYTES
    const answer = await this.#processes.ask(argv, { cwd, env: Object.fromEntries(env), maxBytes })
    if (answer?.exitCode !== 0) return undefined
    return hiddenFromText(invocation, { text: answer.stdout, precompiled }) ? undefined : includesIn(answer.stdout)
  }
}

const FIRST_MARKER = /^# \d+ "(.*)"/
/** A line marker that enters or leaves a file, or a directive. */
const LINE = /^#(?: \d+ "(.*)" ([12])\b| *(include|include_next|import) *(?:"(.*)"|<(.*)>))/gm
/** Where compilers place the directives for `-include`. */
const COMMAND_LINE = /^<(?:built-in|command.line)>$/

/** Undefined if the line markers do not show which file each directive is in. */
function includesIn(text: string): readonly ReportedInclude[] | undefined {
  const [, source] = FIRST_MARKER.exec(text) ?? []
  if (source === undefined) return undefined
  const open = [source]
  const includes = new Map<string, ReportedInclude>()
  for (const [line, entered = '', flag, directive, quoted, angled = ''] of text.matchAll(LINE)) {
    if (flag === '1') open.push(entered)
    else if (flag === '2') open.pop()
    const file = open.at(-1)
    if (file === undefined) return undefined
    if (directive === undefined || COMMAND_LINE.test(file)) continue
    const includer = decodeName(unescaped(Buffer.from(file).toString('latin1')))
    // A slice would keep the whole text in memory.
    const name = Buffer.from(quoted ?? angled).toString()
    if (includer === undefined || name.includes('\ufffd')) return undefined
    const start = directive === 'include_next' ? 'next' : quoted === undefined ? 'angle' : 'quote'
    includes.set(`${file}\0${line}`, { includer, start, name })
  }
  return open.length === 1 ? [...includes.values()] : undefined
}
