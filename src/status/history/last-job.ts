import { realpathSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, normalize, sep } from 'node:path'
import { inFolder } from '../../base/paths/file-name.ts'
import { nulSeparated, type Tables } from '../../base/state/tables.ts'
import { sourcesIn } from '../../tools/registry.ts'

/**
 * The id of a file's last job, and the file's real path. An absolute `name` matches only that file, however the build
 * spelled it; a relative one matches the end of any path. Preprocessing counts only if nothing compiled the file.
 */
export function selectLastJob(
  tables: Tables,
  name: string,
): { readonly id: number; readonly path: string } | undefined {
  const real = isAbsolute(name) ? realPath(name) : undefined
  const matches = (path: string) =>
    real === undefined ? normalize(path).endsWith(sep + normalize(name)) : realPath(path) === real
  const found = [...new Set([basename(name), basename(real ?? name)])]
    .flatMap((each) => candidates(tables, each))
    .sort((one, other) => Number(one.onlyPreprocessed) - Number(other.onlyPreprocessed) || other.id - one.id)
    .find(({ path }) => matches(path))
  return found && { id: found.id, path: realPath(found.path) }
}

interface Candidate {
  readonly id: number
  readonly path: string
  readonly onlyPreprocessed: boolean
}

/** Jobs that have such a file as their subject, or else on their command line, as a call with several sources does. */
function candidates(tables: Tables, fileName: string): readonly Candidate[] {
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
    ...subjects.map(({ id, source }) => ({ id: Number(id), path: String(source), onlyPreprocessed: false })),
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

/** Resolves the symbolic links in as much of a path as still exists. */
function realPath(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    return dirname(path) === path ? path : join(realPath(dirname(path)), basename(path))
  }
}
