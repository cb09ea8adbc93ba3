import { startTimer, systemClock } from '../base/clock.ts'
import type { LiveNews } from '../status/live-feed.ts'
import { withToken } from './token.ts'

/** `refused`: the node does not answer this visitor. */
export type FeedState = 'live' | 'silent' | 'refused'

/** Events come every second, or every other while a peer is slow. After these times without one, a tab acts. */
const TAKE_OVER_AFTER_MS = 3_000
const SILENT_AFTER_MS = 6_000
/** A new connection costs a busy node the events of an hour. */
const RECONNECT_AFTER_MS = 30_000

interface Relayed {
  /** When the connection that it came over was opened. */
  readonly openedAt: number
  readonly json: string
}

/**
 * Follows the node's events for as long as the page is open. A browser has only six connections to a host, so its tabs
 * share one: each passes on what it receives, and gives way to a newer connection, which begins with the last hour.
 */
export function followFeed(onNews: (news: LiveNews) => void, onState: (state: FeedState) => void): void {
  const tabs = new BroadcastChannel('events')
  let events: EventSource | undefined
  let newest = 0
  let timers: readonly (() => void)[] = []

  const receive = ({ openedAt, json }: Relayed) => {
    if (openedAt < newest) return
    if (openedAt > newest) events?.close()
    newest = openedAt
    for (const cancel of timers) cancel()
    const isConnected = events?.readyState === EventSource.OPEN
    timers = [
      startTimer(systemClock, isConnected ? RECONNECT_AFTER_MS : TAKE_OVER_AFTER_MS, connect),
      startTimer(systemClock, SILENT_AFTER_MS, () => onState('silent')),
    ]
    onState('live')
    onNews(JSON.parse(json)) // It comes from the node that served this page, so it needs no validation.
  }

  const connect = () => {
    // The fraction orders tabs that open in the same millisecond.
    const openedAt = systemClock.wallTime() + (systemClock.now() % 1)
    newest = openedAt
    events?.close()
    events = new EventSource(withToken('/events'))
    events.onmessage = ({ data: json }: MessageEvent<string>) => {
      tabs.postMessage({ openedAt, json } satisfies Relayed)
      receive({ openedAt, json })
    }
    events.onerror = () => {
      onState('silent')
      if (events?.readyState !== EventSource.CLOSED) return
      // An EventSource does not tell the status that made it give up.
      fetch(withToken('/jobs/0/0')).then(
        ({ status }) => {
          if (status !== 403) return
          for (const cancel of timers) cancel()
          onState('refused')
        },
        () => undefined, // The node has stopped.
      )
    }
  }

  tabs.onmessage = ({ data }: MessageEvent<Relayed>) => receive(data)
  connect()
}
