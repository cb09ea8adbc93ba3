import { link, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { errnoOf } from '../../base/errors.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import type { Random } from '../../base/random.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { commandOf, processAlive } from './processes.ts'

export interface StartLockComponents {
  readonly clock: Clock
  readonly random: Random
  /** Whether this ID belongs to another process that is starting a node. */
  readonly starts: (pid: number) => boolean
  /** Called once, with the lock's owner, if the wait is unusually long. */
  readonly waiting: (pid: number) => void
}

/** When to report the wait. A start takes a second or two on a slow machine. */
const LOCK_REPORT_MS = 5_000
/** Generous, because a start can be slow on a busy machine; one that takes this long has hung. */
const LOCK_WAIT_MS = 600_000
const LOCK_POLL_MS = 50

/**
 * Runs `work` while holding the state directory's start lock, which covers the time until the node's socket exists. A
 * lock left by a killed process is taken over.
 */
export async function withStartLock<T>(
  components: StartLockComponents,
  stateDirectory: string,
  work: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const { clock } = components
  const file = lockFile(stateDirectory)
  makeFolder(stateDirectory, 0o700)
  const begun = clock.now()
  let isReported = false
  while (!(await take(file))) {
    if (await removeStale(components, file)) continue
    const owner = await ownerOf(file)
    if (owner === undefined) continue // The lock was just released.
    const waitedMs = clock.now() - begun
    if (waitedMs >= LOCK_WAIT_MS || signal?.aborted) {
      throw new CommandError(
        EXIT.notStarted,
        `another \`hg node start\` (process ${owner}) is still starting`,
        `wait for it, or end it with \`kill ${owner}\``,
      )
    }
    if (!isReported && waitedMs >= LOCK_REPORT_MS) {
      components.waiting(owner)
      isReported = true
    }
    await pause(clock, LOCK_POLL_MS, signal)
  }
  try {
    return await work()
  } finally {
    await rm(file, { force: true })
  }
}

/** The process that holds the start lock, if it is still starting a node. */
export function nodeStarting(stateDirectory: string, { starts } = { starts: startsNode }): Promise<number | undefined> {
  return liveOwner(lockFile(stateDirectory), starts)
}

/**
 * Whether this ID belongs to another process that is starting a node. IDs are reused: after a container restart, a
 * stale lock may name this process or a shell.
 */
export function startsNode(pid: number): boolean {
  if (pid === process.pid || !processAlive(pid)) return false
  return isNodeStart(commandOf(pid))
}

/** Whether a command line may be `hg node start`. True if it is unknown or just `hg`, the title that meow sets. */
export function isNodeStart(argv: readonly string[] | undefined): boolean {
  if (argv === undefined || argv.join(' ').trim() === 'hg') return true
  return argv.some((word, index) => word === 'node' && argv[index + 1] === 'start')
}

function lockFile(stateDirectory: string): string {
  return join(stateDirectory, 'start.lock')
}

async function take(file: string): Promise<boolean> {
  const temporary = `${file}.${process.pid}`
  await writeFile(temporary, `${process.pid}\n`, { mode: 0o600 })
  try {
    await link(temporary, file) // Atomic, so the lock never exists without its owner's ID.
    return true
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return false
    throw error
  } finally {
    await rm(temporary, { force: true })
  }
}

/** Removes a stale lock. Renaming it lets only one contender win, which then checks the owner again. */
async function removeStale({ random, starts }: StartLockComponents, file: string): Promise<boolean> {
  if ((await liveOwner(file, starts)) !== undefined) return false
  const aside = `${file}.${random.hex(8)}`
  try {
    await rename(file, aside)
  } catch {
    return true // Another process removed it.
  }
  if ((await liveOwner(aside, starts)) !== undefined) await link(aside, file).catch(() => undefined) // A live lock: restore it.
  await rm(aside, { force: true })
  return true
}

async function liveOwner(file: string, starts: (pid: number) => boolean): Promise<number | undefined> {
  const owner = await ownerOf(file)
  return owner !== undefined && starts(owner) ? owner : undefined
}

async function ownerOf(file: string): Promise<number | undefined> {
  const text = await readFile(file, 'utf8').catch(() => '')
  return /^\d+\n$/.test(text) ? Number(text) : undefined
}
