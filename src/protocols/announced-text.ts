import { type Shape, text } from '../base/data/shape.ts'
import { MACHINE_WORD_MAX_LENGTH, NAME_MAX_LENGTH, VERSION_TEXT_MAX_LENGTH } from '../base/limits/limits.ts'

// What a node may say about itself in words. It is shown in terminals as it is.

/** Control, format and private-use characters, which could rewrite a terminal line, and line separators. */
const UNPRINTABLE = /[\p{C}\p{Zl}\p{Zp}]/u
const MACHINE_WORD = /^[A-Za-z0-9][A-Za-z0-9_.+-]*$/

export const isName: Shape<string> = (value): value is string => isPrintable(value, NAME_MAX_LENGTH)
export const isVersion: Shape<string> = (value): value is string => isPrintable(value, VERSION_TEXT_MAX_LENGTH)
export const isMachineWord: Shape<string> = (value): value is string =>
  text(value) && value.length <= MACHINE_WORD_MAX_LENGTH && MACHINE_WORD.test(value)

/** Replaces characters that are unsafe in a terminal and truncates to `maxLength`. The result is never empty. */
export function printableWithin(given: string, maxLength: number): string {
  if (isPrintable(given, maxLength)) return given
  const visible = Array.from(given, (character) => (UNPRINTABLE.test(character) ? '?' : character))
  while (visible.join('').length > maxLength) visible.pop() // Never splits a surrogate pair.
  return visible.join('') || '?'
}

function isPrintable(value: unknown, maxLength: number): boolean {
  return text(value) && value.length > 0 && value.length <= maxLength && !UNPRINTABLE.test(value)
}
