/** C0 and C1 controls, DEL, the line and paragraph separators, and the marks that reorder text. */
const UNPRINTABLE = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu

/** Escapes untrusted text, JSON-style (`\u001b`), into one line that a terminal displays without interpreting. */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

/** Like `printable`, but preserves newlines and tabs. JSON text still parses to the same value. */
export function printableLines(text: string): string {
  return text.replace(/(\r?\n|\t)|[^\r\n\t]+|\r/g, (part, layout: string | undefined) => layout ?? printable(part))
}
