import { dirname, join } from 'node:path'
import { isPreloadable } from '../base/paths/file-name.ts'
import { disk } from '../inputs/reads.ts'

/** The directory of the observer; undefined where there is none. */
export function observerBeside(launcherPath: string | undefined): string | undefined {
  const folder = dirname(launcherPath ?? '/')
  const isBuilt = ['observe', 'observe.so'].every((name) => disk.exists(join(folder, name)))
  return process.platform === 'linux' && isBuilt && isPreloadable(folder) ? folder : undefined
}
