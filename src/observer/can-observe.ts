import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ifThere } from '../base/files/if-there.ts'
import { parseLog } from './observer-log.ts'

const RUN_MAX_MS = 10_000

/** Observes a program with the observer in `folder`, to find out whether tracing is allowed. */
export function canObserve(folder: string): boolean {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'hg-observer-'))
  const log = join(scratch.path, 'log')
  const args = [log, join(folder, 'observe.so'), '/usr/bin/env']
  spawnSync(join(folder, 'observe'), args, { env: {}, stdio: 'ignore', windowsHide: true, timeout: RUN_MAX_MS })
  const { isComplete, reports } = parseLog(ifThere(() => readFileSync(log)) ?? new Uint8Array(), scratch.path)
  return isComplete && reports.length > 0
}
