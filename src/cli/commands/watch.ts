import { relative, sep } from 'node:path'
import { plainDiagnostics } from '../../action/plain-diagnostics.ts'
import { printable, printableLines } from '../../base/data/printable.ts'
import { nullable } from '../../base/data/shape.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { type AheadMessageStatus, isAheadNews } from '../../status/ahead-status.ts'
import type { Command } from '../command.ts'
import { compilerMessages, relativizePaths } from '../compiler-messages.ts'
import { CommandError, EXIT, noNode } from '../exit-codes.ts'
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
      const news = await ask('ahead-words', nullable(isAheadNews), { after: last })
      if (news === undefined) throw noNode()
      if (news === null) {
        const hint =
          'it needs Linux or macOS, and a node that was not started with `--ahead off` (HG_AHEAD, or `ahead` in config.toml)'
        throw new CommandError(EXIT.failed, 'compiling ahead is not enabled on the local node', hint)
      }
      if (last === undefined) terminal.err(`hg watch: waiting for changes in ${printable(folder)}\n`)
      last = news.last
      for (const event of news.words) {
        const { out = '', err = '' } = view.show(event)
        if (out !== '') terminal.out(printableLines(out))
        if (err !== '') terminal.err(`hg watch: ${printable(err)}\n`)
      }
    }
    return EXIT.ok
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
