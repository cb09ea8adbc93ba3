import editDistance from 'damerau-levenshtein'

/** The candidate that a mistyped `word` most likely meant, or undefined if none is close. */
export function nearest(word: string, candidates: Iterable<string>, maxEdits = 2): string | undefined {
  let best: string | undefined
  let bestEdits = maxEdits + 1
  for (const candidate of candidates) {
    if (Math.abs(word.length - candidate.length) > maxEdits) continue
    const needed = editDistance(word, candidate).steps
    if (needed < bestEdits && needed < candidate.length) [best, bestEdits] = [candidate, needed]
  }
  return best
}
