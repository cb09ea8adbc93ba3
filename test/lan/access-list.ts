import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** One name in the first column of a table in docs/access.md, with the last column of its row. */
export interface Entry {
  readonly name: string
  readonly access: string
}

const PAGE = readFileSync(join(import.meta.dirname, '../../docs/access.md'), 'utf8')

/** The entries of the table whose first column has this heading. */
export function accessList(heading: 'Port' | 'Routes' | 'Path'): readonly Entry[] {
  const table = PAGE.split('\n\n').find((block) => block.startsWith(`|${heading}|`)) ?? assert.fail(heading)
  return table
    .split('\n')
    .slice(2)
    .flatMap((row) => {
      const [, names = '', , access = ''] = row.split('|')
      return Array.from(names.matchAll(/`([^`]+)`/g), ([, name = '']) => ({ name, access }))
    })
}

/** The entry that covers a port or path. `/**` covers a directory and all in it; the first match counts. */
export function entryFor(list: readonly Entry[], subject: string): Entry | undefined {
  const patternOf = (name: string) =>
    name.replaceAll('.', '\\.').replace(/\/\*\*|\*/g, (wildcard) => (wildcard === '*' ? '[^/]*' : '(/.*)?'))
  return list.find(({ name }) => new RegExp(`^${patternOf(name)}$`).test(subject))
}
