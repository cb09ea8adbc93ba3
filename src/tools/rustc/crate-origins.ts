import { dirname } from 'node:path'
import { inFolder } from '../../base/file-name.ts'
import { getOrInsert } from '../../base/memoize.ts'
import type { FileStat } from '../../base/sync-files.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { Call } from '../../scheduler/calls/call.ts'
import { systemMarkerFiles } from '../../scheduler/privacy/marker.ts'
import { buildScriptFiles } from './build-script.ts'
import { depInfoAt } from './crate-files.ts'
import type { Dependencies } from './dependencies.ts'
import type { RustcCommand } from './rustc-command.ts'

/** The files whose privacy a crate inherits. Dependency files speak for the crates that this node has not compiled. */
export function crateOrigins(
  table: PathTable,
  { cwd, env }: Pick<Call, 'env'> & { readonly cwd: string },
  { target }: RustcCommand,
  { files, depFiles }: Dependencies,
): readonly string[] {
  const ofScript = buildScriptFiles(table, env, target)
  const listings = [...depFiles, ...ofScript.filter((path) => path.endsWith('.d'))]
  return [...files, ...ofScript, ...listings.flatMap((path) => oneSourcePerFolder(table, cwd, path))]
}

/** For each version of a dependency file. Every crate above that dependency asks for the same. */
const chosen = new WeakMap<FileStat, readonly string[]>()

function oneSourcePerFolder(table: PathTable, cwd: string, depFile: string): readonly string[] {
  const foldersOf = (path: string) => `${dirname(path)}\0${dirname(systemMarkerFiles.realPath(inFolder(cwd, path)))}`
  const info = depInfoAt(table, depFile)
  const { stat } = table.entry(depFile)
  if (info === undefined || stat === undefined) return []
  return getOrInsert(chosen, stat, () => [...new Map(info.sources.map((path) => [foldersOf(path), path])).values()])
}
