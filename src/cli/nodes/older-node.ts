import type { Clock } from '../../base/clock.ts'
import { isJobList } from '../../status/job-listing.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import { type AskAgent, isAnything } from '../agent-client.ts'
import { environmentOf, hasEnded } from './processes.ts'

/** The notice for a node that kept running across an upgrade; undefined unless it is older than `version`. */
export function olderNodeNotice(
  node: Pick<NodeStatus, 'name' | 'version'>,
  { version, hasRestarted }: { readonly version: string; readonly hasRestarted?: boolean },
  platform: NodeJS.Platform = process.platform,
): string | undefined {
  if (!isOlder(node.version, version)) return undefined
  // On Windows, a restart stays within the old process. Elsewhere, it stays within the node's own installation.
  const canRestart = platform !== 'win32' && !hasRestarted && !isOlder(node.version, RESTARTS_SINCE)
  const commands = canRestart ? '`hg node restart`' : '`hg node stop`, then `hg node start`'
  return `node ${node.name} still runs version ${node.version}; restart it to use ${version}: ${commands}`
}

/** The first version that answers `hg node restart`. */
const RESTARTS_SINCE = '0.6.0'

/** Compares versions numerically: `0.9.1` is older than `0.10.0`. */
export function isOlder(version: string, other: string): boolean {
  // Skip `localeCompare` if possible: its first call loads tables, which takes 15 ms.
  return version !== other && version.localeCompare(other, 'en', { numeric: true }) < 0
}

/** A build may be active without a running compile, for example between two links. */
const QUIET_MS = 10_000

/**
 * Stops an idle node that `hgbuild` started, and resolves to whether it has exited. A node that the user started is
 * left alone, because its options are unknown.
 */
export async function endIdleNode(
  { ask, clock }: { readonly ask: AskAgent; readonly clock: Clock },
  status: NodeStatus,
): Promise<boolean> {
  const { pid, running, queued } = status
  if (running + queued > 0 || !wasStartedByBuild(status)) return false
  const [latest] = (await ask('jobs', isJobList, { last: 1 })) ?? []
  if (latest !== undefined && clock.wallTime() - latest.startedAt < QUIET_MS) return false
  await ask('stop', isAnything, { pid }) // With the pid, because another `hgbuild` may have replaced it by now.
  return hasEnded(clock, pid)
}

/** Whether `hgbuild` started this node. Version 0.1 does not report that, so fall back on the shell's `_` variable. */
function wasStartedByBuild({ leavesWhenIdle, pid }: NodeStatus): boolean {
  return leavesWhenIdle ?? /\/(hgbuild|launcher)$/.test(environmentOf(pid).get('_') ?? '')
}
