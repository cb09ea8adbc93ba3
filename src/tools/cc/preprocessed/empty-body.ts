import { type Guard, guardsIn, keywordNames } from './guards.ts'
import { isCode, lineStart, type Region, regionAt, type Token, tokenAfter } from './source-layout.ts'

/**
 * Whether clang might print `-Wempty-body` for the source of this text. It compares the line of `)` according to the line
 * markers with the physical line of `;`, and those differ in preprocessed source.
 */
export function mayHaveEmptyBody(text: string, regions: readonly Region[]): boolean {
  const names = keywordNames('if', 'for', 'while', 'switch')
  for (const guard of guardsIn(text, names, (at) => regionAt(regions, at)?.isWarnedOf === true)) {
    if (guard.body.text !== ';' || !isSuspect(text, guard)) continue
    if (isCode(text, regionAt(regions, guard.name.at)?.start ?? 0, guard.name)) return true
  }
  return false
}

/** A loop is suspect only before a block, or before a statement that begins further right. */
function isSuspect(text: string, { name, keyword, where, last, body }: Guard): boolean {
  if (lineStart(text, body.at) > last.at) return false
  const next = tokenAfter(text, body, where)
  if (keyword !== 'for' && keyword !== 'while') return keyword !== 'if' || next.text !== 'else'
  // The text still has the branches that are not taken.
  if (text.slice(body.at, next.at).includes('#')) return true
  const columnOf = ({ at }: Token) => at - lineStart(text, at)
  // A macro may stand for a block.
  const mayBeBlock = () => next.text === '{' || new RegExp(`define\\s+${/^\w*/.exec(next.text)?.[0]}\\b`).test(text)
  return next.text !== '}' && (columnOf(next) > columnOf(name) || mayBeBlock())
}
