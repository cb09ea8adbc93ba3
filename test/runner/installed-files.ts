import { lstatSync, readdirSync, type Stats } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../../src/base/files/if-there.ts'

/**
 * Notes the files below `folders`, and returns a function that lists those whose ctime alone has changed since. A hard
 * link or `chmod` does that. Nodes then identify their compilers again, which makes unrelated tests fail now and then.
 */
export function watchInstalledFiles(folders: readonly string[]): () => readonly string[] {
  const before = folders.flatMap(filesBelow).map((path) => ({ path, stat: statOf(path) }))
  return () => before.flatMap(({ path, stat }) => (differsOnlyInCtime(stat, statOf(path)) ? path : []))
}

/** Symlinks are not followed. */
function filesBelow(folder: string): readonly string[] {
  return (ifThere(() => readdirSync(folder, { withFileTypes: true })) ?? []).flatMap((entry) => {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return filesBelow(path)
    return entry.isFile() ? path : []
  })
}

function statOf(path: string): Stats | undefined {
  return lstatSync(path, { throwIfNoEntry: false })
}

/** A file that an upgrade has replaced does not count. */
function differsOnlyInCtime(before: Stats | undefined, now: Stats | undefined): boolean {
  if (before === undefined || now === undefined) return false
  return before.ino === now.ino && before.mtimeMs === now.mtimeMs && before.ctimeMs !== now.ctimeMs
}
