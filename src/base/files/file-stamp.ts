import type { FileMark } from './sync-files.ts'

/** A string that changes when a file is modified or replaced, except within one tick of the file system's clock. */
export function statStamp({ dev, ino, size, mtimeMs, ctimeMs }: Omit<FileMark, 'link'>): string {
  return `${dev} ${ino} ${size} ${mtimeMs} ${ctimeMs}`
}
