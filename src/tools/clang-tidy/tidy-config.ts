/** What clang-tidy's configuration for one source means to us. */
export interface TidyConfig {
  /** All of it, as clang-tidy prints it. */
  readonly text: string
  /** Arguments that it adds to the compile. */
  readonly extraArgs: readonly string[]
  readonly extraArgsBefore: readonly string[]
  /** Arguments that it removes before it adds those. */
  readonly removedArgs: readonly string[]
  /** Whether it says if findings are coloured. Otherwise that depends on the terminal. */
  readonly decidesColours: boolean
}

/** clang-tidy looks for this file above the source, above its working directory and, for some checks, above each header. */
export const CONFIG_NAME = '.clang-tidy'
/** Checks that rewrite includes look for these above the source. */
export const STYLE_NAMES: readonly string[] = ['.clang-format', '_clang-format']

/** The allowlist of configuration keys. Any other key may change which files are read. Clients and workers both apply it. */
const KEYS = `AnalyzeTemporaryDtors CheckOptions Checks ExcludeHeaderFilterRegex ExtraArgs ExtraArgsBefore FormatStyle
  HeaderFileExtensions HeaderFilterRegex ImplementationFileExtensions InheritParentConfig RemovedArgs SystemHeaders UseColor
  User WarningsAsErrors`.split(/\s+/)

/** Parses what `configArgs` print. Undefined if it has an unknown key, or an argument in a form that is not understood. */
export function parseConfig(text: string): TidyConfig | undefined {
  const keys = text.match(/^[^\s:]+(?=:)/gm) ?? []
  if (!text.startsWith('---') || !keys.every((key) => KEYS.includes(key))) return undefined
  const [extraArgs, extraArgsBefore, removedArgs] = ['ExtraArgs', 'ExtraArgsBefore', 'RemovedArgs'].map((key) =>
    listAt(text, key),
  )
  if (extraArgs === undefined || extraArgsBefore === undefined || removedArgs === undefined) return undefined
  return { text, extraArgs, extraArgsBefore, removedArgs, decidesColours: /^UseColor:/m.test(text) }
}

function listAt(text: string, key: string): readonly string[] | undefined {
  const [, body] = new RegExp(`^${key}:(.*(?:\\r?\\n .*|\\r?\\n(?=\\r?\\n))*)`, 'm').exec(text) ?? []
  if (body === undefined || body.trim() === '[]') return []
  const lines = body.split(/\r?\n/).filter((line) => line.trim() !== '')
  const items = lines.flatMap((line) => scalarOf(/^ {2}- (.*)$/.exec(line)?.[1] ?? '') ?? [])
  return items.length === lines.length ? items : undefined
}

/** The value of a YAML scalar on one line. Undefined if it has backslash escapes, which LLVM rarely needs. */
export function scalarOf(written: string): string | undefined {
  if (/^[^'"]/.test(written)) return written
  if (/^"[^"\\]*"$/.test(written)) return written.slice(1, -1)
  return /^'((?:[^']|'')*)'$/.exec(written)?.[1]?.replaceAll("''", "'")
}

/** Whether a configuration passes the name of a file or directory to the static analyzer, which would read it. */
export function namesAnalyzerFiles(config: string): boolean {
  return /clang-analyzer-(?:[\w.]+:\w*Config|[\w-]+-(?:path|dir|list|name|file)\b)/.test(config)
}
