import { distinctFiles, type ToolchainInventory, totalBytes } from '../toolchain/shipping/inventory.ts'
import type { ToolchainStore } from '../toolchain/shipping/toolchain-store.ts'

/** The disk space that toolchains need together. A file that several have is stored once. */
export function combinedBytes(inventories: readonly ToolchainInventory[]): number {
  return totalBytes(distinctFiles({ files: inventories.flatMap(({ files }) => files) }))
}

/** The disk space that toolchains take at present. */
export function storedBytes(
  store: Pick<ToolchainStore, 'receivedBytes'>,
  inventories: readonly ToolchainInventory[],
): number {
  const files = distinctFiles({ files: inventories.flatMap(({ files }) => files) })
  return files.reduce((total, file) => total + store.receivedBytes(file), 0)
}

/** How much of a toolchain has arrived, rounded down. */
export function receivedPercent(store: Pick<ToolchainStore, 'receivedBytes'>, inventory: ToolchainInventory): number {
  return Math.min(100, Math.floor((100 * storedBytes(store, [inventory])) / Math.max(1, combinedBytes([inventory]))))
}
