/** Splits a simple command as a POSIX shell would. Undefined if the shell might expand, redirect or run anything else. */
export function shellWords(line: string): readonly string[] | undefined {
  const words: string[] = []
  let word: string | undefined
  let length = 0
  for (const [piece, blank, single, double, escaped] of line.matchAll(PIECE)) {
    length += piece.length
    if (blank === undefined) {
      word = (word ?? '') + (single ?? double?.replace(/\\(["$`\\])/g, '$1') ?? escaped ?? piece)
    } else if (word !== undefined) {
      words.push(word)
      word = undefined
    }
  }
  if (length < line.length) return undefined
  return word === undefined ? words : [...words, word]
}

const PIECE = /([ \t]+)|'([^']*)'|"((?:[^"$`\\]|\\[^\n])*)"|\\([^\n])|[\w@%+=:,./\u0080-\uffff-]+/gy
