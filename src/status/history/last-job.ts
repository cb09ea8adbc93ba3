import { realpathSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, normalize, parse, sep } from 'node:path'
import { inFolder } from '../../base/paths/file-name.ts'
import { nulSeparated, type Tables } from '../../base/state/tables.ts'
import { sourcesIn } from '../../tools/registry.ts'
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
