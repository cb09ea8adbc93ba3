import { dirname, resolve } from 'node:path'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import type { Row, Tables } from '../../base/state/tables.ts'

const SELECT = `SELECT jobs.id, source, output, commands.cwd, builds.cwd AS build_cwd
  FROM jobs LEFT JOIN commands ON job = jobs.id LEFT JOIN builds ON builds.id = build WHERE private = 0`

/** More builds than a node lists. */
const CACHED_BUILDS_MAX = 512

/** Tells which directories the jobs that were not private have worked in. A marker may cover one of them by now. */
export class JobFolders {
  readonly #tables: Tables
  /** The live feed asks about a running build every second, so only its new jobs are read. */
  readonly #ofBuilds = lruCache<string, { lastJob: number; readonly folders: Set<string> }>(CACHED_BUILDS_MAX)

  constructor(tables: Tables) {
    this.#tables = tables
  }

  /** By the job's id. Jobs that are private or cannot be read are missing. */
  ofJobs(ids: readonly number[]): ReadonlyMap<number, readonly string[]> {
    const rows = this.#tables.all(`${SELECT} AND jobs.id IN (SELECT value FROM json_each(?))`, JSON.stringify(ids))
    return new Map(rows.map((row) => [Number(row['id']), foldersIn(row)]))
  }

  /** Undefined if they cannot be read. */
  ofBuild(build: string): ReadonlySet<string> | undefined {
    const known = getOrInsert(this.#ofBuilds, build, () => ({ lastJob: 0, folders: new Set<string>() }))
    const query = `${SELECT} AND build = ? AND jobs.id > ?`
    const rows = this.#tables.read(() => this.#tables.all(query, build, known.lastJob))
    for (const row of rows ?? []) {
      known.lastJob = Math.max(known.lastJob, Number(row['id']))
      for (const folder of foldersIn(row)) known.folders.add(folder)
    }
    return rows && known.folders
  }
}

/** A source's path may have `..`, after a symlink or after a directory that has been deleted, so both forms count. */
function foldersIn({ source, output, cwd, build_cwd }: Row): readonly string[] {
  const isPath = (value: unknown): value is string => typeof value === 'string' && value !== ''
  const files = [source, resolve(String(source)), output].filter(isPath)
  return [...new Set([...files.map((file) => dirname(file)), ...[cwd, build_cwd].filter(isPath)])]
}
