import { wordsIn } from './source-lines.ts'

/** A `#define` or `#undef` as the preprocessor prints it. */
export interface MacroLine {
  readonly name: string
  readonly text: string
  readonly isSystem: boolean
}

/** Compilers look at some reserved macros by themselves, and may spell other letters in several ways. */
const ALWAYS_USED = /^__|[^\w$]/
/** clang names `_Bool` after this macro, also in what sanitizers report. */
const SPELLS_TYPES = ['bool']
/** After so many names that were pasted from the words of other pasted ones, all macros count. */
const PASTING_ROUNDS_MAX = 8

/** Whether a macro may have an effect even if nothing mentions it. */
export function isReadByCompiler(name: string): boolean {
  return ALWAYS_USED.test(name) || SPELLS_TYPES.includes(name)
}

/** Splits a printed definition. `parameters` is undefined for an object-like macro. */
export function macroParts(definition: string): { readonly parameters: string | undefined; readonly body: string } {
  const [head = '', parameters] = /^#\w+ [^\s(]+(?:\((.*?)\))?/.exec(definition) ?? []
  return { parameters, body: definition.slice(head.length) }
}

export function pastesTokens(definition: string): boolean {
  return definition.includes('##') || definition.includes('%:%:')
}

/** The names of the macros that these words may expand, directly or through others. Adds the words of their definitions. */
export function usedMacros(
  macros: readonly MacroLine[],
  words: Set<string>,
  isInSystemHeader: (name: string) => boolean,
): ReadonlySet<string> {
  const byName = Map.groupBy(macros, ({ name }) => name)
  const ofProject = new Set(macros.flatMap(({ name, isSystem }) => (isSystem ? [] : name)))
  const used = new Set<string>()
  let pastes = false
  for (const digit of '0123456789') words.add(digit) // From `__LINE__` and `__COUNTER__`.
  let pending = [
    ...words,
    ...SPELLS_TYPES,
    ...ofProject.values().filter((name) => ALWAYS_USED.test(name) || isInSystemHeader(name)),
  ]
  for (let round = 1; pending.length > 0; round += 1) {
    for (const name of pending) {
      if (used.has(name)) continue
      for (const { text } of byName.get(name) ?? []) {
        used.add(name)
        pastes ||= pastesTokens(text)
        for (const word of wordsIn(text)) if (!words.has(word) && words.add(word)) pending.push(word)
      }
    }
    if (!pastes) break
    const isWord = wordTest(words)
    pending = [...ofProject].filter(
      (name) => !used.has(name) && (round >= PASTING_ROUNDS_MAX || isMadeOf(name, isWord)),
    )
  }
  return used
}

/** Tells whether the part of a name from `from` up to `to` is a word. */
export type WordTest = (name: string, from: number, to: number) => boolean

/** Most parts are no words. A table of the words' lengths by their first and last letter tells that without a substring. */
function wordTest(words: ReadonlySet<string>): WordTest {
  const lengths = new Uint32Array(64 * 64)
  const slotOf = (text: string, from: number, to: number) =>
    (text.charCodeAt(from) % 64) * 64 + (text.charCodeAt(to - 1) % 64)
  for (const word of words) {
    const slot = slotOf(word, 0, word.length)
    lengths[slot] = (lengths[slot] ?? 0) | (1 << word.length)
  }
  return (name, from, to) =>
    ((lengths[slotOf(name, from, to)] ?? 0) & (1 << (to - from))) !== 0 && words.has(name.slice(from, to))
}

/** The search takes quadratic time. */
const NAME_MAX_LENGTH = 128

/** Whether `##` may make a name of words. */
export function isMadeOf(name: string, isWord: WordTest): boolean {
  if (name.length > NAME_MAX_LENGTH) return true
  const reached = [0]
  for (const from of reached)
    for (let to = from + 1; to <= name.length; to += 1)
      if (isWord(name, from, to) && !reached.includes(to)) reached.push(to)
  return reached.includes(name.length)
}
