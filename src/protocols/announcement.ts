import { added, amount, count, countUpTo, flag, list, type Shape } from '../base/data/shape.ts'
import { NAME_MAX_LENGTH, SLOTS_MAX, TOOLCHAINS_MAX, VERSION_TEXT_MAX_LENGTH } from '../base/limits/limits.ts'
import { isSafeOptions } from '../base/programs/safe-options.ts'
import { TOOL_NAMES, type ToolName } from '../base/programs/tool-names.ts'
import { isProgramList, isToolchainId, isToolchainPath } from '../toolchain/shipping/inventory.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import { isMachineWord, isName, isVersion, printableWithin } from './announced-text.ts'
import { isPeerId, isPort } from './common-fields.ts'
import type { PeerId } from './mesh.ts'
import { array, clamped, type Decoded, map, optional, type Schema } from './schema.ts'

/**
 * Spec: docs/protocols/announce.md. One long-lived session per direction carries a frame on every change, and otherwise
 * each second (less often between idle nodes).
 */
export const ANNOUNCE_PROTOCOL = '/hybridgrid/announce/1.0.0'

/** Enough to explain why a node does not help. */
export const WITHDRAWN_TOOLCHAINS_MAX = 8

/** Toolchains that one node offers for shipping, and the length of a driver's path, which keep an announcement small. */
export const SHIPPED_TOOLCHAINS_MAX = 8
export const SHIPPED_DRIVER_MAX_BYTES = 1024

/** Runnable processes can outnumber cores, but a load above this is false or comes from a broken clock. */
const LOAD_MAX = 1024 * SLOTS_MAX

const isLoad: Shape<number> = (value): value is number => amount(value) && value <= LOAD_MAX
const isDriver: Shape<string> = (value): value is string =>
  isToolchainPath(value) && Buffer.byteLength(value) <= SHIPPED_DRIVER_MAX_BYTES
const isPeerIdOrNone: Shape<PeerId | ''> = (value): value is PeerId | '' => value === '' || isPeerId(value)
const wholeNumber = clamped(count, Math.floor)

const TOOLCHAIN_FIELDS = {
  id: isToolchainId,
  /** For display, such as `gcc 12.2.0`. */
  version: clamped(isVersion, (version) => printableWithin(version, VERSION_TEXT_MAX_LENGTH)),
  target: isMachineWord,
  /** Whether the node compiles gcc's LTO partitions or clang's ThinLTO backends with it. */
  compilesPartitions: optional(flag),
  /** For a clang that is installed on the node, the major version of LLVM for which it is a compatible compiler, if known. */
  llvmMajor: optional(count),
}
const TOOLCHAIN = map(TOOLCHAIN_FIELDS)
export type AnnouncedToolchain = Decoded<typeof TOOLCHAIN>

const WITHDRAWN_TOOLCHAIN = map({
  ...TOOLCHAIN_FIELDS,
  /** An `UnfitReason`. */
  reason: isMachineWord,
})

/** The sender leaves out toolchains whose target cannot be announced, and all beyond `sentMax`. */
function toolchains<T extends AnnouncedToolchain>(toolchain: Schema<T>, sentMax: number): Schema<readonly T[]> {
  return clamped(array(toolchain, TOOLCHAINS_MAX), (all) =>
    all.filter(({ target }) => isMachineWord(target)).slice(0, sentMax),
  )
}

export type ToolOffers = Readonly<Partial<Record<ToolName, readonly ToolchainId[]>>>

const TOOL_OFFERS: Schema<ToolOffers> = map(
  Object.fromEntries(TOOL_NAMES.map((name) => [name, optional(list(isToolchainId, TOOLCHAINS_MAX))])),
)

const USED_TOOLCHAIN = map({ id: isToolchainId, driver: isDriver, programs: isProgramList })

/** Why a node takes no work from others. `leaving` is in its last announcement when it is stopped on purpose. */
export type Unavailable = 'paused' | 'paused-by-another-user' | 'on-battery' | 'leaving'

/** The message that a node sends to each peer. It clamps its values, so that no peer rejects them. */
export const ANNOUNCEMENT = map({
  name: clamped(isName, (name) => printableWithin(name, NAME_MAX_LENGTH)),
  /** The hybridgrid version. */
  version: clamped(isVersion, (version) => printableWithin(version, VERSION_TEXT_MAX_LENGTH)),
  arch: isMachineWord,
  os: isMachineWord,
  /** Compiles that it can run at once, for peers and itself. */
  slots: clamped(countUpTo(SLOTS_MAX), (slots) => Math.min(slots, SLOTS_MAX)),
  /** Compiles that it is running, for peers and itself. */
  running: count,
  /** Jobs waiting for one of its slots. */
  queued: count,
  /** Compiles that it is running ahead of any request. They can be preempted, so their slots count as free. */
  ahead: count,
  /** Runnable processes other than our compiles, in cores. */
  loadByOthers: isLoad,
  freeMemoryBytes: wholeNumber,
  /** Benchmark steps that one core completes per millisecond. */
  coreSpeed: count,
  /** A checksum of the processor's model name, if the system reports one. */
  cpuModel: added(count),
  toolchains: toolchains(TOOLCHAIN, TOOLCHAINS_MAX),
  /** The toolchains that it runs for peers, for each tool besides the default. */
  tools: optional(TOOL_OFFERS),
  /** Its compilers that fail its health check. */
  withdrawn: optional(toolchains(WITHDRAWN_TOOLCHAIN, WITHDRAWN_TOOLCHAINS_MAX)),
  /** The compilers that its builds use, for workers to fetch. */
  shipsToolchains: array(USED_TOOLCHAIN, SHIPPED_TOOLCHAINS_MAX),
  /** Whether it fetches and runs such compilers, or would if the mesh had a key. */
  fetchesToolchains: flag,
  /** How much of the toolchain that it is fetching has arrived; undefined if it fetches none. */
  fetchedPercent: added(countUpTo(100)),
  sandboxed: flag,
  /** Whether it accepts input trees, rather than only preprocessed source. */
  takesTrees: flag,
  /** Whether it also links whole programs for its compilers' targets. */
  makesPrograms: flag,
  /** Whether it runs compiles with unlisted options under the observer. */
  observes: optional(flag),
  /** The unlisted options for which its owner has vouched. */
  safeOptions: optional(isSafeOptions),
  /** Whether compiles for peers currently fail on it, in which case it has no slots. */
  failing: flag,
  /** An `Unavailable`. It then has no slots. */
  unavailable: optional(isMachineWord),
  /** Its user ID, if it can offer cores: nodes of several users on one machine share them. Undefined on Windows. */
  user: added(count),
  coordinatorRole: flag,
  /** Its vote for coordinator, or empty before it has chosen. See src/scheduler/peers/election.ts. */
  coordinator: isPeerIdOrNone,
  /** Its start time, in ms since 1970 by its own clock. It is constant, so all nodes agree on which is the oldest. */
  startedAt: wholeNumber,
  /** Its uptime, for display. */
  upMs: wholeNumber,
  cacheBytes: count,
  /** Port of the node's HTTP service, 0 if none. */
  httpPort: isPort,
  /** Whether it is building or someone is watching the mesh on it, so that it wants load updates every second. */
  attentive: flag,
  /** The longest time until its next announcement. */
  nextMs: count,
})
export type Announcement = Decoded<typeof ANNOUNCEMENT>

/** A node's capabilities and load: the part of an announcement that is the same for every recipient. */
export type NodeDescription = Omit<Announcement, 'attentive' | 'nextMs'>
