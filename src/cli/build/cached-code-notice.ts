import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../../base/if-there.ts'
import { type BuildSummary, isNodeStatus } from '../../status/snapshot.ts'
import type { AskAgent } from '../agent-client.ts'

/** Warns, once for each state directory, that a build in a mesh without a key runs what the cache gives it. */
export async function cachedCodeLines(
  ask: AskAgent,
  { runsResults }: Pick<BuildSummary, 'runsResults'>,
): Promise<readonly string[]> {
  const node = runsResults ? await ask('status', isNodeStatus).catch(() => undefined) : undefined
  if (!node?.meshOpen) return []
  const isFirst = ifThere(() => writeFileSync(join(node.home, 'cached-code-notice'), '', { flag: 'wx' }) ?? true)
  if (!isFirst) return []
  return [
    'this mesh has no key, so any machine that joins it can run code here through a cached Rust macro or build script; ' +
      '`hg mesh invite` sets a key up',
  ]
}
