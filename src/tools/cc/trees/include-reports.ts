import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { InputTree } from '../../../action/input-tree.ts'
import { sha256 } from '../../../base/digest.ts'
import { messageOf } from '../../../base/errors.ts'
import { FORMAT_VERSIONS } from '../../../base/format-versions.ts'
import type { Logger } from '../../../base/log.ts'
import { nulSeparated, type Tables } from '../../../base/tables.ts'
import { openTables, type TablesKind } from '../../../base/tables-file.ts'
import { treeFilesDigest } from '../../shared/tree-files-digest.ts'

/** What a compiler added to the scanner's own findings for one command. */
export interface IncludeReport {
  readonly paths: readonly string[]
  /** The `reportDigest` of the tree that these paths led to. The report holds only if they lead to it again. */
  readonly digest: string
}

/** The latest report for each command, by the command's digest. */
export interface IncludeReports {
  get(command: string): IncludeReport | undefined
  set(command: string, report: IncludeReport): void
}

/** Covers all of a tree that can change what the preprocessor includes. */
export function reportDigest({ files, links }: InputTree): string {
  return sha256(treeFilesDigest(files, 'twins') + JSON.stringify(links))
}

const FILE = 'includes.sqlite'

const KIND: TablesKind = {
  name: 'record of reported includes',
  format: FORMAT_VERSIONS[FILE],
  migrations: [
    'CREATE TABLE reports (id INTEGER PRIMARY KEY, command TEXT NOT NULL UNIQUE, digest TEXT NOT NULL, paths TEXT NOT NULL) STRICT;',
  ],
}

/** Several times the sources of the largest projects. With Boost, a report takes about 1 KB. */
const REPORTS_MAX = 250_000

/** Keeps reports across restarts. Most projects need none, so the file is created with the first. */
export class StoredIncludeReports implements IncludeReports {
  readonly #log: Logger
  readonly #file: string
  #tables: Tables | undefined

  constructor({ log }: { readonly log: Logger }, { stateDirectory }: { readonly stateDirectory: string }) {
    this.#log = log
    this.#file = join(stateDirectory, FILE)
    if (existsSync(this.#file)) this.#open()
  }

  get(command: string): IncludeReport | undefined {
    const [row] =
      this.#tables?.all('SELECT digest, CAST(paths AS BLOB) AS paths FROM reports WHERE command = ?', command) ?? []
    return row && { digest: String(row['digest']), paths: nulSeparated(row['paths']).filter((path) => path !== '') }
  }

  set(command: string, { digest, paths }: IncludeReport): void {
    const tables = this.#open()
    tables.together(
      () => {
        tables
          .get('REPLACE INTO reports (command, digest, paths) VALUES (?, ?, ?)')
          .run(command, digest, paths.join('\0'))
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
