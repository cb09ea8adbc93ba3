import { isGroupProbes } from '../../tools/cc/grouped/probe-query.ts'
import type { AskAgent } from '../agent-client.ts'
import { type Cell, pass, skip } from './report.ts'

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
