import { posix, win32 } from 'node:path'

/** A program's name without its directory. On Windows, `C:\mingw\bin\GCC.EXE` gives `gcc`. */
export function programName(path: string, platform: NodeJS.Platform = process.platform): string {
  if (platform !== 'win32') return posix.basename(path)
  const name = win32.basename(path).toLowerCase()
  return name.replace(/\.exe$/, '')
}
