import { readlinkSync, realpathSync } from 'node:fs'
import { added, fields, flag, list, number, type Shape, type Shaped, text } from '../../base/data/shape.ts'
import { isOlder, minorRelease } from '../../base/data/versions.ts'
import { ifThere, systemText } from '../../base/files/if-there.ts'
import { type AskAgent, askList, isAnything, type NodeClient } from '../agent-client.ts'
import { DOCTOR_ADVICE } from '../doctor/doctor-advice.ts'
import { commandFailed } from '../exit-codes.ts'
import { hasEnded, isOwnProcess } from './processes.ts'
import { logFile } from './state-directory.ts'

// A node keeps running across an upgrade. Spec: docs/protocols/launcher.md, "Nodes of another version".

/** The part of the answer to `status` that never changes. */
export const isFrozenStatus = fields({
  name: text,
  version: text,
  pid: number,
  home: text,
  startedAt: number,
  port: number,
  httpPort: number,
  running: number,
  queued: number,
  leavesWhenIdle: added(flag),
})
export type FrozenStatus = Shaped<typeof isFrozenStatus>

/** Whether a node of any version understands this query. */
export function isFrozen(question: string, shape: Shape<unknown>): boolean {
  return question === 'status' ? shape === isFrozenStatus : question === 'stop' || question === 'restart'
}

/** Whether a program of this version can use the node. */
export function isUsable(node: Pick<FrozenStatus, 'version'>, version: string): boolean {
  return minorRelease(node.version) === minorRelease(version)
}

/** Says that a node runs another version than this program, and what to do. Undefined if it does not. */
export function otherVersionNotice(
  node: Pick<FrozenStatus, 'name' | 'version' | 'pid' | 'home'>,
  { version, hasRestarted }: { readonly version: string; readonly hasRestarted?: boolean },
  platform: NodeJS.Platform = process.platform,
): string | undefined {
  if (node.version === version) return undefined
  const runs = isOlder(node.version, version) ? 'still runs' : 'runs'
  const notice = `node ${node.name} ${runs} version ${node.version}; restart it to use ${version}: `
  const { 'restart-node': restart, 'start-again': startAgain } = DOCTOR_ADVICE
  // On Windows, a node restarts within its old process. Elsewhere, it stays within its own installation.
  if (platform === 'win32' || hasRestarted) return notice + startAgain
  return notice + (isOwnBackgroundNode(node) ? restart : `${restart}, or if it runs from another path, ${startAgain}`)
}

/**
 * Whether this user may start another process in a node's place, because no terminal or service manager owns it. Only a node
 * that `hg` or `hgbuild` has put into the background prints to its log. False except on Linux.
 */
export function isOwnBackgroundNode({ pid, home }: Pick<FrozenStatus, 'pid' | 'home'>): boolean {
  const groups = systemText(`/proc/${pid}/cgroup`)
  if (!isOwnProcess(pid) || (/\.service$/m.test(groups) && groups !== systemText('/proc/self/cgroup'))) return false
  // The log may have been rotated.
  return ifThere(() => readlinkSync(`/proc/${pid}/fd/1`).startsWith(logFile(realpathSync(home)))) ?? false
}

/** Makes every query but the frozen ones fail with advice if the node is of another release. */
export function askingOnlyOwnRelease(ask: AskAgent, version: string): AskAgent {
  let isChecked = false
  return async (question, shape, args, maxMs) => {
    if (!isFrozen(question, shape) && !isChecked) {
      const node = await ask('status', isFrozenStatus, undefined, maxMs)
      if (node === undefined) return undefined
      if (!isUsable(node, version)) {
        const problem = `this command needs a node of version ${minorRelease(version)}`
        throw commandFailed(problem, otherVersionNotice(node, { version }) ?? '')
      }
      isChecked = true
    }
    return ask(question, shape, args, maxMs)
  }
}

/** A build may be active without a running compile, for example between two links. */
const QUIET_MS = 10_000

/** `hg jobs --json` prints this field, so it keeps its name. */
const isLatestJob = list(fields({ startedAt: number }), 1)

/**
 * Stops an idle node that `hgbuild` started, and resolves to whether it has exited. A node that the user started is
 * left alone, because its options are unknown.
 */
export async function endIdleNode(
  { ask, clock }: NodeClient,
  { pid, running, queued, leavesWhenIdle }: FrozenStatus,
): Promise<boolean> {
  if (running + queued > 0 || !leavesWhenIdle) return false
  const [latest] = await askList(ask, 'jobs', isLatestJob, { last: 1 }) // This query is not frozen.
  if (latest !== undefined && clock.wallTime() - latest.startedAt < QUIET_MS) return false
  await ask('stop', isAnything, { pid }) // With the pid, because another `hgbuild` may have replaced it by now.
  return hasEnded(clock, pid)
}
