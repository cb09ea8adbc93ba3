import { delimiter } from 'node:path'
import { TOOL_NAMES } from '../base/tool-names.ts'
import type { ToolOffers } from '../protocols/announcement.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'
import { searchFolders } from '../toolchain/toolchain-discovery.ts'
import type { ToolchainRegistry } from '../toolchain/toolchain-registry.ts'
import { TOOLS } from '../tools/registry.ts'

export interface ToolsOnDemandComponents {
  readonly peers: Pick<PeerTable, 'subscribe' | 'get'>
  readonly toolchains: Pick<ToolchainRegistry, 'ofProgram'>
  /** Whether the machine takes work from others at present. */
  readonly isAvailable: () => boolean
  /** Called when there may be a new toolchain to announce. */
  readonly changed: () => void
}

/** Identifies this machine's toolchains of a costly tool once a peer has one. Returns a function that waits for that. */
export function identifyOnDemand({
  peers,
  toolchains,
  isAvailable,
  changed,
}: ToolsOnDemandComponents): () => Promise<void> {
  const unused = new Set(TOOL_NAMES.filter((tool) => TOOLS[tool].toolchains.findOnDemand))
  let identifying = Promise.resolve()
  const look = (offers: ToolOffers | undefined) => {
    for (const tool of unused) {
      if (!offers?.[tool]?.length || !isAvailable()) continue
      unused.delete(tool)
      const folders = searchFolders((process.env['PATH'] ?? '').split(delimiter))
      for (const driver of TOOLS[tool].toolchains.findOnDemand?.(folders) ?? [])
        identifying = identifying.then(() => toolchains.ofProgram(driver)).then(changed)
    }
  }
  const heard = (peer: PeerId) => look(peers.get(peer)?.announcement.tools)
  peers.subscribe({ joined: heard, changed: heard })
  return () => identifying
}
