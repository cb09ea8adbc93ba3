import { combinedBytes, receivedPercent } from '../shipping/stored-sizes.ts'
import { namesToolchain, type ShippedStatus, storedStatus, type ToolchainListing } from '../status/toolchain-listing.ts'
import { ToolchainStore } from '../toolchain/shipping/toolchain-store.ts'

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
