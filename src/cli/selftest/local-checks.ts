import { rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { systemSyncFiles } from '../../base/files/system-sync-files.ts'
import { PathTable } from '../../inputs/path-table.ts'
import { toolchainProcessesUntil } from '../../toolchain/toolchain-process.ts'
import { isGroupProbes } from '../../tools/cc/grouped/probe-query.ts'
import { LinkInputs } from '../../tools/cc/links/link-inputs.ts'
import { probeLinker } from '../../tools/cc/links/mach-o/linker-probe.ts'
import { linksMachO } from '../../tools/cc/links/mach-o/mach-o-linkers.ts'
import type { AskAgent } from '../agent-client.ts'
import type { LocalCompiler } from './local-compiler.ts'
import { type Cell, pass, skip } from './report.ts'
import type { Workspace } from './workspace.ts'

/** What the checks that need no peer work with. */
export interface LocalCheck {
  readonly clock: Clock
  readonly workspace: Workspace
  readonly env: NodeJS.ProcessEnv
  readonly signal: AbortSignal
}

/** A slow link's usual options. A library stands in for objects, because the driver is only asked what it would do. */
const LINK_ARGS = ['-O3', '-flto', '-g', '-lm', '-o', 'program']

/** Runs the probe that a Mach-O linker must pass before its links are cached. Undefined for any other linker. */
export async function checkLinkCache(check: LocalCheck, compiler: LocalCompiler): Promise<Cell | undefined> {
  const { clock, env, signal } = check
  const { directory } = check.workspace
  if (!linksMachO(compiler.target, [])) return undefined
  const components = { clock, files: systemSyncFiles(), processes: toolchainProcessesUntil(signal) }
  const inputs = new LinkInputs({ ...components, table: new PathTable(components) })
  const variables = Object.entries(env).filter((entry): entry is [string, string] => entry[1] !== undefined)
  const query = { compiler: compiler.command, args: LINK_ARGS, cwd: directory, env: new Map(variables) }
  const link = await inputs.machO.find(query)
  const why =
    typeof link === 'string' ? link : await probeLinker({ ...components, inputs, temporaryFolder: directory }, link)
  signal.throwIfAborted()
  if (why === undefined) return pass()
  return skip({
    reason: `links are not cached on this machine: ${why}`,
    remedy: 'builds work, but link every time; see "A link is not cached on macOS" in docs/troubleshooting.md',
  })
}

/** The probes start the compiler about ten times. */
const PROBES_MAX_MS = 60_000

/** Asks the node whether a compiler may preprocess several sources in one process. Undefined if its kind never does. */
export async function checkGroups(
  ask: AskAgent,
  { env, ...compiler }: { readonly command: string; readonly cwd: string; readonly env: NodeJS.ProcessEnv },
): Promise<Cell | undefined> {
  const variables = Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`))
  const asking = ask('group-probes', isGroupProbes, { ...compiler, env: variables }, PROBES_MAX_MS)
  const probes = await asking.catch(() => undefined) // The other checks report a node that is lost.
  if (!probes) return undefined
  const { compatible, identical } = probes
  if (compatible === null) return pass(identical === null ? undefined : 'only for compatible compilers')
  if (identical === null) return pass('only for identical compilers')
  return skip({
    reason: `this compiler preprocesses one source at a time, because ${compatible}`,
    remedy: 'builds work, but use more of this machine; see "Preprocessing in groups" in docs/look-ahead.md',
  })
}

/** The first build always needs Node.js, and the node learns of it a moment later. */
const BUILDS_MAX = 4
const PAUSE_MS = 300
const MARKER = 'started-through-node'
/** The others are left out, because Node.js may have added some to our environment that the user's shell lacks. */
const KEPT_VARIABLE = /^(?:PATH|HOME|TMPDIR|XDG_\w+|HG_\w+)$/

/** Whether a repeated build starts without Node.js. Undefined on Windows, where none does. */
export async function checkNativeStart(
  { clock, workspace, env: given, signal }: LocalCheck,
  { launcher, stateDirectory }: { readonly launcher: string; readonly stateDirectory: string },
): Promise<Cell | undefined> {
  if (process.platform === 'win32') return undefined
  workspace.write('mark.cjs', `require('node:fs').writeFileSync('${MARKER}', '')\n`)
  const unset = Object.keys(given).flatMap((name) => (KEPT_VARIABLE.test(name) ? [] : [[name, undefined]]))
  const env = { ...Object.fromEntries(unset), HG_HOME: stateDirectory, NODE_OPTIONS: '--require ./mark.cjs' }
  for (let builds = 0; builds < BUILDS_MAX; builds++) {
    rmSync(join(workspace.directory, MARKER), { force: true })
    const { exitCode } = await workspace.plain([launcher, '/bin/sh', '-c', ':'], signal, { env })
    if (exitCode === 0 && workspace.read(MARKER) === undefined) return pass()
    await clock.sleep(PAUSE_MS, signal)
  }
  return skip({
    reason: 'a repeated build still starts through Node.js',
    remedy: 'builds work, but start more slowly; see docs/development/build-start.md',
  })
}
