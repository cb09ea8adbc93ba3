import { statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { availableParallelism, freemem, tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import type { Clock } from '../base/clock.ts'
import { sha256 } from '../base/data/digest.ts'
import { errnoOf } from '../base/errors.ts'
import { makeFolder } from '../base/files/make-folder.ts'
import { LOCAL_SLOTS_EXTRA } from '../base/launcher/launcher-constants.ts'
import { LOCAL_MEMORY_MIN_BYTES, LOCAL_PATIENCE_MS } from '../base/limits/limits.ts'

/** The compile slots that all launchers on this machine share. */
export interface LocalSlots {
  readonly slots: number
  readonly freeMemoryBytes: () => number
  /** Takes a slot until this process exits. False if it is taken; undefined if the system does not support slots. */
  take(slot: number): Promise<boolean | undefined>
  /** When a slot was last taken; a change means that other compiles are making progress. */
  readonly takenAt: () => number
  /** Signals progress to waiting launchers. */
  readonly markTaken: () => void
}

/** The polling interval. It is long because each waiter is a whole Node.js process. */
const POLL_MS = 100

/**
 * Waits for a free slot as long as other compiles make progress. Without slots, the compiler runs anyway. Mirrors
 * local-slot.c, except that it cannot detect stopped compilers because a slot's owner is unknown. Resolves to false,
 * without a slot, once `isNeeded` returns false.
 */
export async function takeLocalSlot(
  clock: Clock,
  args: readonly string[],
  pool: LocalSlots,
  isNeeded = () => true,
): Promise<boolean> {
  if (needsNoSlot(args)) return true
  let takenAt = pool.takenAt()
  let movedAt = clock.now()
  while (clock.now() - movedAt < LOCAL_PATIENCE_MS) {
    for (let slot = 0; slot < pool.slots; slot++) {
      if (slot === 1 && pool.freeMemoryBytes() < LOCAL_MEMORY_MIN_BYTES) break // One compiler may always run.
      if ((await pool.take(slot)) === false) continue
      pool.markTaken()
      return true
    }
    await clock.sleep(POLL_MS)
    if (!isNeeded()) return false
    if (pool.takenAt() !== takenAt) movedAt = clock.now()
    takenAt = pool.takenAt()
  }
  pool.markTaken()
  return true
}

/** Queries and piped compiles need no slot: they could deadlock waiting for the compiler that feeds them. */
function needsNoSlot(args: readonly string[]): boolean {
  return args.includes('-') || args.includes('-E') || !args.some((arg) => !arg.startsWith('-'))
}

/** Implements each slot as a socket name: only one process can listen on it, and it is released on exit. */
export function machineSlots(): LocalSlots {
  // Prefer the UID, because a user may have no passwd entry. Windows only has names.
  const folder = join(tmpdir(), `hybridgrid-${process.geteuid?.() ?? userInfo().username}`)
  const file = join(folder, 'slots')
  const name = `hybridgrid-slot-${sha256(folder).slice(0, 16)}`
  return {
    slots: availableParallelism() + LOCAL_SLOTS_EXTRA,
    freeMemoryBytes: freemem,
    take: (slot) => listenAt(`${name}-${slot}`),
    takenAt: () => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0,
    markTaken: () => {
      try {
        makeFolder(folder, 0o700)
        writeFileSync(file, '')
      } catch {
        // Waiters then time out sooner, which is harmless.
      }
    },
  }
}

/** Prefixes for socket names outside the file system: a socket file would outlive a killed process. */
const ABSTRACT_PREFIXES: Readonly<Partial<Record<NodeJS.Platform, string>>> = { linux: '\0', win32: '\\\\.\\pipe\\' }

function listenAt(name: string): Promise<boolean | undefined> {
  const prefix = ABSTRACT_PREFIXES[process.platform]
  if (prefix === undefined) return Promise.resolve(undefined)
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', (error) => resolve(errnoOf(error) === 'EADDRINUSE' ? false : undefined))
    server.listen(prefix + name, () => resolve(true))
    server.unref()
  })
}
