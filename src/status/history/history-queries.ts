import { realpathSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, normalize, parse, sep } from 'node:path'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import type { Row } from '../../base/state/tables.ts'
import { nulSeparated, type Tables } from '../../base/state/tables.ts'
import { sourcesIn } from '../../tools/registry.ts'
import type { HeaderCost } from '../header-listing.ts'
import type { ProducedObject } from '../verification.ts'
import { textOrNull } from './job-rows.ts'
import { mainOutputs } from './left-no-output.ts'

/**
 * The id of a file's last job, and the file's real path. An absolute `name` matches only that file, however the build
 * spelled it; a relative one matches the end of any path. Preprocessing counts only if nothing compiled the file. For an
 * output, it is the job that wrote it, and the path of that job's source.
 */
export function selectLastJob(
  tables: Tables,
  name: string,
): { readonly id: number; readonly path: string } | undefined {
  const real = isAbsolute(name) ? realPath(name) : undefined
  const matches = (path: string) =>
    real === undefined ? normalize(path).endsWith(sep + normalize(name)) : realPath(path) === real
  const fileNames = [...new Set([basename(name), basename(real ?? name)])]
  const lastOf = (find: typeof asSource) =>
    fileNames
      .flatMap((each) => find(tables, each))
      .sort(
        (one, other) => Number(one.onlyPreprocessed ?? 0) - Number(other.onlyPreprocessed ?? 0) || other.id - one.id,
      )
      .find(({ path }) => matches(path))
  const found = lastOf(asSource) ?? lastOf(asOutput)
  return found && { id: found.id, path: realPath(found.source ?? found.path) }
}

interface Candidate {
  readonly id: number
  readonly path: string
  /** Set if `path` is the job's output. */
  readonly source?: string
  readonly onlyPreprocessed?: boolean
}

/** Jobs that have such a file as their subject, or else on their command line, as a call with several sources does. */
function asSource(tables: Tables, fileName: string): readonly Candidate[] {
  const subjects = tables.all(
    'SELECT max(id) AS id, source FROM jobs WHERE substr(source, -length(?1)) = ?1 GROUP BY source',
    fileName,
  )
  const commands = tables.all(
    `SELECT id, cwd, words FROM commands JOIN jobs ON job = id
    WHERE substr(source, -length(?1)) != ?1 AND instr(CAST(words AS BLOB), CAST(?1 AS BLOB))`,
    fileName,
  )
  return [
    ...subjects.map(({ id, source }) => ({ id: Number(id), path: String(source) })),
    ...commands.flatMap(({ id, cwd, words }) => {
      const args = nulSeparated(words)
      return sourcesIn(args)
        .filter((source) => source.endsWith(fileName))
        .map((source) => ({
          id: Number(id),
          path: inFolder(String(cwd), source),
          onlyPreprocessed: args.some((arg) => /^-(?:E|MM?)$/.test(arg)),
        }))
    }),
  ]
}

/** The output of a compile that ran untouched is known only from its command line, which may name just the source. */
function asOutput(tables: Tables, fileName: string): readonly Candidate[] {
  const rows = tables.all(
    `SELECT id, source, output, cwd, words FROM jobs LEFT JOIN commands ON job = id WHERE substr(output, -length(?1)) = ?1
    OR (compile AND output IS NULL AND instr(CAST(words AS BLOB), CAST(?2 AS BLOB)))`,
    fileName,
    parse(fileName).name,
  )
  return rows.flatMap(({ id, source, output, cwd, words }) => {
    const paths = output
      ? [String(output)]
      : mainOutputs(nulSeparated(words)).map((name) => inFolder(String(cwd), name))
    return paths
      .filter((path) => path.endsWith(fileName))
      .map((path) => ({ id: Number(id), path, source: String(source) }))
  })
}

/** Resolves the symbolic links in as much of a path as still exists. */
function realPath(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    return dirname(path) === path ? path : join(realPath(dirname(path)), basename(path))
  }
}

/** More commands than follow one build, such as its tests and runs of its program. */
const SKIPPED_MAX = 20

/** The build that ended last. If it had nothing to compile, link or cache, the last one in its project that had. */
export function selectLastBuild(tables: Tables, hasCommands: (build: string) => boolean): Row | undefined {
  const rows = tables.all(
    `SELECT *, EXISTS (SELECT 1 FROM jobs WHERE build = builds.id AND (compile OR link)) AS has_work
    FROM builds WHERE ended_at NOT NULL ORDER BY ended_at DESC LIMIT ?`,
    SKIPPED_MAX + 1,
  )
  const folder = String(rows[0]?.['cwd'])
  const isOfProject = ({ cwd }: Row) => isBelow(String(cwd), folder) || isBelow(folder, String(cwd))
  const hasWork = ({ id, has_work }: Row) => has_work === 1 || hasCommands(String(id))
  return rows.find((row) => isOfProject(row) && hasWork(row)) ?? rows[0]
}

export type HeaderChanges = Pick<HeaderCost, 'path' | 'changes' | 'compiles' | 'spentMs'>

const MISS = /^header-changed: (.*?)(?: and \d+ more)?$/s

/** The compiles that each header has caused. A job names only the first of several changed headers. */
export function selectHeaderChanges(tables: Tables): readonly HeaderChanges[] {
  const rows = tables.all(
    `SELECT miss, build, count(*) AS compiles, total(cost_ms) AS ms FROM jobs
    WHERE compile AND (at != 'cache' OR on_save) AND miss GLOB 'header-changed: *' GROUP BY miss, build`,
  )
  const byHeader = Map.groupBy(rows, ({ miss }) => MISS.exec(String(miss))?.[1] ?? '')
  return Array.from(byHeader, ([path, all]) => ({
    path,
    changes: new Set(all.map(({ build }) => build)).size,
    compiles: all.reduce((sum, { compiles }) => sum + Number(compiles), 0),
    spentMs: all.reduce((sum, { ms }) => sum + Number(ms), 0),
  }))
}

/** The latest `max` objects that builds got from the machines with these ids or names, oldest first. */
export function selectProduced(tables: Tables, machines: readonly string[], max: number): readonly ProducedObject[] {
  const rows = tables.all(
    `SELECT output, jobs.started_at, build, command, cwd FROM jobs LEFT JOIN builds ON builds.id = build
    WHERE (producer_id IN (SELECT value FROM json_each(?1)) OR producer_name IN (SELECT value FROM json_each(?1)))
    AND output IS NOT NULL ORDER BY jobs.id DESC LIMIT ?2`,
    JSON.stringify(machines),
    max,
  )
  return rows.toReversed().map(({ output, started_at, build, command, cwd }) => ({
    output: String(output),
    startedAt: Number(started_at),
    build: textOrNull(build),
    command: textOrNull(command),
    cwd: textOrNull(cwd),
  }))
}
