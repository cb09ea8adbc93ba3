import { printableLines } from '../../base/data/printable.ts'

/** Terminal text styles, named by meaning. Control characters in the text are escaped, so styles do not nest. */
export interface Paint {
  strong(text: string): string
  /** Secondary information. */
  muted(text: string): string
  good(text: string): string
  /** Worth attention, but not an error. */
  warn(text: string): string
  bad(text: string): string
  /** Work done remotely; the same blue as on the status page. */
  remote(text: string): string
}

const as = printableLines

export const PLAIN: Paint = { strong: as, muted: as, good: as, warn: as, bad: as, remote: as }

const style = (code: number) => (text: string) => `\u001b[${code}m${printableLines(text)}\u001b[0m`

const COLOURED: Paint = {
  strong: style(1),
  muted: style(2),
  good: style(32),
  warn: style(33),
  bad: style(31),
  remote: style(36),
}

/** Uses colours if the output is a capable terminal and NO_COLOR (no-color.org) is not set. */
export function paintFor(columns: number | undefined, env: NodeJS.ProcessEnv): Paint {
  return columns === undefined || env.NO_COLOR || env.TERM === 'dumb' ? PLAIN : COLOURED
}

/** The sequences of `COLOURED`. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they begin with ESC.
const OUR_STYLES = /(\u001b\[(?:[012]|3[1236])m)/

/** Escapes every control character in a command's output, except for the emphasis that `paint` can have added. */
export function safeOutput(text: string, paint: Paint): string {
  if (paint === PLAIN) return printableLines(text)
  return text
    .split(OUR_STYLES)
    .map((part, index) => (index % 2 === 1 ? part : printableLines(part)))
    .join('')
}
