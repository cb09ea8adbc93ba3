import type { FileEntry } from '../../../inputs/entries.ts'

/** Equal for all paths of one file, whether symlinks or hard links lead to it. */
export function fileIdentity({ stat }: Pick<FileEntry, 'stat'>): string {
  return `${stat?.dev}:${stat?.ino}`
}
