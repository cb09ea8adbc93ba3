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

/** Sends the mesh's activity to subscribers once a second. Peers are polled only while there are subscribers. */
export class LiveFeed {
  readonly #components: LiveFeedComponents
  readonly #watchers = new Set<(news: string) => void>()
  readonly #stopping = new AbortController()
  /** The id of the last job sent, by node. */
  readonly #lastSent = new Map<string, number>()
  #loop: Promise<void> | undefined

  constructor(components: LiveFeedComponents) {
    this.#components = components
  }

  /**
   * Subscribes to JSON events. Returns a function that unsubscribes, or undefined if there are too many subscribers.
   */
  async watch(watcher: (news: string) => void): Promise<(() => void) | undefined> {
    if (this.#watchers.size >= WATCHERS_MAX || this.#stopping.signal.aborted) return undefined
    const { clock, activity } = this.#components
    // Subscribe before fetching, so that a job that ends meanwhile is sent twice rather than lost.
    const early: string[] = []
    let deliver = (news: string) => {
      early.push(news)
    }
    const subscriber = (news: string) => deliver(news)
    this.#watchers.add(subscriber)
    this.#loop ??= this.#run()
    const lastHour = await activity.since(clock.wallTime() - ACTIVITY_SPAN_MS).catch((error: unknown) => {
      this.#watchers.delete(subscriber)
      throw error
    })
    // Resume from the oldest job that any subscriber still lacks.
    for (const { id, last } of lastJobs(lastHour))
      this.#lastSent.set(id, Math.min(last, this.#lastSent.get(id) ?? last))
    watcher(this.#news(lastHour))
    for (const news of early) watcher(news)
    deliver = watcher
    return () => this.#watchers.delete(subscriber)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#loop
  }

  async #run(): Promise<void> {
    const { clock, activity } = this.#components
    const { signal } = this.#stopping
    while (!signal.aborted && this.#watchers.size > 0) {
      await pause(clock, ACTIVITY_INTERVAL_MS, signal)
      // A failed round reports no activity; the next one asks for the same jobs again.
      const all = await activity.since(clock.wallTime() - ACTIVITY_SPAN_MS, this.#lastSent).catch(() => [])
      for (const { id, last } of lastJobs(all)) this.#lastSent.set(id, last)
      const news = this.#news(all)
      for (const watcher of this.#watchers) watcher(news)
    }
    this.#lastSent.clear()
    this.#loop = undefined
  }

  #news(activity: readonly NodeActivity[]): string {
    const { clock, nodes, lost } = this.#components
    return JSON.stringify({ now: clock.wallTime(), nodes: nodes(), lost: lost(), activity } satisfies LiveNews)
  }
}

/** The id of each node's last job, for nodes that have any. */
function lastJobs(activity: readonly NodeActivity[]): readonly { readonly id: string; readonly last: number }[] {
  return activity.flatMap(({ id, jobs }) => {
    const last = jobs.at(-1)?.id
    return last === undefined ? [] : [{ id, last }]
  })
}
