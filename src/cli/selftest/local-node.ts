import { get } from 'node:http'
import { json } from 'node:stream/consumers'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Shape } from '../../base/data/shape.ts'
import { isJobList, type JobStatus } from '../../status/job-listing.ts'
import {
  type BuildSummary,
  isBuildSummary,
  isWorkerList,
  type NodeStatus,
  type WorkerStatus,
} from '../../status/snapshot.ts'
import { isUnreachedList, type UnreachedPeer } from '../../status/unreached.ts'
import type { ProbeStatus } from '../../tools/cc/compatible/probe-listing.ts'
import { isSilence } from '../agent-client.ts'
import { probesOf } from '../cc/compatible-hints.ts'
import type { Context } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { pageLink } from '../nodes/page-link.ts'

/** What the self-test asks the node on this machine. */
export interface LocalNode {
  readonly status: NodeStatus
  /** This node, and the peers that it sees. */
  workers(): Promise<readonly WorkerStatus[]>
  /** The list at `/workers`, over HTTP. */
  workersPage(): Promise<readonly WorkerStatus[]>
  /** Sends an mDNS query, and returns the nodes that answer but cannot be reached. */
  search(): Promise<readonly UnreachedPeer[]>
  /** Where the compiles of a build ran, from the job log. */
  summary(build: string): Promise<BuildSummary>
  /** The calls of a build, from the job log. */
  jobs(build: string): Promise<readonly JobStatus[]>
  /** The probes of compatible compilers that a build has asked for. */
  probes(build: string): Promise<readonly ProbeStatus[]>
}

/** A node on a machine that is overloaded may miss a deadline, and still be fine. */
const ATTEMPTS = 3
/** Includes the time that the node waits for the coordinator. */
const PAGE_MAX_MS = 10_000

export function localNode({ ask, clock }: Pick<Context, 'ask' | 'clock'>, status: NodeStatus): LocalNode {
  const query = async <T>(question: string, shape: Shape<T>, args?: unknown): Promise<T> => {
    for (let attempt = 1; ; attempt++) {
      try {
        const answer = await ask(question, shape, args)
        if (answer !== undefined) return answer
        throw new CommandError(EXIT.noNode, 'the node on this machine stopped during the test', 'see `hg node logs`')
      } catch (error) {
        if (attempt === ATTEMPTS || !isSilence(error)) throw error
      }
    }
  }
  return {
    status,
    workers: () => query('peers', isWorkerList),
    workersPage: () => withDeadline(clock, PAGE_MAX_MS, undefined, (signal) => fetchWorkers(status, signal)),
    search: () => query('look-for-peers', isUnreachedList),
    summary: (build) => query('build-summary', isBuildSummary, { build }),
    jobs: (build) => query('build-jobs', isJobList, { build }),
    probes: async (build) => (await probesOf(ask, build)).probes ?? [],
  }
}

export function workersUrl({ httpHost, httpPort }: Pick<NodeStatus, 'httpHost' | 'httpPort'>): string {
  return `${pageLink({ httpHost, httpPort })}workers`
}

/** Not with `fetch`, which refuses some ports and may go through a proxy. */
async function fetchWorkers(status: NodeStatus, signal: AbortSignal): Promise<readonly WorkerStatus[]> {
  const body = await new Promise<unknown>((resolve, reject) => {
    get(workersUrl(status), { signal, agent: false }, (response) => resolve(json(response))).on('error', reject)
  })
  if (isWorkerList(body)) return body
  throw new Error('the answer is not a list of workers')
}
