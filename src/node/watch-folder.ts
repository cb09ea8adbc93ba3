import { readFileSync, statSync, watch } from 'node:fs'
import { basename } from 'node:path'
import { type Clock, drainEvents, nextTurn } from '../base/clock.ts'
import { ifThere } from '../base/files/if-there.ts'
import type { WatchFolder } from '../look-ahead/ahead/watches.ts'

/**
 * Watches directories with inotify on Linux and FSEvents on macOS. Watching their files instead would miss editors that save
 * by renaming, and would take a descriptor for each on macOS.
 *
 * When inotify's queue is full, the kernel drops further events, and libuv discards the notice of that. But libuv empties the
 * queue in one turn of the event loop, so the number of events in a turn shows whether it may have been full.
 */
export class FolderWatcher {
  readonly #clock: Pick<Clock, 'now'>
  readonly #queueMax = inotifyQueueMax()
  #eventsInTurn = 0
  #overflowedAt = Number.NEGATIVE_INFINITY

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** The time on the monotonic clock before which events may have been lost. */
  get overflowedAt(): number {
    return this.#overflowedAt
  }

  readonly watch: WatchFolder = (folder, changed, lost) => {
    const identity = identityOf(folder)
    let isEnded = false
    const watcher = watch(folder, { persistent: false }, (_event, name) => {
      this.#count()
      if (name === null || isEnded) return
      // Events for the directory itself carry its own name; it may have been deleted or replaced.
      if (name === basename(folder) && identityOf(folder) !== identity) lost()
      else changed(name)
    })
    watcher.on('error', (error) => isEnded || lost(error))
    return () => {
      isEnded = true
      // The events of a closed watch would not be counted.
      if (Number.isFinite(this.#queueMax)) void drainEvents().then(() => watcher.close())
      else watcher.close()
    }
  }

  #count(): void {
    if (this.#eventsInTurn === 0) void nextTurn().then(() => (this.#eventsInTurn = 0))
    this.#eventsInTurn += 1
    if (this.#eventsInTurn >= this.#queueMax / 2) this.#overflowedAt = this.#clock.now() // Some reach no listener.
  }
}

const DEFAULT_QUEUE_MAX = 16_384

/** How many events the kernel holds for a process. Infinite on systems without inotify. */
export function inotifyQueueMax(): number {
  if (process.platform !== 'linux') return Number.POSITIVE_INFINITY
  return Number(ifThere(() => readFileSync('/proc/sys/fs/inotify/max_queued_events', 'utf8'))) || DEFAULT_QUEUE_MAX
}

/** Includes the creation time, because a new directory often reuses the inode of a deleted one. */
function identityOf(folder: string): string | undefined {
  const stat = ifThere(() => statSync(folder, { bigint: true })) // It may be gone, or out of this user's reach.
  return stat && `${stat.dev} ${stat.ino} ${stat.birthtimeNs}`
}
