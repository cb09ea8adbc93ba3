import { count, fields, flag, list, nullable, number, type Shaped, text } from '../base/data/shape.ts'
import { PEER_FAILURES_MAX, PEERS_MAX, TOOLCHAIN_PATHS_MAX } from '../base/limits/limits.ts'
import type { PeerFailure } from '../execution/serving/peer-failures.ts'
import { distinctFiles, totalBytes } from '../toolchain/shipping/inventory.ts'
import type { StoredToolchain } from '../toolchain/shipping/toolchain-store.ts'
import type { AnyToolchain } from '../toolchain/toolchain.ts'

/** Far more than a node has. */
const LISTED_MAX = 1_024

const isInstalledToolchain = fields({
  id: text,
  version: text,
  target: text,
  driver: text,
  /** Why the last attempt to ship it to a peer failed. */
  unshippable: nullable(text),
})
export type InstalledStatus = Shaped<typeof isInstalledToolchain>

const isShippedToolchain = fields({
  id: text,
  /** Null, like `target` and `bytes`, if its inventory was not stored. */
  version: nullable(text),
  target: nullable(text),
  /** Its path on the node that it came from, and that node's name. */
  driver: text,
  from: text,
  bytes: nullable(number),
  /** When it last compiled, or else arrived, in milliseconds since 1970. */
  usedAt: nullable(number),
  /** `ready`, `fetching`, `incomplete` or `failed`. */
  state: text,
  /** How much of it has arrived. */
  percent: number,
  failure: nullable(text),
})
export type ShippedStatus = Shaped<typeof isShippedToolchain>
export const isShippedList = list(isShippedToolchain, LISTED_MAX)

const isToolchainGap = fields({
  peer: text,
  slots: number,
  /** The version of the compiler that it lacks. */
  compiler: text,
  /** A `GapState`. */
  state: text,
  /** Set while it is fetching. */
  percent: nullable(number),
})
/** A peer of this machine's platform that lacks a compiler which this machine's builds use. */
export type ToolchainGap = Shaped<typeof isToolchainGap>
export const isGapList = list(isToolchainGap, PEERS_MAX)

/** What `hg toolchains` shows. */
export const isToolchainListing = fields({
  installed: list(isInstalledToolchain, LISTED_MAX),
  shipped: isShippedList,
  /** The size of all shipped toolchains, which may share files, and its limit. */
  bytes: number,
  maxBytes: number,
  /** Whether a node is running that fetches peers' compilers. */
  fetches: flag,
  lacking: isGapList,
})
export type ToolchainListing = Shaped<typeof isToolchainListing>

export function installedStatus({ id, version, target, driver }: AnyToolchain, unshippable?: string): InstalledStatus {
  return { id, version, target, driver, unshippable: unshippable ?? null }
}

/** The status of a stored toolchain, as far as its files show it. */
export function storedStatus({ inventory, fromName, usedAt }: StoredToolchain, percent: number): ShippedStatus {
  const { id, version, target, driver } = inventory
  const bytes = totalBytes(distinctFiles(inventory))
  const state = percent === 100 ? 'ready' : 'incomplete'
  return { id, version, target, driver, from: fromName, bytes, usedAt, state, percent, failure: null }
}

/** Whether the argument of `hg toolchains --remove` names a toolchain: by the beginning of its id, or as `all`. */
export function namesToolchain(name: string, id: string): boolean {
  return name === 'all' || (name !== '' && id.startsWith(name))
}

/** Local compilers that the node could not identify, with the reasons, for `hg doctor`. */
export const isUnidentifiedList = list(fields({ path: text, why: text }), TOOLCHAIN_PATHS_MAX)
export type UnidentifiedList = Shaped<typeof isUnidentifiedList>

/** The agent's answer to `peer-failures`. */
export const isPeerFailureList = list(
  fields<PeerFailure>({ peer: text, compiler: text, count, source: text, message: text }),
  PEER_FAILURES_MAX,
)
