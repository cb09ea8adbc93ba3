import { added, fields, flag, list, nullable, number, type Shaped, text } from '../../base/data/shape.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { BuildCommands } from '../command-listing.ts'
import type { LastCall } from '../job-listing.ts'

/** A machine during one build. The numbers are averages, except for `slots`. */
const isWatchedPeer = fields({
  name: text,
  /** Set for the build's own machine, whose slots are its cores. */
  self: added(flag),
  /** The most that it offered. */
  slots: number,
  /** Compiles that it ran for anyone, and cores that other programs used. */
  running: number,
  load: number,
  /** What kept it from helping for most of the build, such as `paused` or `no-compiler`. */
  obstacle: nullable(text),
})
export type WatchedPeer = Shaped<typeof isWatchedPeer>
export const isWatchedPeers = list(isWatchedPeer, PEERS_MAX + 1)

/** A call of a build. Times are in milliseconds since 1970. */
export interface RecordedCall extends LastCall {
  /** When the build made the call. For a guess, that is after `startedAt`. */
  readonly askedAt: number
  /** When it got its slot, if it ran locally. */
  readonly ranAt: number | null
}

/** What the history knows about a build that has ended. */
export interface RecordedBuild {
  readonly command: string
  readonly startedAt: number
  readonly endedAt: number
  readonly self: { readonly name: string; readonly cores: number; readonly canCacheCommands?: boolean }
  /** Undefined if they were not recorded. */
  readonly peers: readonly WatchedPeer[] | undefined
  readonly calls: readonly RecordedCall[]
  /** Undefined if the build did not have `--cache-commands`. */
  readonly commands?: BuildCommands | undefined
  /** A `LookAheadFinding`, if a peer could have taken guesses. */
  readonly lookAhead?: string | undefined
  /** Whether it failed or was interrupted. */
  readonly hasStopped?: boolean
  /** Why compiles missed the cache in the previous build of its directory that had any. */
  readonly previousMisses?: readonly string[]
}
