import { dirname } from 'node:path'
import type { FileStat } from '../../base/files/sync-files.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Call } from '../../execution/calls/call.ts'
import { systemMarkerFiles } from '../../execution/privacy/marker.ts'
import type { PathTable } from '../../inputs/path-table.ts'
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
  return chosen.getOrInsertComputed(stat, () => [
    ...new Map(info.sources.map((path) => [foldersOf(path), path])).values(),
  ])
}
