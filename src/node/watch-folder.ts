import { statSync, watch } from 'node:fs'
import { basename } from 'node:path'
import { ifThere } from '../base/if-there.ts'
import type { WatchFolder } from '../scheduler/ahead/watches.ts'

/**
 * Watches a directory with inotify on Linux and FSEvents on macOS. Watching its files instead would miss editors that save
 * by renaming, and would take a descriptor for each on macOS.
 */
export const watchFolder: WatchFolder = (folder, changed, lost) => {
  const identity = identityOf(folder)
  const watcher = watch(folder, { persistent: false }, (_event, name) => {
    if (name === null) return
    // Events for the directory itself carry its own name; it may have been deleted or replaced.
    if (name === basename(folder) && identityOf(folder) !== identity) lost()
    else changed(name)
  })
  watcher.on('error', lost)
  return () => watcher.close()
}

/** Includes the creation time, because a new directory often reuses the inode of a deleted one. */
function identityOf(folder: string): string | undefined {
  const stat = ifThere(() => statSync(folder, { bigint: true })) // It may be gone, or out of this user's reach.
  return stat && `${stat.dev} ${stat.ino} ${stat.birthtimeNs}`
}
