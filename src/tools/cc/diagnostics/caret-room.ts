import { plainDiagnostics } from '../../../action/plain-diagnostics.ts'

/**
 * The minimum terminal width at which gcc prints source lines as it does without a terminal. On a narrower one, gcc
 * cuts off the start of a long line whose caret is near or beyond the right edge.
 */
export function columnsNeeded(diagnostics: string): number {
  const lines = plainDiagnostics(diagnostics).split('\n')
  const shown = lines.filter((line) => line.startsWith(' '))
  const longest = Math.max(0, ...shown.map(widthAtMost))
  const caret = Math.max(0, ...shown.map((line) => line.lastIndexOf('^') + 1))
  return caret === 0 ? 0 : Math.min(longest, caret + CARET_MARGIN) + EDGE
}

/** Some characters take two columns. */
function widthAtMost(line: string): number {
  let width = 0
  for (const character of line) width += character < '\x7f' ? 1 : 2
  return width
}

/** The columns that gcc keeps free after the caret. */
const CARET_MARGIN = 10
/** gcc never uses the last column. */
const EDGE = 1
