import type { ToolName } from '../base/tool-names.ts'
import type { UsedToolchain } from '../toolchain/shipping/manifest.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import type { PeerId } from './mesh.ts'

/**
 * Spec: docs/protocols/announce.md. One long-lived session per direction carries a frame on every change, and otherwise
 * each second (less often between idle nodes).
 */
export const ANNOUNCE_PROTOCOL = '/hybridgrid/announce/1.0.0'

export interface AnnouncedToolchain {
  readonly id: ToolchainId
  /** For display, such as `gcc 12.2.0`. */
  readonly version: string
  readonly target: string
  /** Whether the node compiles gcc's LTO partitions or clang's ThinLTO backends with it. Earlier versions do not. */
  readonly compilesPartitions?: boolean
  /**
   * For a clang, the major version of LLVM for which it is a compatible compiler. It is 0 if that is not known, or the
   * compiler is not installed on the node. Versions before 0.4 do not send it.
   */
  readonly llvmMajor?: number
}

export type ToolOffers = Readonly<Partial<Record<ToolName, readonly ToolchainId[]>>>

/** An installed compiler that fails its node's health check. */
export interface WithdrawnToolchain extends AnnouncedToolchain {
  /** An `UnfitReason`, or one of a later version. */
  readonly reason: string
}

/** Enough to explain why a node does not help. */
export const WITHDRAWN_TOOLCHAINS_MAX = 8

/** Toolchains that one node offers for shipping, and the length of a driver's path, which keep an announcement small. */
export const SHIPPED_TOOLCHAINS_MAX = 8
export const SHIPPED_DRIVER_MAX_BYTES = 1024

/** Why a node takes no work from others. `leaving` is in its last announcement when it is stopped on purpose. */
export type Unavailable = 'paused' | 'paused-by-another-user' | 'on-battery' | 'leaving'

/** A node's capabilities and load: the part of an announcement that is the same for every recipient. */
export interface NodeDescription {
  readonly name: string
  /** The hybridgrid version. The first release does not send it. */
  readonly version: string | undefined
  readonly arch: string
  readonly os: string
  /** Compiles that it can run at once, for peers and itself. */
  readonly slots: number
  /** Compiles that it is running, for peers and itself. */
  readonly running: number
  /** Jobs waiting for one of its slots. */
  readonly queued: number
  /**
   * Compiles that it is running ahead of any request. They can be preempted, so their slots count as free. Undefined
   * for older versions, which would make other jobs wait for them.
   */
  readonly ahead: number | undefined
  /** Runnable processes other than our compiles, in cores. */
  readonly loadByOthers: number
  readonly freeMemoryBytes: number
  /** Benchmark steps that one core completes per millisecond. Earlier versions do not send it. */
  readonly coreSpeed: number | undefined
  /** A checksum of the processor's model name. Versions before 0.5 do not send it. */
  readonly cpuModel: number | undefined
  readonly toolchains: readonly AnnouncedToolchain[]
  /** The tools that it knows besides the default, each with the toolchains that it runs for peers. */
  readonly tools?: ToolOffers | undefined
  /** Versions before 0.5 do not send it. */
  readonly withdrawn?: readonly WithdrawnToolchain[] | undefined
  /** The compilers that its builds use, for workers to fetch. Empty without a mesh key. */
  readonly shipsToolchains: readonly UsedToolchain[]
  /** Whether it fetches and runs such compilers, or would if the mesh had a key. */
  readonly fetchesToolchains: boolean
  /** How much of the toolchain that it is fetching has arrived; undefined if it fetches none. */
  readonly fetchedPercent: number | undefined
  readonly sandboxed: boolean
  /** Whether it accepts input trees, rather than only preprocessed source. */
  readonly takesTrees: boolean
  /** Whether it also links whole programs for its compilers' targets. Earlier versions do not. */
  readonly makesPrograms: boolean
  /** Whether a program request may name files by digest, so that only missing ones are sent. */
  readonly takesProgramDigests: boolean
  /** Whether it lists a source's includes for peers. Earlier versions do not. */
  readonly listsIncludes: boolean
  /** Whether it runs gcc's module scans for peers. Earlier versions do not. */
  readonly scansModules: boolean
  /** Whether it checks the `decision` of a compile request, and knows `calledAs`. Versions before 0.6 do not. */
  readonly confirmsDecisions: boolean
  /** Whether it serves toolchain descriptions, so that nodes on other platforms can offer equivalent toolchains. */
  readonly tellsCompilers: boolean
  /** Whether compiles for peers currently fail on it, in which case it has no slots. Not sent by the first release. */
  readonly failing: boolean
  /** An `Unavailable`, or one of a later version. It then has no slots. Versions before 0.6 do not send it. */
  readonly unavailable?: string | undefined
  /**
   * The user ID that it runs as, if it can offer cores: nodes of several users on one machine share the cores.
   * Undefined on Windows and for older versions.
   */
  readonly user: number | undefined
  readonly coordinatorRole: boolean
  /** Its vote for coordinator, or empty before it has chosen. See src/scheduler/peers/election.ts. */
  readonly coordinator: PeerId | ''
  /** Its start time, in ms since 1970 by its own clock. It is constant, so all nodes agree on which is the oldest. */
  readonly startedAt: number
  /** Its uptime, for display. */
  readonly upMs: number
  readonly cacheBytes: number
  /** Port of the node's HTTP service, 0 if none. */
  readonly httpPort: number
}

/** The message that a node sends to each peer. */
export interface Announcement extends NodeDescription {
  /** Whether it is building or someone is watching the mesh on it, so that it wants load updates every second. */
  readonly attentive: boolean
  /**
   * The longest time until its next announcement. Older versions omit it; they send and expect a full announcement
   * every second.
   */
  readonly nextMs: number | undefined
}

/** What every node of this version can do, and some earlier ones cannot. */
export const ABILITIES = {
  takesProgramDigests: true,
  listsIncludes: true,
  scansModules: true,
  confirmsDecisions: true,
  tellsCompilers: true,
} as const
