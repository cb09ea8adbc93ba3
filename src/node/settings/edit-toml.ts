import { isDeepStrictEqual } from 'node:util'
import { parse, stringify, TomlError } from 'smol-toml'

/**
 * Sets a key in a TOML document without tables, or removes it if `value` is undefined. All other lines and all comments
 * stay as they are, and so does a syntax error in another key's line.
 */
export function withKey(text: string, key: string, value: unknown): string {
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n')
  const edited: string[] = []
  let assignment = value === undefined ? '' : stringify({ [key]: value }).trim()
  for (const statement of statementsOf(lines)) {
    if (keyOf(statement) !== key) {
      edited.push(...statement)
      continue
    }
    const [first = '', ...others] = statement.map((_, row) => commentIn(statement, row))
    edited.push(...[assignment + first, ...others].map((line) => line.trimStart()).filter(Boolean))
    assignment = ''
  }
  if (assignment !== '') edited.push(assignment)
  return edited.map((line) => `${line}\n`).join('')
}

/** An array or a string may span lines, so a statement ends with the first line at which it parses. An invalid one is one line. */
function* statementsOf(lines: readonly string[]): Generator<readonly string[]> {
  let pending: string[] = []
  for (const line of lines) {
    pending.push(line)
    if (parsed(pending) === undefined) continue
    yield pending
    pending = []
  }
  if (pending.length === 0) return
  yield pending.slice(0, 1)
  yield* statementsOf(pending.slice(1))
}

function keyOf(statement: readonly string[]): string | undefined {
  const table = parsed(statement)
  return table ? Object.keys(table)[0] : /^\s*([\w-]+)/.exec(statement[0] ?? '')?.[1]
}

/** A `#` begins a comment if the statement means the same without the rest of that line. */
function commentIn(statement: readonly string[], row: number): string {
  const line = statement[row] ?? ''
  const start = [...line.matchAll(/[ \t]*#/g)].find(({ index }) =>
    isDeepStrictEqual(parsed(statement.with(row, line.slice(0, index))), parsed(statement)),
  )
  return start === undefined ? '' : line.slice(start.index)
}

function parsed(lines: readonly string[]): object | undefined {
  try {
    return parse(lines.join('\n'))
  } catch (error) {
    if (error instanceof TomlError) return undefined
    throw error
  }
}
