import { rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { type Cell, pass, skip } from './report.ts'
import type { Workspace } from './workspace.ts'

export interface StartCheckInit {
  readonly launcher: string
  readonly stateDirectory: string
  readonly env: NodeJS.ProcessEnv
}

/** The first build always needs Node.js, and the node learns of it a moment later. */
const BUILDS_MAX = 4
const PAUSE_MS = 300
const MARKER = 'started-through-node'
/** The others are left out, because Node.js may have added some to our environment that the user's shell lacks. */
const KEPT_VARIABLE = /^(?:PATH|HOME|TMPDIR|XDG_\w+|HG_\w+)$/

/** Whether a repeated build starts without Node.js. Undefined on Windows, where none does. */
export async function checkNativeStart(
  { clock, workspace }: { readonly clock: Clock; readonly workspace: Workspace },
  init: StartCheckInit,
  signal: AbortSignal,
): Promise<Cell | undefined> {
  if (process.platform === 'win32') return undefined
  workspace.write('mark.cjs', `require('node:fs').writeFileSync('${MARKER}', '')\n`)
  const unset = Object.keys(init.env).flatMap((name) => (KEPT_VARIABLE.test(name) ? [] : [[name, undefined]]))
  const env = { ...Object.fromEntries(unset), HG_HOME: init.stateDirectory, NODE_OPTIONS: '--require ./mark.cjs' }
  for (let builds = 0; builds < BUILDS_MAX; builds++) {
    rmSync(join(workspace.directory, MARKER), { force: true })
    const { exitCode } = await workspace.plain([init.launcher, '/bin/sh', '-c', ':'], signal, { env })
    if (exitCode === 0 && workspace.read(MARKER) === undefined) return pass()
    await clock.sleep(PAUSE_MS, signal)
  }
  return skip({
    reason: 'a repeated build still starts through Node.js',
    remedy: 'builds work, but start more slowly; see docs/development/build-start.md',
  })
}
