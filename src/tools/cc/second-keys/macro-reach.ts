import { lazy } from '../../../base/collections/memoize.ts'
import type { OpenedFile } from './read-text.ts'
import { wordsIn } from './source-lines.ts'
import type { TextDigest } from './text-digest.ts'
import { isMadeOf, isReadByCompiler, macroParts, pastesTokens, usedMacros } from './used-macros.ts'

/** Tells which names the preprocessor may have looked up in one compile, which its output does not show. */
export class MacroReach {
  readonly #text: TextDigest
  /** For each word, the macros that have it in their bodies. */
  readonly #users = lazy(() => {
    const users = new Map<string, string[]>()
    for (const { name, text } of this.#text.definitions) {
      const { parameters = '', body } = macroParts(text)
      const replaced = wordsIn(parameters)
      for (const word of wordsIn(body)) if (!replaced.includes(word)) users.getOrInsert(word, []).push(name)
    }
    return users
  })
  /** The files whose words `##` may have joined. Those of system headers always count. */
  readonly #pastingFiles = lazy(() => {
    const files = [...this.#text.opened.values()]
    const ofProject = files.flatMap(({ isSystem, facts }) => (isSystem ? [] : [...facts.wordsOutsideMacros()]))
    const pastes = this.#mayPaste(ofProject)
    return files.filter(({ isSystem }) => pastes || isSystem)
  })

  constructor(text: TextDigest) {
    this.#text = text
  }

  /** Whether any file may expand or test a macro of this name. */
  mayBeUsed(name: string): boolean {
    const files = [...this.#text.opened.values()]
    return isReadByCompiler(name) || this.#mayReach(name, (word) => mentions(files, word) || this.#mayBePasted(word))
  }

  /** Whether these words may expand to the number of their line. */
  mayExpandLine(words: ReadonlySet<string>): boolean {
    const pastes = this.#mayPaste(words)
    return this.#mayReach('__LINE__', (word) => words.has(word) || (pastes && this.#mayBePasted(word)))
  }

  #mayReach(wanted: string, occurs: (word: string) => boolean): boolean {
    const names = new Set([wanted])
    for (const name of names) {
      if (occurs(name)) return true
      for (const user of this.#users().get(name) ?? []) names.add(user)
    }
    return false
  }

  #mayPaste(words: Iterable<string>): boolean {
    const { definitions } = this.#text
    const used = usedMacros(definitions, new Set(words), () => false)
    return definitions.some(({ name, text }) => used.has(name) && pastesTokens(text))
  }

  #mayBePasted(name: string): boolean {
    const isPiece = (word: string) =>
      /^\d+$/.test(word) || this.#users().has(word) || mentions(this.#pastingFiles(), word)
    return isMadeOf(name, (_, from, to) => to - from < name.length && isPiece(name.slice(from, to)))
  }
}

function mentions(files: readonly OpenedFile[], word: string): boolean {
  return files.some(({ facts }) => facts.wordsOutsideMacros().has(word))
}
