import { posix, win32 } from 'node:path'

/** A program's name without its directory. On Windows, `C:\mingw\bin\GCC.EXE` gives `gcc`. */
export function programName(path: string, platform: NodeJS.Platform = process.platform): string {
  return platform === 'win32'
    ? win32
        .basename(path)
        .toLowerCase()
        .replace(/\.exe$/, '')
    : posix.basename(path)
}
