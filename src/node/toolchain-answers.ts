import { fields, text } from '../base/data/shape.ts'
import type { OwnInventories } from '../shipping/own-inventories.ts'
import type { ShippedToolchain } from '../shipping/shipped-toolchain.ts'
import type { ShippedToolchains } from '../shipping/shipped-toolchains.ts'
import { combinedBytes, receivedPercent } from '../shipping/stored-sizes.ts'
import type { Gap } from '../shipping/toolchain-gaps.ts'
import {
  installedStatus,
  namesToolchain,
  type ShippedStatus,
  storedStatus,
  type ToolchainGap,
  type ToolchainListing,
} from '../status/toolchain-listing.ts'
import { ToolchainStore } from '../toolchain/shipping/toolchain-store.ts'
import type { AnyToolchain } from '../toolchain/toolchain.ts'

export interface ToolchainAnswersComponents {
  readonly stateDirectory: string
  readonly maxBytes: number
  readonly installed: () => readonly AnyToolchain[]
  readonly own: Pick<OwnInventories, 'failures'> | undefined
  readonly shipped: ShippedToolchains | undefined
  readonly isAvailable: () => boolean
  readonly gaps: () => readonly Gap[]
}

const hasName = fields({ name: text })

/** Handlers for the requests of `hg toolchains` and of the hints about shipping, by request name. */
export function toolchainAnswers(
  components: ToolchainAnswersComponents,
): ReadonlyMap<string, (args: unknown) => unknown> {
  const { stateDirectory, maxBytes, installed, own, shipped, gaps } = components
  const listing = async (): Promise<ToolchainListing> => ({
    installed: installed().map((each) => installedStatus(each, own?.failures.get(each.driver))),
    ...(shipped === undefined ? await listStored(stateDirectory) : await listShipped(shipped)),
    maxBytes,
    fetches: shipped !== undefined && components.isAvailable(),
    lacking: gaps().map(gapStatus),
  })
  const remove = (name: string) =>
    shipped === undefined ? removeStored(stateDirectory, name) : removeShipped(shipped, name)
  return new Map<string, (args: unknown) => unknown>([
    ['toolchains', listing],
    ['toolchain-gaps', () => gaps().map(gapStatus)],
    ['remove-toolchains', (args) => (hasName(args) ? remove(args.name) : [])],
  ])
}

async function listShipped(shipped: ShippedToolchains): Promise<Pick<ToolchainListing, 'shipped' | 'bytes'>> {
  await shipped.load()
  const unknown = { version: null, target: null, bytes: null, usedAt: null }
  const refused = shipped
    .refused()
    .map(({ toolchain, from, why }) => ({ ...toolchain, ...unknown, from, state: 'failed', percent: 0, failure: why }))
  return {
    shipped: [...shipped.all().map((each) => statusOf(shipped, each)), ...refused],
    bytes: combinedBytes(shipped.all().map(({ inventory }) => inventory)),
  }
}

async function removeShipped(shipped: ShippedToolchains, name: string): Promise<readonly ShippedStatus[]> {
  await shipped.load()
  const named = shipped.all().filter(({ inventory }) => namesToolchain(name, inventory.id))
  const removed = named.map((each) => statusOf(shipped, each))
  await shipped.remove(named)
  return removed
}

function statusOf(shipped: ShippedToolchains, toolchain: ShippedToolchain): ShippedStatus {
  const status = storedStatus(toolchain.stored, shipped.percentOf(toolchain))
  if (shipped.isFetching(toolchain)) return { ...status, state: 'fetching' }
  return toolchain.failure === undefined ? status : { ...status, state: 'failed', failure: toolchain.failure }
}

function gapStatus({ peer, compiler, state }: Gap): ToolchainGap {
  const percent = state === 'fetching' ? (peer.fetchedPercent ?? null) : null
  return { peer: peer.name, slots: peer.slots, compiler: compiler.version, state, percent }
}

// The shipped toolchains in a state directory that no node is using: none is running, or it fetches none.

export async function listStored(stateDirectory: string): Promise<Pick<ToolchainListing, 'shipped' | 'bytes'>> {
  const store = new ToolchainStore(stateDirectory)
  const stored = await store.load()
  return {
    shipped: stored.map((each) => storedStatus(each, receivedPercent(store, each.inventory))),
    bytes: combinedBytes(stored.map(({ inventory }) => inventory)),
  }
}

/** Resolves to the toolchains that were removed. */
export async function removeStored(stateDirectory: string, name: string): Promise<readonly ShippedStatus[]> {
  const store = new ToolchainStore(stateDirectory)
  const stored = await store.load()
  const named = stored.filter(({ inventory }) => namesToolchain(name, inventory.id))
  const removed = named.map((each) => storedStatus(each, receivedPercent(store, each.inventory)))
  for (const { inventory } of named) await store.forget(inventory)
  await store.sweep(() => stored.filter((each) => !named.includes(each)).map(({ inventory }) => inventory))
  return removed
}
