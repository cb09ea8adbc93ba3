import type { Clock } from '../../base/clock.ts'
import { isJobList } from '../../status/job-listing.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import { type AskAgent, isAnything } from '../agent-client.ts'
import { environmentOf, hasEnded } from './processes.ts'

/** What to say of a node that runs on after its program was upgraded; undefined when it is not older than `version`. */
export function olderNodeNotice(
  node: Pick<NodeStatus, 'name' | 'version'>,
  { version }: { readonly version: string },
): string | undefined {
  if (!isOlder(node.version, version)) return undefined
  return `node ${node.name} still runs version ${node.version}; restart it to use ${version}: \`hg node stop\`, then \`hg node start\``
}

/** `0.9.1` before `0.10.0`. */
export function isOlder(version: string, other: string): boolean {
  // The first comparison by locale loads its tables: 15 ms at the start of a build.
  return version !== other && version.localeCompare(other, 'en', { numeric: true }) < 0
}

/** A build may be at work although no call of it is: between two links, say. */
const QUIET_MS = 10_000

/**
 * Ends a node that `hgbuild` started by itself and that has nothing to do. Resolves to whether it has ended; a node that
 * somebody started has options that only they know.
 */
export async function endIdleNode(
  { ask, clock }: { readonly ask: AskAgent; readonly clock: Clock },
  status: NodeStatus,
): Promise<boolean> {
  const { pid, running, queued } = status
  if (running + queued > 0 || !isOfBuild(status)) return false
  const [latest] = (await ask('jobs', isJobList, { last: 1 })) ?? []
  if (latest !== undefined && clock.wallTime() - latest.startedAt < QUIET_MS) return false
  await ask('stop', isAnything, { pid }) // Another `hgbuild` may have put a new one in its place by now.
  return hasEnded(clock, pid)
}

/** The first version does not tell. There it shows in what shells call the program that they start. */
function isOfBuild({ leavesWhenIdle, pid }: NodeStatus): boolean {
  return leavesWhenIdle ?? /\/(hgbuild|launcher)$/.test(environmentOf(pid).get('_') ?? '')
}
