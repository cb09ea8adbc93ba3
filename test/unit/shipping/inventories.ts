import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sha256 } from '../../../src/base/data/digest.ts'
import type { ToolchainInventory } from '../../../src/toolchain/shipping/inventory.ts'
import type { Toolchain, ToolchainId } from '../../../src/toolchain/toolchain.ts'

/** What a working fake compiler makes of the probe. */
export const PROBE_OBJECT = Buffer.from('object')

/** The inventory of a compiler in `/opt/NAME`, whose files have these contents. The first is its driver. */
export function inventoryOf(name: string, contents: readonly (string | Uint8Array)[]): ToolchainInventory & Toolchain {
  return {
    id: sha256(name) as ToolchainId,
    family: 'gcc',
    version: `${name} 14.2.0`,
    target: 'aarch64-linux-gnu',
    driver: `/opt/${name}/bin/gcc`,
    files: contents.map((bytes, index) => ({
      path: `/opt/${name}/lib/${index}`,
      digest: sha256(bytes),
      bytes: Buffer.byteLength(bytes),
    })),
    links: [{ path: `/opt/${name}/bin/gcc`, target: '../lib/0' }],
    folders: [],
    libraryFolders: [`/opt/${name}/lib`],
    probe: sha256(sha256(PROBE_OBJECT) + sha256('')),
  }
}

/** Writes contents into a directory, each under its digest. */
export function writeByDigest(folder: string, contents: readonly (string | Uint8Array)[]): void {
  mkdirSync(folder, { recursive: true })
  for (const bytes of contents) writeFileSync(join(folder, sha256(bytes)), bytes)
}
