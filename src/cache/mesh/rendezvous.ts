import type { Sha256Hex } from '../../base/data/digest.ts'

/** A node that can be a replica. */
export interface Member<Id extends string = string> {
  readonly id: Id
  /** Its share of the keys, relative to the other weights. A member of weight 0 gets none. */
  readonly weight: number
}

/**
 * The replicas of a key in rank order, by weighted rendezvous hashing. Nodes that know the same members, in any order,
 * agree on the result, and a member that joins or leaves moves only its own keys.
 */
export function replicas<Id extends string>(
  key: Sha256Hex,
  members: readonly Member<Id>[],
  count: number,
): readonly Id[] {
  const [high, low] = [Number.parseInt(key.slice(0, 8), 16), Number.parseInt(key.slice(8, 16), 16)]
  return members
    .filter(({ weight }) => weight > 0)
    .map(({ id, weight }) => ({ id, distance: distance(id, weight, high, low) }))
    .sort((a, b) => a.distance - b.distance || (a.id < b.id ? -1 : 1))
    .slice(0, count)
    .map(({ id }) => id)
}

/**
 * An exponentially distributed number with mean 1/weight for each member and key, so that the probability of having the
 * smallest is proportional to the weight. Processors may round the logarithm's last bit differently, which swaps two
 * replicas once in 2^50 keys and costs only a compile.
 */
function distance(id: string, weight: number, high: number, low: number): number {
  // Keys are already hashes, so mixing in the member is enough. The result has 52 bits and lies strictly between 0 and
  // 1.
  const chance = (mixed(id, high) * 2 ** 20 + (mixed(id, low) >>> 12) + 0.5) / 2 ** 52
  return -Math.log(chance) / weight
}

/** FNV-1a over the ID, seeded with part of the key, followed by the MurmurHash3 finalizer for full avalanche. */
function mixed(id: string, seed: number): number {
  let hash = finalized(seed)
  for (let at = 0; at < id.length; at += 1) hash = Math.imul(hash ^ id.charCodeAt(at), 0x01000193)
  return finalized(hash)
}

function finalized(value: number): number {
  let hash = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}
