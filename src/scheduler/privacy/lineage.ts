import { dirname } from 'node:path'

/** What a call or its output is made from, directly or through other outputs. It only grows. */
export class Lineage {
  /** The directories of all that was read, with their ancestors. A marker in any of them makes it private. */
  readonly folders = new Set<string>()
  /** Whether it stays private without a marker, as after `--no-remote`. */
  isPrivate = false

  addFolders(folders: Iterable<string>): void {
    for (const folder of folders) for (let at = folder; !this.folders.has(at); at = dirname(at)) this.folders.add(at)
  }

  /** The shortest list from which `addFolders` restores them all. */
  innermostFolders(): readonly string[] {
    const parents = new Set(Array.from(this.folders, (folder) => dirname(folder)))
    return [...this.folders].filter((folder) => !parents.has(folder) || this.folders.size === 1).sort()
  }
}
