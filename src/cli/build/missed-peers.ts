import type { BuildSummary } from '../../status/snapshot.ts'
import { isUnreachedList } from '../../status/unreached.ts'
import type { AskAgent } from '../agent-client.ts'

/**
 * A hint for a build that found no peers although nearby nodes failed to join. Nodes with another mesh key are ignored.
 */
export async function missedPeers(ask: AskAgent, { localReasons }: BuildSummary): Promise<string | undefined> {
  if ((localReasons['no-peers'] ?? 0) === 0) return undefined
  const unreached = await ask('unreached-peers', isUnreachedList).catch(() => undefined) // Older nodes lack this query.
  const [first] = (unreached ?? []).filter(({ reason }) => reason !== 'other-key')
  if (first?.reason === 'not-there') return first.problem
  if (first?.reason === 'refused') return `${first.problem}; ${first.hint}`
  return first && `${first.name ?? first.address} cannot join the mesh: \`hg peers\` shows why`
}
