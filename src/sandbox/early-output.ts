import { closeSync, constants, openSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import type { RunRequest } from '../action/runner.ts'
import type { Clock } from '../base/clock.ts'
import { pause } from '../base/repeat.ts'
import { collectFiles } from './job-files.ts'
import type { RunLimits } from './run-limits.ts'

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
