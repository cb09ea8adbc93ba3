import { sha256 } from '../../../../src/base/data/digest.ts'
import type { Announcement } from '../../../../src/protocols/announcement.ts'
import type { ToolchainId } from '../../../../src/toolchain/toolchain.ts'

/** What an ordinary node announces, but for `facts`. */
export function announcementOf(facts: Partial<Announcement> = {}): Announcement {
  return {
    name: 'pi-in-the-attic',
    version: '0.2.0',
    arch: 'arm64',
    os: 'linux',
    slots: 4,
    running: 1,
    queued: 0,
    ahead: 0,
    loadByOthers: 0.3,
    freeMemoryBytes: 2_000_000_000,
    toolchains: [{ id: sha256('gcc') as ToolchainId, version: 'gcc 12.2.0', target: 'aarch64-linux-gnu' }],
    sandboxed: true,
    failing: false,
    makesPrograms: false,
    coreSpeed: 0,
    cpuModel: undefined,
    shipsToolchains: [],
    fetchesToolchains: false,
    fetchedPercent: undefined,
    takesTrees: true,
    user: 1000,
    coordinatorRole: false,
    coordinator: '',
    startedAt: 1_800_000_000_000,
    upMs: 12_345,
    cacheBytes: 5_000_000_000,
    httpPort: 8080,
    attentive: false,
    nextMs: 1_000,
    ...facts,
  }
}
