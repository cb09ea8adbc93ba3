import type { PeerId } from '../../protocols/mesh.ts'
import { capacity, type PlacementPeer } from '../placing/placement.ts'
import type { RelativeSpeeds } from '../placing/relative-speeds.ts'

/** What a smaller peer's speed counts for until it has compiled for this build. It then starts with short compiles. */
const UNPROVEN_SHARE = 0.5

/** Compares the machines that could run one build's guesses. */
export class GuessSpeeds {
  readonly #speeds: Pick<RelativeSpeeds, 'of' | 'local'>
  readonly #proven = new Set<PeerId>()
  /** The peer that ran the last compile which was not guessed; undefined if this machine did. */
  lastPeer: PeerId | undefined

  constructor({ relativeSpeeds }: { readonly relativeSpeeds: Pick<RelativeSpeeds, 'of' | 'local'> }) {
    this.#speeds = relativeSpeeds
  }

  noteAnswer(peer: PeerId): void {
    this.#proven.add(peer)
  }

  /** A peer's speed, divided by that of the best other place for a compile: one of `all`, or where the build's own run. */
  of(peer: PlacementPeer, all: readonly PlacementPeer[]): number {
    const largest = Math.max(...all.map(capacity))
    const believed = (each: PlacementPeer) =>
      each.relativeSpeed * (this.#proven.has(each.id) || capacity(each) === largest ? 1 : UNPROVEN_SHARE)
    const own = Math.min(this.#speeds.local, this.lastPeer ? this.#speeds.of(this.lastPeer) : Infinity)
    return believed(peer) / Math.max(own, ...all.map(believed))
  }
}
