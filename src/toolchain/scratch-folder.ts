import { mkdtemp, readdir, realpath, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder } from '../base/files/temporary-folder.ts'

/**
 * The directory in which a node probes its compilers: its state directory, if writable. A killed node cannot clean up,
 * and only there can its successor distinguish leftovers from directories that other nodes are using.
 */
export function scratchParent(stateFolder: string): string {
  return temporaryFolder(stateFolder, stateFolder)
}

/** Runs `work` in a new directory below `parent`, and removes the directory afterwards. */
export async function inScratchFolder<T>(parent: string, work: (folder: string) => Promise<T>): Promise<T> {
  const folder = await realpath(await mkdtemp(join(parent, PREFIX)))
  try {
    return await work(folder)
  } finally {
    // On Windows a virus scanner may hold a file, which is no reason to withdraw a compiler. The next start removes it.
    await rm(folder, REMOVAL).catch(() => undefined)
  }
}

/** Removes what a killed node left in its state directory. Never rejects. */
export async function removeScratchFolders(stateFolder: string): Promise<void> {
  const names = await readdir(stateFolder).catch(() => [])
  const left = names.filter((name) => name.startsWith(PREFIX))
  await Promise.allSettled(left.map((name) => rm(join(stateFolder, name), REMOVAL)))
}

export function isScratchPath(path: string): boolean {
  return path.includes(`/${PREFIX}`)
}

const PREFIX = 'hybridgrid-probe-'
/** The children of a driver that was killed live on for a moment, and may create files during the removal. */
const REMOVAL = { recursive: true, force: true, maxRetries: 3 } as const
