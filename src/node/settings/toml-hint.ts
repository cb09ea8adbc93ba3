const QUOTES = /^["'\u2018\u2019\u201c-\u201e]|["'\u2018\u2019\u201c-\u201e]$/g

/** Suggests a fix for common TOML mistakes: missing or typographic quotes, backslashes, `:` for `=`. */
export function tomlHint(line: string): string | undefined {
  if (line.includes('\ufffd')) return ENCODING_HINT
  const [, key, written] = /^\s*([\w-]+)\s*[=:]\s*(\S.*?)(?:\s+#.*)?\s*$/.exec(line) ?? []
  if (key === undefined || written === undefined || written === '[') return undefined
  const items = /^\[(.*)\]$/.exec(written)?.[1]?.split(',')
  const value = items === undefined ? literal(written) : `[${items.map(literal).join(', ')}]`
  const isPlain = /^[^:]*=/.test(line) && !/[^\S \t]/.test(line) // A line copied from a web page may have no-break spaces.
  if (value === written && isPlain) return undefined // The fault is elsewhere, such as a repeated key.
  return `write it as ${key} = ${value}`
}

export const ENCODING_HINT = 'the file is not in the UTF-8 encoding; save it as UTF-8'

function literal(written: string): string {
  const trimmed = written.trim()
  if (/^(?:true|false|0|[1-9]\d*|"[^"\\]*"|'[^']*')$/.test(trimmed)) return trimmed
  const text = trimmed.replace(QUOTES, '')
  // Single quotes keep the backslashes of a Windows path.
  return text.includes('\\') && !text.includes("'") ? `'${text}'` : JSON.stringify(text)
}
