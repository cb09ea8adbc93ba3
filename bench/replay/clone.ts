import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { cacheFolder } from '../../test/lan/builds/debian-source.ts'
import type { Compile } from './workload.ts'

/** A session's own copy of a project's sources and headers, generated ones included. */
export interface Clone {
  readonly from: string
  readonly to: string
  /** What is copied, relative to both. */
  readonly folders: readonly string[]
}

/** Plans a copy in `to` of all directories that the compiles search or read, and moves the compiles there. */
export function planClone(kept: readonly Compile[], to: string): { clone: Clone; compiles: readonly Compile[] } {
  const from = cacheFolder()
  const used = kept.flatMap(({ flags, inputs }) => [...(flags.match(/(?<=-I)\/\S+/g) ?? []), ...inputs.map(dirname)])
  const own = [...new Set(used)].filter((path) => path.startsWith(`${from}/`) && existsSync(path))
  const all = [...new Set(own.map((path) => relative(from, path)))]
  const folders = all.filter((folder) => !all.some((other) => folder.startsWith(`${other}/`)))
  return { clone: { from, to, folders }, compiles: movedCompiles(kept, from, to) }
}

/** The same compiles for a copy of the project in another directory. */
export function movedCompiles(compiles: readonly Compile[], from: string, to: string): readonly Compile[] {
  const moved = (text: string) => text.replaceAll(from, to)
  return compiles.map((compile) => ({
    ...compile,
    file: moved(compile.file),
    flags: moved(compile.flags),
    inputs: compile.inputs.map(moved),
  }))
}

/** Writes the copy anew. The earlier one is removed last, so that no file or directory gets its old inode number. */
export function writeClone({ from, to, folders }: Clone): void {
  const earlier = join(dirname(to), 'earlier-clone')
  if (existsSync(to)) renameSync(to, earlier)
  mkdirSync(to)
  execFileSync('cp', ['--recursive', '--parents', ...folders, to], { cwd: from })
  rmSync(earlier, { recursive: true, force: true })
}
