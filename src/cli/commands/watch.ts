import { isAbsolute, relative, resolve, sep } from 'node:path'
import { plainDiagnostics } from '../../action/plain-diagnostics.ts'
import { printable, printableLines } from '../../base/data/printable.ts'
import { nullable } from '../../base/data/shape.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { type AheadMessageStatus, isAheadNews } from '../../status/ahead-status.ts'
import type { Command } from '../command.ts'
import { answered, commandFailed } from '../exit-codes.ts'
import { counted } from '../terminal/wording.ts'

export const watch: Command = {
  words: ['watch'],
  verbatim: true,
  summary: 'show compiler errors and warnings as you save files',
  argument: '[DIR]',
  flags: [],
  notes: `Saved files are compiled on other machines, with the commands of the last \`hgbuild\` run. Diagnostics go to stdout in the compiler's own format, with file names relative to the current directory.`,
  run: async ({ argument = '.' }, { ask, cwd, interrupted, terminal }) => {
    const folder = resolveUserPath(cwd, argument)
    const view = new View(folder, cwd)
    let last: number | undefined
    while (!interrupted.aborted) {
      const news = answered(await ask('ahead-words', nullable(isAheadNews), { after: last }))
      if (news === null) {
        const hint =
          'it needs Linux or macOS, and a node that was not started with `--ahead off` (HG_AHEAD, or `ahead` in config.toml)'
        throw commandFailed('compiling on save is not enabled on the local node', hint)
      }
      if (last === undefined) terminal.err(`hg watch: waiting for changes in ${printable(folder)}\n`)
      last = news.last
      for (const event of news.words) {
        const { out = '', err = '' } = view.show(event)
        if (out !== '') terminal.out(printableLines(out))
        if (err !== '') terminal.err(`hg watch: ${printable(err)}\n`)
      }
    }
  },
}

interface Shown {
  readonly out?: string
  readonly err?: string
}

/** Filters compile-ahead events to one directory, and shows each diagnostic once per save. */
export class View {
  readonly #folder: string
  readonly #cwd: string
  #shown = new Set<string>()
  #counts = { error: 0, warning: 0, other: 0 }

  constructor(folder: string, cwd: string) {
    this.#folder = folder
    this.#cwd = cwd
  }

  show(event: AheadMessageStatus): Shown {
    if (event.kind === 'begun') return this.#begin(event.saved ?? [])
    if (event.kind === 'said') return this.#showDiagnostics(event)
    return this.#end(event)
  }

  #begin(saved: readonly string[]): Shown {
    this.#shown = new Set()
    this.#counts = { error: 0, warning: 0, other: 0 }
    const [first, ...others] = saved.filter((path) => this.#isWatched(path))
    if (first === undefined) return {}
    const more = others.length === 0 ? '' : ` and ${counted(others.length, 'other file')}`
    return { err: `${relative(this.#cwd, first)}${more} saved` }
  }

  #showDiagnostics({ source = '', cwd = '', text = '' }: AheadMessageStatus): Shown {
    if (!this.#isWatched(source)) return {}
    const output = relativizePaths(plainDiagnostics(text), cwd, this.#cwd)
    const fresh = compilerMessages(output).filter(({ key }) => !this.#shown.has(key))
    for (const { key, kind } of fresh) {
      this.#shown.add(key)
      this.#counts[kind] += 1
    }
    return { out: fresh.map((message) => message.text).join('') }
  }

  #end({ compiled = 0, why }: AheadMessageStatus): Shown {
    if (why === 'no-peers') {
      return { err: 'no other machine can compile now; to compile locally, use `hg node start --ahead all`' }
    }
    const { error, warning } = this.#counts
    return { err: `${counted(compiled, 'file')} compiled: ${counted(error, 'error')}, ${counted(warning, 'warning')}` }
  }

  #isWatched(path: string): boolean {
    return path === this.#folder || path.startsWith(this.#folder.endsWith(sep) ? this.#folder : `${this.#folder}${sep}`)
  }
}

/** One compiler error or warning, with its context lines. */
interface CompilerMessage {
  /** Identifies duplicates: an error in a header is reported once for each source that includes it. */
  readonly key: string
  readonly kind: 'error' | 'warning' | 'other'
  readonly text: string
}

/** Splits uncoloured compiler output into individual diagnostics. */
export function compilerMessages(output: string): readonly CompilerMessage[] {
  const messages: CompilerMessage[] = []
  let lines: string[] = []
  let main: RegExpExecArray | undefined
  const end = () => {
    if (lines.length === 0) return
    const kind = main?.[1]?.endsWith('error') ? 'error' : main === undefined ? 'other' : 'warning'
    messages.push({ key: main?.[0] ?? lines.join('\n'), kind, text: `${lines.join('\n')}\n` })
    lines = []
    main = undefined
  }
  for (const line of output.replace(/\n$/, '').split('\n')) {
    const found = MAIN.exec(line) ?? undefined
    // Context lines precede their diagnostic, so a context line or a second main line ends the current one.
    if (main !== undefined && (found !== undefined || WHERE.test(line))) end()
    main ??= found
    lines.push(line)
  }
  end()
  return messages
}

const MAIN = /^[^\s:][^:\n]*:\d+:(?:\d+:)? (fatal error|error|warning): .*$/
const WHERE = /^(?:In file included from |[^\s:][^:\n]*: (?:In|At) )/

/** Rewrites the file names in diagnostics, which are relative to `cwd`, to be relative to `folder`. */
export function relativizePaths(text: string, cwd: string, folder: string): string {
  if (cwd === folder) return text
  return text.replace(NAMED, (match, before: string | undefined, path: string) =>
    isAbsolute(path) ? match : `${before ?? ''}${relative(folder, resolve(cwd, path))}`,
  )
}

/** Matches a file name before a line number or before context such as "In function". */
const NAMED = /^(In file included from |\s+from )?([^\s:][^:\n]*)(?=:(?:\d| (?:In|At) ))/gm
