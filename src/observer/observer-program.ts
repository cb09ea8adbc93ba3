import { dirname, join } from 'node:path'
import { disk } from '../inputs/reads.ts'

/** The directory of the observer; undefined where there is none. */
export function observerBeside(launcherPath: string | undefined): string | undefined {
  const folder = dirname(launcherPath ?? '/')
  const isBuilt = ['observe', 'observe.so'].every((name) => disk.exists(join(folder, name)))
  // LD_PRELOAD splits at spaces and colons, and expands `$`.
  return process.platform === 'linux' && isBuilt && !/[\s:$]/.test(folder) ? folder : undefined
}
