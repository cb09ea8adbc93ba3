import { join } from 'node:path'
import type { InputTree } from '../../../action/input-tree.ts'
import { Tree } from '../../../action/tree.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { messageOf } from '../../../base/errors.ts'
import type { Logger } from '../../../base/log.ts'
import { FORMAT_VERSIONS } from '../../../base/state/format-versions.ts'
import { nulSeparated, type Tables } from '../../../base/state/tables.ts'
import { openTables, type TablesKind } from '../../../base/state/tables-file.ts'
import { disk } from '../../../inputs/reads.ts'
import type { ReportedInclude } from '../includes/reported-includes.ts'

/** What a compiler added to the scanner's own findings for one command. */
export interface IncludeReport {
  readonly includes: readonly ReportedInclude[]
  /** The `reportDigest` of the tree that these led to. The report holds only if they lead to it again. */
  readonly digest: string
}

/** The latest report for each command, by the command's digest. */
export type IncludeReports = Pick<StoredIncludeReports, 'get' | 'set'>

/** Covers all of a tree that can change what the preprocessor includes. */
export function reportDigest(tree: InputTree): string {
  return sha256(Tree.of(tree).digest('twins') + JSON.stringify(tree.links))
}

const FILE = 'includes.sqlite'

const KIND: TablesKind = {
  name: 'record of reported includes',
  format: FORMAT_VERSIONS[FILE],
  migrations: [
    'CREATE TABLE reports (id INTEGER PRIMARY KEY, command TEXT NOT NULL UNIQUE, digest TEXT NOT NULL, paths TEXT NOT NULL) STRICT;',
  ],
}

/** More than the sources of the largest projects. With Boost, a report takes a few KB. */
const REPORTS_MAX = 100_000

/** Precedes a command's digest. Rows without it, from 0.6.0 and earlier, list files and not directives. */
const OF_DIRECTIVES = 'directives '
const STARTS = ['quote', 'angle', 'next'] as const

/** Keeps reports across restarts. Most projects need none, so the file is created with the first. */
export class StoredIncludeReports {
  readonly #log: Logger
  readonly #file: string
  #tables: Tables | undefined

  constructor({ log }: { readonly log: Logger }, { stateDirectory }: { readonly stateDirectory: string }) {
    this.#log = log
    this.#file = join(stateDirectory, FILE)
    if (disk.exists(this.#file)) this.#open()
  }

  get(command: string): IncludeReport | undefined {
    const [row] =
      this.#tables?.all('SELECT digest, paths FROM reports WHERE command = ?', OF_DIRECTIVES + command) ?? []
    return row && { digest: String(row['digest']), includes: includesFrom(nulSeparated(row['paths'])) }
  }

  set(command: string, { digest, includes }: IncludeReport): void {
    const fields = includes.flatMap(({ start, includer, name }) => [start, includer, name])
    const tables = this.#open()
    tables.transaction(
      () => {
        tables
          .get('REPLACE INTO reports (command, digest, paths) VALUES (?, ?, ?)')
          .run(OF_DIRECTIVES + command, digest, fields.join('\0'))
        tables.get('DELETE FROM reports WHERE id <= last_insert_rowid() - ?').run(REPORTS_MAX)
      },
      (error) => this.#log.debug(`the ${KIND.name} could not be written`, { why: messageOf(error) }),
    )
  }

  close(): void {
    this.#tables?.close()
  }

  #open(): Tables {
    this.#tables ??= openTables(this.#file, KIND, this.#log)
    return this.#tables
  }
}

/** A damaged row leads to another tree, which the report's digest reveals. */
function includesFrom(fields: readonly string[]): readonly ReportedInclude[] {
  return fields.flatMap((field, at) => {
    const start = at % 3 === 0 ? STARTS.find((known) => known === field) : undefined
    const [includer, name] = fields.slice(at + 1, at + 3)
    return start && includer && name ? { start, includer, name } : []
  })
}
