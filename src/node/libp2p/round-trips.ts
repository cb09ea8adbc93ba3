import type { Connection } from '@libp2p/interface'
import type { Clock } from '../../base/clock.ts'
import { ROUND_TRIP_FRESH_MS } from '../../base/limits/limits.ts'

/** The ping of yamux: one small frame each way, whereas libp2p's ping opens a stream. */
interface Muxer {
  ping(): Promise<number>
  /** Negative until the first measurement, which the muxer makes when the connection opens. */
  getRTT(): number
}

/** Round-trip times of connections, refreshed on demand so that idle nodes send no pings. */
export class RoundTrips {
  readonly #clock: Pick<Clock, 'now'>
  readonly #measuredAt = new WeakMap<Connection, number>()

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** The last measured round-trip time in milliseconds. */
  of(connection: Connection): number | undefined {
    const muxer: unknown = Reflect.get(connection, 'muxer')
    if (!isMuxer(muxer)) return undefined
    const now = this.#clock.now()
    const measuredAt = this.#measuredAt.get(connection) ?? Number.NEGATIVE_INFINITY
    if (now - measuredAt >= ROUND_TRIP_FRESH_MS) {
      this.#measuredAt.set(connection, now)
      muxer.ping().catch(() => undefined) // A lost connection is handled elsewhere.
    }
    const ms = muxer.getRTT()
    return ms < 0 ? undefined : ms
  }
}

function isMuxer(value: unknown): value is Muxer {
  return typeof value === 'object' && value !== null && 'ping' in value && 'getRTT' in value
}
