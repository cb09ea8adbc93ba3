import { fields, list, nullable, number, type Shaped, text, word } from '../base/data/shape.ts'
import { PEERS_MAX } from '../base/limits/limits.ts'
import { DIFFERENCES_LISTED_MAX } from '../execution/verification/verified-builds.ts'
import type { DistrustStatus } from './distrust-listing.ts'
import { JOBS_LISTED_MAX } from './job-listing.ts'

/** A peer that has given a wrong result, and how much of the history came from it. */
const isFaultyPeer = fields({
  id: text,
  name: text,
  /** `reported`: another node has quarantined it. `suspected`: its result was wrong, but the machine may be sound. */
  state: word('quarantined', 'reported', 'suspected'),
  /** The name of the node that reported it. */
  by: nullable(text),
  objects: number,
  builds: number,
})
export type FaultyPeer = Shaped<typeof isFaultyPeer>

export const isFaultyList = list(isFaultyPeer, PEERS_MAX)

/** What a build's summary says about wrong results. */
export const isBuildChecks = fields({
  /** Null unless `--verify` found something to check. */
  verified: nullable(
    fields({
      same: number,
      incomparable: number,
      different: number,
      differences: list(fields({ output: text, from: text }), DIFFERENCES_LISTED_MAX),
    }),
  ),
  /** Those that no summary has named yet. */
  faulty: isFaultyList,
})
export type BuildChecks = Shaped<typeof isBuildChecks>

/** An object that a build got from a certain machine, directly or through the cache. */
const isProducedObject = fields({
  output: text,
  /** Milliseconds since 1970. */
  startedAt: number,
  /** The build's id, command and directory; null for a single compile. */
  build: nullable(text),
  command: nullable(text),
  cwd: nullable(text),
})
export type ProducedObject = Shaped<typeof isProducedObject>

export const isProducedObjectList = list(isProducedObject, JOBS_LISTED_MAX)

interface FaultyPeersSources {
  readonly distrusted: readonly DistrustStatus[]
  /** The ids of the peers that gave a wrong result without being quarantined. */
  readonly suspects: readonly string[]
  readonly nameOf: (id: string) => string
  readonly producedBy: (id: string) => readonly Pick<ProducedObject, 'build'>[]
}

/** The peers whose wrong results the user should know of. One that the user has blocked needs no warning. */
export function faultyPeers({ distrusted, suspects, nameOf, producedBy }: FaultyPeersSources): readonly FaultyPeer[] {
  const suspected = suspects.map((id) => ({ id, name: nameOf(id), state: 'suspected', by: null }) as const)
  const byId = new Map([...suspected, ...distrusted].map((peer) => [peer.id, peer]))
  return [...byId.values()].slice(0, PEERS_MAX).flatMap(({ id, name, state, by }) => {
    if (state === 'blocked') return []
    const objects = producedBy(id)
    if (state === 'reported' && objects.length === 0) return []
    return { id, name, state, by, objects: objects.length, builds: new Set(objects.map(({ build }) => build)).size }
  })
}
