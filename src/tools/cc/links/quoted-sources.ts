import { stripVTControlCharacters } from 'node:util'

/** The files that diagnostics locate, and so may quote, as `FILE:LINE:`. Undefined if a name is not UTF-8. */
export function quotedSources(stderr: Uint8Array): readonly string[] | undefined {
  const text = stripVTControlCharacters(Buffer.from(stderr).toString())
  // Indented lines are the quotations themselves, and the chain of inlined functions.
  const names = [...text.matchAll(/^(\S.*?):\d+:/gm)].map(([, name = '']) => name)
  return names.some((name) => /[\0\uFFFD]/.test(name)) ? undefined : [...new Set(names)].sort()
}

/** Whether diagnostics quote a source line, as only those of LTO do. */
export function quotesSource(stderr: Uint8Array): boolean {
  return /^ *\d* \|/m.test(stripVTControlCharacters(Buffer.from(stderr).toString()))
}
