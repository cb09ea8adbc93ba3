import type { FileStat } from '../../base/files/sync-files.ts'
import { absolutePath, folderOf } from '../../base/paths/file-name.ts'
import { amongDrives, isOnDrive } from '../../base/paths/windows-path.ts'

/** The paths that a result depends on, spelled as the program uses them. */
export interface InputPaths {
  /** The files that it reads. One that is gone has changed. */
  readonly files: readonly InputPath[]
  /** The paths that it looks up, where there may be nothing. */
  readonly probed: readonly InputPath[]
  /** The paths whose times or directory entries it reads. */
  readonly examined?: readonly InputPath[]
}

/** A scanner's `FileEntry` fits this type. Its optional fields spare a system call, and must be from after the run. */
export interface InputPath {
  readonly path: string
  readonly folder: InputFolder
  readonly name: string
  readonly stat?: FileStat | undefined
  /** Equal to the directory's `changes` if its listing lacks this name. */
  readonly listedAt?: number
}

/** A scanner's `Folder` fits this type. */
interface InputFolder {
  readonly path: string
  readonly changes?: number
  readonly parent?: InputFolder | undefined
  /** Equal to the parent's `changes` if its listing lacks this directory. */
  readonly listedAt?: number
}

/** A scanner also calls a dangling symlink absent, but a listing does not. */
export function isKnownAbsent({ listedAt, folder }: InputPath): boolean {
  return listedAt !== undefined && listedAt === folder.changes
}

/** Replaces the lookups in a directory that is known to be absent with one of that directory. Most lookups are of this kind. */
export function withoutAbsentFolders(probed: readonly InputPath[]): readonly InputPath[] {
  const kept: InputPath[] = []
  let replaced: InputFolder | undefined
  for (const input of probed) {
    const { path, parent, listedAt } = input.folder
    if (listedAt === undefined || listedAt !== parent?.changes || !isKnownAbsent(input)) kept.push(input)
    else if (input.folder !== replaced) {
      replaced = input.folder
      kept.push({ path, folder: parent, name: path.slice(path.lastIndexOf('/') + 1), listedAt })
    }
  }
  return kept
}

export const NO_PATHS: InputPaths = { files: [], probed: [] }

/** The paths for names that are relative to `cwd`. */
export function pathsIn(cwd: string, names: readonly string[]): readonly InputPath[] {
  const base = isOnDrive(cwd) ? amongDrives('', cwd) : cwd
  return names.map((name) => {
    const path = absolutePath(base, name)
    return { path, folder: { path: folderOf(path) }, name: path.slice(path.lastIndexOf('/') + 1) }
  })
}

export function joinPaths(...all: readonly Partial<Pick<InputPaths, 'files' | 'probed'>>[]): InputPaths {
  return {
    files: NO_PATHS.files.concat(...all.map(({ files = [] }) => files)),
    probed: NO_PATHS.probed.concat(...all.map(({ probed = [] }) => probed)),
  }
}
