import { lruCache } from '../base/collections/lru-cache.ts'
import type { Shape } from '../base/data/shape.ts'
import { PEERS_MAX } from '../base/limits/limits.ts'
import {
  ACTIVITY_PROTOCOL,
  type ActivityRequest,
  decodeActivityRequest,
  encodeActivityRequest,
} from '../protocols/activity.ts'
import type { PeerId } from '../protocols/mesh.ts'
import { type BuildPage, isBuildPage, isJobPage, isNodeActivity, type JobPage, type NodeActivity } from './activity.ts'
import { type AskingComponents, askPeer, jsonHandler } from './json-answer.ts'

/** Queries about this node's own builds. */
export interface OwnActivity {
  readonly self: PeerId
  jobs(request: { readonly since: number; readonly after: number }): NodeActivity
  build(id: string): BuildPage
  job(id: number): JobPage
}

export interface MeshActivityComponents extends AskingComponents {
  readonly peers: () => readonly PeerId[]
  readonly own: OwnActivity
}

/** How long to skip a peer that did not answer. The time doubles with each failure in a row. */
const SKIPPED_MS = { first: 1_000, max: 30_000 }

/** Collects the build activity of the whole mesh by asking each node about its own builds. */
export class MeshActivity {
  readonly #components: MeshActivityComponents
  readonly #skipped = lruCache<PeerId, { readonly ms: number; readonly until: number }>(PEERS_MAX)

  constructor(components: MeshActivityComponents) {
    this.#components = components
  }

  /**
   * The activity of every node that answers, this one first, with times converted to this node's clock. `after` holds
   * the last known job id of each node.
   */
  async since(moment: number, after: ReadonlyMap<string, number> = new Map()): Promise<readonly NodeActivity[]> {
    const { clock, own } = this.#components
    const mine = own.jobs({ since: moment, after: after.get(own.self) ?? 0 })
    const askedAt = clock.wallTime()
    const others = await this.#askAll(isNodeActivity, (peer) => ({
      about: 'jobs',
      since: moment,
      after: after.get(peer) ?? 0,
    }))
    return [mine, ...others.map((answer) => aligned(answer, (askedAt + clock.wallTime()) / 2))]
  }

  /** Finds a build on any node; null if no node that answers has it. */
  async build(id: string): Promise<BuildPage> {
    const mine = this.#components.own.build(id)
    if (mine !== null) return mine
    const others = await this.#askAll(isBuildPage, () => ({ about: 'build', id }))
    return others.find((answer) => answer !== null) ?? null
  }

  /** Fetches a job from a node by its id. */
  async job(node: string, id: number): Promise<JobPage> {
    const { own, peers } = this.#components
    const peer = peers().find((each) => each === node)
    if (peer === undefined) return own.self === node ? own.job(id) : null
    return (await this.#ask(peer, { about: 'job', id }, isJobPage)) ?? null
  }

  async #askAll<T>(shape: Shape<T>, requestFor: (peer: PeerId) => ActivityRequest): Promise<readonly T[]> {
    const { clock, peers } = this.#components
    const responsive = peers().filter((peer) => (this.#skipped.get(peer)?.until ?? 0) <= clock.now())
    const answers = await Promise.all(responsive.map((peer) => this.#ask(peer, requestFor(peer), shape)))
    return answers.filter((each) => each !== undefined)
  }

  async #ask<T>(peer: PeerId, request: ActivityRequest, shape: Shape<T>): Promise<T | undefined> {
    try {
      const answer = await askPeer(this.#components, peer, ACTIVITY_PROTOCOL, encodeActivityRequest(request), shape)
      this.#skipped.delete(peer)
      return answer
    } catch {
      const ms = Math.min(SKIPPED_MS.max, 2 * (this.#skipped.get(peer)?.ms ?? 0) || SKIPPED_MS.first)
      this.#skipped.set(peer, { ms, until: this.#components.clock.now() + ms })
      return undefined
    }
  }
}

/** Serves `/hybridgrid/activity/1.0.0` with this node's own builds. */
export function activityHandler({ clock, own }: Pick<MeshActivityComponents, 'clock' | 'own'>) {
  return jsonHandler(clock, (frame) => {
    const request = decodeActivityRequest(frame)
    if (request === undefined) return undefined
    if (request.about === 'jobs') return own.jobs(request)
    return request.about === 'build' ? own.build(request.id) : own.job(request.id)
  })
}

/** Converts a peer's times to the local clock. `heardAt` is the local time that corresponds to `activity.now`. */
function aligned(activity: NodeActivity, heardAt: number): NodeActivity {
  const offsetMs = activity.now - heardAt
  const shifted = <T extends { startedAt: number }>(each: T): T => ({ ...each, startedAt: each.startedAt - offsetMs })
  return {
    ...activity,
    now: heardAt,
    running: activity.running.map(shifted),
    jobs: activity.jobs.map(shifted),
    builds: activity.builds.map((build) => ({
      ...shifted(build),
      endedAt: build.endedAt === null ? null : build.endedAt - offsetMs,
    })),
  }
}
