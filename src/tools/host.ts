import type { ByteBudget } from '../base/async/byte-budget.ts'
import type { Cache } from '../cache/cache.ts'
import type { CompileCache } from '../cache/compile-cache.ts'
import type { BlobStore } from '../cache/store/blob-store.ts'
import type { QuietTimes } from '../cache/store/quiet-times.ts'
import type { ToolComponents } from '../execution/planning/components.ts'
import type { ServingComponents } from '../execution/serving/components.ts'
import type { NodeState } from '../inputs/node-state.ts'
import type { Announcement } from '../protocols/announcement.ts'
import type { Mesh, PeerId } from '../protocols/mesh.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'
import type { Dispatcher } from '../scheduler/placing/dispatcher.ts'
import type { Queries } from '../toolchain/queries.ts'
import type { ToolchainProcesses } from '../toolchain/toolchain-process.ts'
import type { ToolchainRegistry } from '../toolchain/toolchain-registry.ts'

/** What a node offers to both halves of a tool. */
interface Host extends Pick<ToolComponents, 'clock' | 'random' | 'log' | 'table'> {
  readonly stateDirectory: string
  readonly scratchFolder: string
  readonly processes: ToolchainProcesses
  readonly queries: Queries
  readonly toolchains: ToolchainRegistry
  /** The steps to take when the node stops. */
  readonly stops: { add(step: () => unknown): void }
  /** The steps that finish deferred work on request. */
  readonly flushes: { add(step: () => unknown): void }
}

export interface ClientHost extends Host, ToolComponents, Pick<ServingComponents, 'costs' | 'memory' | 'compileOn'> {
  readonly self: PeerId
  readonly version: string
  /** `hg config` changes some of them while the node runs. Add one that affects answers to `noteSettings` too. */
  readonly settings: {
    readonly cacheSize: number
    readonly compatible: boolean
    readonly incremental: boolean
    readonly incrementalMemory: number
    readonly sharedDebugInfo: boolean
    readonly safeOptions: readonly string[]
  }
  readonly nodeState: NodeState
  /** Of the hits that launchers have served by themselves. */
  readonly reports: { hasAny(): boolean }
  readonly cache: CompileCache
  readonly localStore: Pick<Cache, 'results' | 'blobs'>
  readonly dispatcher: Dispatcher
  readonly cores: number
  /** The memory that further compiles may take on this machine. */
  readonly usableMemoryBytes: () => number
  /** How many slots this node is set to offer. */
  readonly ownSlots: () => number
  readonly quiet: Pick<QuietTimes, 'isQuiet' | 'wait'>
  /** Like `runInNode`, at the lowest priority. */
  readonly runInBackground: ToolComponents['runInNode']
  /** The peers that run on other machines. */
  readonly elsewhere: Pick<PeerTable, 'schedulable' | 'subscribe'>
  readonly announcementOf: (peer: PeerId) => Announcement | undefined
  /** The native launcher, and the library that follows wrappers. */
  readonly launcherPath: string | undefined
  readonly followLibrary: string | undefined
}

export interface WorkerHost extends Host {
  readonly mesh: Mesh
  readonly peers: PeerTable
  readonly blobs: BlobStore
  /** Memory for inputs on their way. */
  readonly inputs: ByteBudget
  readonly sandboxHelper: string
  readonly safeOptions: readonly string[]
  /** Whether it may run options beyond its allowlist, under the observer. */
  readonly observes: boolean
  /** Called when there are more toolchains to announce. */
  readonly changed: () => void
}
