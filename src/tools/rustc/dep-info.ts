import { asBuffer } from '../../base/data/bytes.ts'

/** What rustc's dependency file lists. It leaves out other crates, native libraries and all that macros read. */
export interface DepInfo {
  readonly sources: readonly string[]
  /** What `env!` and `option_env!` read, with undefined for a variable that was not set. */
  readonly variables: ReadonlyMap<string, string | undefined>
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r' }

/** Each source has a rule without prerequisites, in which only spaces are escaped. */
export function parseDepInfo(bytes: Uint8Array): DepInfo {
  const sources: string[] = []
  const variables = new Map<string, string | undefined>()
  for (const line of asBuffer(bytes).toString().split('\n')) {
    const [, name, value] = /^# env-dep:([^=]*)(?:=(.*))?$/s.exec(line) ?? []
    if (name !== undefined) variables.set(unescaped(name), value && unescaped(value))
    else if (line.endsWith(':')) sources.push(line.slice(0, -1).replaceAll('\\ ', ' '))
  }
  return { sources, variables }
}

function unescaped(escaped: string): string {
  return escaped.replace(/\\(.)/g, (_, letter: string) => ESCAPES[letter] ?? letter)
}
