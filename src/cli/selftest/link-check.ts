import type { Clock } from '../../base/clock.ts'
import { systemSyncFiles } from '../../base/files/system-sync-files.ts'
import { PathTable } from '../../inputs/path-table.ts'
import { toolchainProcessesUntil } from '../../toolchain/toolchain-process.ts'
import { LinkInputs } from '../../tools/cc/links/link-inputs.ts'
import { probeLinker } from '../../tools/cc/links/mach-o/linker-probe.ts'
import { linksMachO } from '../../tools/cc/links/mach-o/mach-o-linkers.ts'
import type { LocalCompiler } from './local-compiler.ts'
import { type Cell, pass, skip } from './report.ts'

/** A slow link's usual options. A library stands in for objects, because the driver is only asked what it would do. */
const LINK_ARGS = ['-O3', '-flto', '-g', '-lm', '-o', 'program']

/** Runs the probe that a Mach-O linker must pass before its links are cached. Undefined for any other linker. */
export async function checkLinkCache(
  { clock }: { readonly clock: Clock },
  {
    compiler,
    directory,
    env,
  }: { readonly compiler: LocalCompiler; readonly directory: string; readonly env: NodeJS.ProcessEnv },
  signal: AbortSignal,
): Promise<Cell | undefined> {
  if (!linksMachO(compiler.target, [])) return undefined
  const components = { clock, files: systemSyncFiles(), processes: toolchainProcessesUntil(signal) }
  const inputs = new LinkInputs({ ...components, table: new PathTable(components) })
  const variables = Object.entries(env).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  )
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
