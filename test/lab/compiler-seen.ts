import { eventually } from './eventually.ts'
import type { Host } from './host.ts'
import { peersOnceUp } from './mesh.ts'

/** Waits until `client` sees a compiler on a peer. `version` begins its name, as `clang 19` does. */
export async function compilerSeen(client: Host, peer: string, version: string, withinMs: number): Promise<void> {
  await eventually(`${client.name} sees ${version} on ${peer}`, withinMs, async () => {
    const { toolchains = [] } = (await peersOnceUp(client)).find(({ name }) => name === peer) ?? {}
    return toolchains.some((toolchain) => toolchain.version.startsWith(version))
  })
}
