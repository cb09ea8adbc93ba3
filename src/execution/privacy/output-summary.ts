import { basename } from 'node:path'
import { HEADER } from '../../action/tree-files.ts'
import type { Tables } from '../../base/state/tables.ts'
import { isArchiveName } from './file-parts.ts'
import type { Output } from './output-tables.ts'

/** Tells without a query that an input is no recorded output, which is true of nearly all sources and headers. */
export class OutputSummary {
  /** The outputs that are named like headers. Other headers need not be looked up. */
  readonly headers = new Set<string>()
  /** Those of objects and dependency files are too many to keep. */
  readonly #names = new Set<string>()
  /** A private output is recognized under any name. */
  #hasPrivate: boolean

  constructor(tables: Tables) {
    this.#hasPrivate = tables.all('SELECT 1 FROM outputs WHERE digest IS NOT NULL LIMIT 1').length > 0
    for (const { path } of tables.all("SELECT path FROM outputs WHERE name NOT GLOB '*.[od]'"))
      this.add({ path: String(path) })
  }

  add({ path, digest }: Pick<Output, 'path'> & Partial<Output>): void {
    this.#hasPrivate ||= digest !== undefined
    if (NUMEROUS.test(path)) return
    this.#names.add(basename(path))
    if (HEADER.test(path)) this.headers.add(path)
  }

  /** False only if the file neither is nor contains an output. */
  mayMatch(path: string): boolean {
    return this.#hasPrivate || NUMEROUS.test(path) || isArchiveName(path) || this.#names.has(basename(path))
  }
}

const NUMEROUS = /\.[od]$/
