import assert from 'node:assert/strict'
import { systemClock } from '../../src/base/clock.ts'
import { fields, flag, type Shape } from '../../src/base/data/shape.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { isJobList, JOBS_LISTED_MAX, type JobStatus } from '../../src/status/job-listing.ts'
import { isNodeStatus, isWorkerList, type NodeStatus, type WorkerStatus } from '../../src/status/snapshot.ts'
import { isToolchainListing } from '../../src/status/toolchain-listing.ts'
import { eventually, NotYet } from './eventually.ts'

/** A node's state directory, or anything that has it as `HG_HOME` in its environment. */
export type TestNode = string | { readonly env: Readonly<Record<string, string | undefined>> }

/** These only end a test that hangs. */
const ANSWER_MAX_MS = 300_000
const READY_MAX_MS = 30_000
const FETCH_MAX_MS = 120_000

const isFlushed = fields({ flushed: flag })

/** Sends a request to a running node over its socket, which costs far less than starting `hg`. */
export async function askNode<T>(node: TestNode, name: string, shape: Shape<T>, args?: unknown): Promise<T> {
  const answer = await agentOf(homeOf(node), systemClock)(name, shape, args, ANSWER_MAX_MS)
  assert(answer !== undefined, `a node runs in ${homeOf(node)}`)
  return answer
}

/**
 * Has each node in turn finish its deferred work: counting ended calls and launchers' hits, storing and replicating
 * results, writing call records, probing and identifying compilers.
 */
export async function flushNodes(...nodes: readonly TestNode[]): Promise<void> {
  for (const node of nodes) await askNode(node, 'flush', isFlushed)
}

/** Waits only until a node has counted its ended calls and can find their results. Call records can take seconds more. */
export async function flushCalls(node: TestNode): Promise<void> {
  await askNode(node, 'flush', isFlushed, { only: 'calls' })
}

/** The jobs of a build that has ended, as far as they are among the node's `last` ones. Implies `flushCalls`. */
export async function jobsOfBuild(
  node: TestNode,
  build: string,
  last = JOBS_LISTED_MAX,
): Promise<readonly JobStatus[]> {
  await flushCalls(node)
  return (await askNode(node, 'jobs', isJobList, { last })).filter((job) => job.build === build)
}

/** Waits until a starting node listens on its socket and both ports. Released versions can answer this too. */
export function nodeListens(node: TestNode): Promise<NodeStatus> {
  return eventually(`the node in ${homeOf(node)} listens`, READY_MAX_MS, async () => {
    const status = await agentOf(homeOf(node), systemClock)('status', isNodeStatus, undefined, ANSWER_MAX_MS)
    return status?.httpPort ? status : new NotYet(status) // The socket answers before the HTTP server listens.
  })
}

/** Waits until the nodes listen and have identified their compilers, and each sees all the others with theirs. */
export async function nodesReady(...nodes: readonly TestNode[]): Promise<void> {
  for (const node of nodes) await nodeListens(node)
  await flushNodes(...nodes)
  await eventually('the nodes see each other with their compilers', READY_MAX_MS, async () => {
    const views = await Promise.all(nodes.map(workersOf))
    const offers = views.flatMap((view) => view.filter(({ self }) => self).map(offerOf))
    const seen = views.map((view) => view.map(offerOf))
    return seen.every((view) => offers.every((offer) => view.includes(offer))) || new NotYet(seen)
  })
}

/** Waits until a client's workers offer every toolchain that its builds have used so far. */
export async function toolchainsFetched(client: TestNode): Promise<void> {
  await flushNodes(client)
  await eventually("the workers offer the client's toolchains", FETCH_MAX_MS, async () => {
    const { lacking } = await askNode(client, 'toolchains', isToolchainListing)
    return lacking.length === 0 || new NotYet(lacking)
  })
}

/** What `hg peers --json` prints: the node itself and its peers. */
export function workersOf(node: TestNode): Promise<readonly WorkerStatus[]> {
  return askNode(node, 'peers', isWorkerList)
}

function offerOf({ name, id, slots, toolchains }: WorkerStatus): string {
  return [name, id, slots > 0 ? 'has slots' : 'has no slots', ...toolchains.map(({ id }) => id).sort()].join(' ')
}

function homeOf(node: TestNode): string {
  const home = typeof node === 'string' ? node : node.env['HG_HOME']
  assert(home, 'the environment names a state directory')
  return home
}
