import {
  chmodSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  read,
  readSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { basename, dirname, posix } from 'node:path'
import { promisify } from 'node:util'
import { RunnerError, type RunRequest } from '../action/runner.ts'
import { disposable } from '../base/async/disposable.ts'
import { pause } from '../base/async/repeat.ts'
import type { Clock } from '../base/clock.ts'
import { ifThere } from '../base/files/if-there.ts'
import type { JobPaths } from './job-paths.ts'
import type { RunLimits } from './run-limits.ts'
import { TREE_LIST } from './tree-list.ts'

/** Larger files use the thread pool. For smaller ones, which are in memory, that would cost more than the I/O. */
const SYNC_MAX_BYTES = 256 * 1024

/** Creates a run's directories and input files under `root`. */
export async function placeFiles(root: string, paths: JobPaths, files: RunRequest['files']): Promise<void> {
  try {
    for (const folder of paths.folders) makeFolder(root, folder)
    for (const [index, { bytes, mtimeSeconds }] of files.entries()) {
      const path = `${root}${paths.files[index]}`
      await writeNew(path, bytes)
      if (mtimeSeconds === undefined) continue
      const time = new Date(1000 * mtimeSeconds) // A negative number would mean the current time.
      utimesSync(path, time, time)
    }
  } catch (error) {
    refuse(error)
  }
}

/** Writes the tree list into the sandbox's root, where the sandbox process reads it. */
export function placeList(root: string, list: Uint8Array): Promise<void> {
  return writeNew(root + TREE_LIST, list).catch(refuse)
}

/** Blames a failure on the request: conflicting paths, or more data than the sandbox can hold. */
function refuse(cause: unknown): never {
  throw new RunnerError({ code: 'RUNNER_PATH_REFUSED' }, 'an input file cannot be created', { cause })
}

/** Creates a directory and its parents, world-writable because the compile may run as another user. */
function makeFolder(root: string, folder: string): void {
  if (folder === '/' || existsSync(root + folder)) return
  makeFolder(root, posix.dirname(folder))
  mkdirSync(root + folder)
  chmodSync(root + folder, 0o777)
}

async function writeNew(path: string, bytes: Uint8Array): Promise<void> {
  // `wx` neither follows a symlink nor overwrites a file.
  const options = { flag: 'wx', mode: 0o644 }
  if (bytes.length <= SYNC_MAX_BYTES) writeFileSync(path, bytes, options)
  else await writeFile(path, bytes, options)
}

/**
 * Reads the outputs after all of the compile's processes have exited; undefined for any that is not a regular file.
 * Symlinks are never followed, because a hostile compile could point them outside its root.
 */
export async function collectFiles(
  root: string,
  paths: readonly string[],
  { outputBytes }: Pick<RunLimits, 'outputBytes'>,
): Promise<readonly (Uint8Array | undefined)[]> {
  const found: (Uint8Array | undefined)[] = []
  let left = outputBytes
  for (const path of paths) {
    const bytes = await readRegular(root, path, left)
    left -= bytes?.length ?? 0
    found.push(bytes)
  }
  return found
}

async function readRegular(root: string, path: string, maxBytes: number): Promise<Uint8Array | undefined> {
  const file = ifThere(() => openRegular(root, path))
  if (file === undefined) return undefined
  using _file = disposable(() => closeSync(file))
  const found = fstatSync(file)
  if (!found.isFile()) return undefined
  if (found.size > maxBytes) throw new RunnerError({ code: 'RUNNER_TOO_LARGE', what: 'output' }, `${path} is too large`)
  return await readWhole(file, found.size)
}

function openRegular(root: string, path: string): number | undefined {
  for (let folder = posix.dirname(path); folder !== '/'; folder = posix.dirname(folder)) {
    if (!lstatSync(root + folder).isDirectory()) return undefined
  }
  // Without O_NONBLOCK, opening a FIFO would block.
  return openSync(root + path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
}

const readInThread = promisify(read)

async function readWhole(file: number, size: number): Promise<Uint8Array> {
  const bytes = Buffer.allocUnsafe(size)
  let filled = 0
  while (filled < size) {
    const part =
      size <= SYNC_MAX_BYTES
        ? readSync(file, bytes, filled, size - filled, filled)
        : (await readInThread(file, bytes, filled, size - filled, filled)).bytesRead
    if (part === 0) break // The file shrank, which is possible in an unconfined directory.
    filled += part
  }
  return bytes.subarray(0, filled)
}

const POLL_MS = 20

/**
 * Runs a compile, and passes the output at `path` on as soon as it exists. Its directory is opened first, because a hostile
 * compile could replace that with a symlink that leads out of the sandbox.
 */
export async function withEarlyOutput<T>(
  { clock, limits }: { readonly clock: Clock; readonly limits: RunLimits },
  { path, send }: NonNullable<RunRequest['early']>,
  run: () => Promise<T>,
): Promise<T> {
  const folder = openSync(dirname(path), constants.O_RDONLY | constants.O_DIRECTORY)
  const ended = new AbortController()
  const watch = async () => {
    for (; !ended.signal.aborted; await pause(clock, POLL_MS, ended.signal)) {
      const [bytes] = await collectFiles(`/proc/self/fd/${folder}`, [`/${basename(path)}`], limits)
      if (bytes !== undefined) return send(bytes)
    }
  }
  const [running, watching] = [run().finally(() => ended.abort()), watch()]
  await Promise.allSettled([running, watching])
  closeSync(folder)
  await watching
  return running
}
