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
    const mayBePasted = (name: string) => round >= PASTING_ROUNDS_MAX || isMadeOf(name, words)
    pending = pastes ? [...ofProject].filter((name) => !used.has(name) && mayBePasted(name)) : []
  }
  return used
}

/** The search takes quadratic time. */
const NAME_MAX_LENGTH = 128

/** Whether `##` may make a name of these words. */
export function isMadeOf(name: string, words: Pick<ReadonlySet<string>, 'has'>): boolean {
  if (name.length > NAME_MAX_LENGTH) return true
  const reached = new Set([0])
  for (const from of reached)
    for (let to = from + 1; to <= name.length; to += 1) if (words.has(name.slice(from, to))) reached.add(to)
  return reached.has(name.length)
}
