import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ifThere } from '../../../base/files/if-there.ts'
import { parseLog } from '../../../observer/observer-log.ts'
import { observerBeside } from '../../../observer/observer-program.ts'
import type { ToolCheck } from '../../definition.ts'

const LOSS = 'compiles with unlisted options, Rust programs and crates that load macros are not cached'
const RUN_MAX_MS = 10_000

/** Observes a program, to find out whether tracing is allowed. */
export const OBSERVER_CHECK: ToolCheck = {
  name: 'observer',
  run(launcherPath) {
    if (process.platform !== 'linux') return undefined
    const folder = observerBeside(launcherPath)
    if (folder === undefined)
      return {
        found: `it cannot be loaded, so ${LOSS}`,
        todo: 'install hybridgrid again, at a path without spaces, `:` or `$`',
      }
    if (canObserve(folder)) return { found: 'it sees what compilers, plugins, Rust macros and linkers read' }
    return {
      found: `it cannot trace programs, so ${LOSS}`,
      todo: 'allow ptrace: it needs Linux 5.3, kernel.yama.ptrace_scope of at most 1, and no other tracer',
    }
  },
}

function canObserve(folder: string): boolean {
  const scratch = mkdtempSync(join(tmpdir(), 'hg-observer-'))
  try {
    const log = join(scratch, 'log')
    const args = [log, join(folder, 'observe.so'), '/usr/bin/env']
    spawnSync(join(folder, 'observe'), args, { env: {}, stdio: 'ignore', windowsHide: true, timeout: RUN_MAX_MS })
    const { isComplete, reports } = parseLog(ifThere(() => readFileSync(log)) ?? new Uint8Array(), scratch)
    return isComplete && reports.length > 0
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}
