import { pause } from '../base/async/repeat.ts'
import type { Clock } from '../base/clock.ts'
import { fields, number, type Shaped } from '../base/data/shape.ts'
import { ACTIVITY_INTERVAL_MS, ACTIVITY_SPAN_MS, WATCHERS_MAX } from '../base/limits/limits.ts'
import { isMeshActivity, type NodeActivity } from './activity.ts'
import { isLostList, type LostPeer } from './lost-listing.ts'
import type { MeshActivity } from './mesh-activity.ts'
import { isWorkerList, type WorkerStatus } from './snapshot.ts'

/** One event for the web page. The first covers the last hour, later ones only what is new. */
export const isLiveNews = fields({
  /** By the serving node's clock, like all times in the event. */
  now: number,
  nodes: isWorkerList,
  lost: isLostList,
  activity: isMeshActivity,
})
export type LiveNews = Shaped<typeof isLiveNews>

export interface LiveFeedComponents {
  readonly clock: Clock
  readonly activity: Pick<MeshActivity, 'since'>
  readonly nodes: () => readonly WorkerStatus[]
  readonly lost: () => readonly LostPeer[]
}

interface Subscriber {
  readonly send: (news: string) => void
  /** The id of the last job that it got, by node. Undefined until it has its first event. */
  lastJobs?: Map<string, number>
}

/** Sends the mesh's activity to subscribers once a second. Peers are polled only while there are subscribers. */
export class LiveFeed {
  readonly #components: LiveFeedComponents
  readonly #subscribers = new Set<Subscriber>()
  readonly #stopping = new AbortController()
  #loop: Promise<void> | undefined

  constructor(components: LiveFeedComponents) {
    this.#components = components
  }

  /** Subscribes to JSON events. Returns a function that unsubscribes, or undefined if there are too many subscribers. */
  async watch(send: (news: string) => void): Promise<(() => void) | undefined> {
    if (this.#subscribers.size >= WATCHERS_MAX || this.#stopping.signal.aborted) return undefined
    const subscriber: Subscriber = { send }
    this.#subscribers.add(subscriber)
    this.#loop ??= this.#run()
    const lastHour = await this.#activity().catch((error: unknown) => {
      this.#subscribers.delete(subscriber)
      throw error
    })
    this.#send([subscriber], lastHour)
    return () => this.#subscribers.delete(subscriber)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#loop
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted && this.#subscribers.size > 0) {
      await pause(this.#components.clock, ACTIVITY_INTERVAL_MS, signal)
      const ready = [...this.#subscribers].filter(({ lastJobs }) => lastJobs)
      // Resume from the oldest job that any subscriber lacks. A node may have missed its first event.
      const oldest = (node: string) => Math.min(...ready.map(({ lastJobs }) => lastJobs?.get(node) ?? 0))
      const after = new Map(ready[0]?.lastJobs?.keys().map((node) => [node, oldest(node)]))
      // A failed round reports no activity; the next one asks for the same jobs again.
      const activity = ready.length === 0 ? [] : await this.#activity(after).catch(() => [])
      this.#send(ready, activity)
    }
    this.#loop = undefined
  }

  #activity(after?: ReadonlyMap<string, number>): Promise<readonly NodeActivity[]> {
    const { clock, activity } = this.#components
    return activity.since(clock.wallTime() - ACTIVITY_SPAN_MS, after)
  }

  #send(subscribers: readonly Subscriber[], all: readonly NodeActivity[]): void {
    const { clock, nodes, lost } = this.#components
    const mesh = { now: clock.wallTime(), nodes: nodes(), lost: lost() }
    for (const subscriber of subscribers.filter((each) => this.#subscribers.has(each))) {
      subscriber.lastJobs ??= new Map()
      const { send, lastJobs } = subscriber
      const activity = all.map((node) => {
        const last = lastJobs.get(node.id) ?? 0
        const jobs = node.jobs.filter(({ id = 0 }) => id > last)
        lastJobs.set(node.id, Math.max(last, ...jobs.map(({ id = 0 }) => id)))
        return { ...node, jobs }
      })
      send(JSON.stringify({ ...mesh, activity } satisfies LiveNews))
    }
  }
}
