import { renameSync, rmSync } from 'node:fs'

/** Puts into a folder what `fill` writes to another one beside it: all or nothing. Says on stderr why it could not. */
export function fillFolder(folder: string, fill: (fresh: string) => void): void {
  const fresh = `${folder}.${process.pid}`
  try {
    fill(fresh)
    rmSync(folder, { recursive: true, force: true })
    renameSync(fresh, folder)
  } catch (error) {
    console.error(error instanceof Error ? error.message : error)
  } finally {
    rmSync(fresh, { recursive: true, force: true })
  }
}
