export type ScriptInput =
  { readonly kind: 'file'; readonly path: string } | { readonly kind: 'library'; readonly name: string }

/** Size limit for linker scripts. Those that replace a library have a few hundred bytes. */
export const LINKER_SCRIPT_MAX_BYTES = 64 * 1024

/**
 * Returns the files and libraries named by a linker script that replaces a library, such as `libc.so`. Returns
 * undefined if it has any command other than `GROUP`, `INPUT` and `OUTPUT_FORMAT`.
 */
export function readLinkerScript(bytes: Uint8Array): readonly ScriptInput[] | undefined {
  if (bytes.length > LINKER_SCRIPT_MAX_BYTES) return undefined
  const text = Buffer.from(bytes)
    .toString('latin1')
    .replace(/\/\*[\s\S]*?\*\//g, ' ')
  const tokens = text.match(/[(),;]|[^\s(),;]+/g) ?? []
  const inputs: ScriptInput[] = []
  for (let at = 0; at < tokens.length;) {
    const command = tokens[at] ?? ''
    const end = closing(tokens, at + 1)
    if (end === undefined) return undefined
    const inside = tokens.slice(at + 2, end)
    at = end + 1
    if (command === 'OUTPUT_FORMAT') continue
    if (command !== 'GROUP' && command !== 'INPUT') return undefined
    for (const token of inside) {
      if (/^[(),;]$|^AS_NEEDED$/.test(token)) continue
      if (!/^(?:-l)?[\w./+-]+$/.test(token) || /^-(?!l)/.test(token)) return undefined
      inputs.push(token.startsWith('-l') ? { kind: 'library', name: token.slice(2) } : { kind: 'file', path: token })
    }
  }
  return inputs
}

/**
 * Returns every word of a script that could be a file's name, including those in comments. Returns undefined if it is
 * not text, or may change the search path, the output's name or the format of inputs.
 */
export function scriptWords(bytes: Uint8Array): readonly string[] | undefined {
  if (bytes.length > LINKER_SCRIPT_MAX_BYTES) return undefined
  const text = Buffer.from(bytes).toString()
  if (/[\0\uFFFD]|\b(?:SEARCH_DIR|OUTPUT|TARGET|MAP)\s*[(/]|\$SYSROOT|[("]\s*=|\s=\//.test(text)) return undefined
  // Which characters belong to a name depends on the linker and the context.
  const words = [/"([^"\n]+)"/g, /([^\s(){};"]+)/g, /([^\s(){};",:]+)/g, /([\w./+~-]+)/g].flatMap((pattern) =>
    [...text.matchAll(pattern)].map(([, word = '']) => word),
  )
  return [...new Set(words)]
}

/** Returns the index of the parenthesis that closes the one at `from`. */
function closing(tokens: readonly string[], from: number): number | undefined {
  if (tokens[from] !== '(') return undefined
  let depth = 0
  for (let at = from; at < tokens.length; at += 1) {
    if (tokens[at] === '(') depth += 1
    if (tokens[at] === ')') depth -= 1
    if (depth === 0) return at
  }
  return undefined
}
