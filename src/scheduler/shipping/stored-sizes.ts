import { distinctFiles, type ToolchainManifest, totalBytes } from '../../toolchain/shipping/manifest.ts'
import type { ToolchainStore } from '../../toolchain/shipping/toolchain-store.ts'

/** The disk space that toolchains need together. A file that several have is stored once. */
export function combinedBytes(manifests: readonly ToolchainManifest[]): number {
  return totalBytes(distinctFiles({ files: manifests.flatMap(({ files }) => files) }))
}

/** The disk space that toolchains take at present. */
export function storedBytes(
  store: Pick<ToolchainStore, 'receivedBytes'>,
  manifests: readonly ToolchainManifest[],
): number {
  const files = distinctFiles({ files: manifests.flatMap(({ files }) => files) })
  return files.reduce((total, file) => total + store.receivedBytes(file), 0)
}

/** How much of a toolchain has arrived, rounded down. */
export function receivedPercent(store: Pick<ToolchainStore, 'receivedBytes'>, manifest: ToolchainManifest): number {
  return Math.min(100, Math.floor((100 * storedBytes(store, [manifest])) / Math.max(1, combinedBytes([manifest]))))
}
