import type { LocalReason, ReasonText } from '../../action/local-reason.ts'
import type { Slots } from '../../base/async/slots.ts'
import type { Clock } from '../../base/clock.ts'
import type { SyncFiles } from '../../base/files/sync-files.ts'
import type { Logger } from '../../base/log.ts'
import type { ToolName } from '../../base/programs/tool-names.ts'
import type { CompileCache } from '../../cache/compile-cache.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { RecentManifests } from '../../cache/manifests.ts'
import type { PreviousActions } from '../../cache/previous-actions.ts'
import type { Sharing } from '../../cache/sharing.ts'
import type { Finished, Job, OutputMemory, Result } from '../../contract/action.ts'
import type { CallJob } from '../../contract/tool.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Producer } from '../../protocols/producer.ts'
import type { Dispatcher } from '../../scheduler/placing/dispatcher.ts'
import type { JobCosts, JobMemory } from '../../scheduler/placing/job-costs.ts'
import type { RelativeSpeeds } from '../../scheduler/placing/relative-speeds.ts'
import type { ToolchainId } from '../../toolchain/toolchain.ts'
import type { LauncherHello } from '../calls/launcher-connection.ts'
import type { NamedPathsOf } from '../calls/named-paths.ts'
import type { Privacy } from '../privacy/privacy.ts'
import type { RemoteCompile } from '../remote/remote-compile.ts'
import type { InnerCalls } from './inner-calls.ts'
import type { JobDestinations } from './job-destinations.ts'
import type { LookupThrottle } from './lookup-throttle.ts'
import type { PeerFailures } from './peer-failures.ts'
import type { PeerRefusals } from './peer-refusals.ts'
import type { PendingOutputs } from './pending-outputs.ts'
import type { RunInNode } from './run-in-node.ts'

/** What both the tools and `serve` use of a node. */
export interface CommonComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly privacy: Privacy
  /** Which results the cache refuses. */
  readonly cacheRules: Pick<CompileCache, 'overrule' | 'isRestricted' | 'isOverruled'>
  readonly nameOf: (peer: PeerId) => string
  /** Slots for local compiles. */
  readonly localSlots: Pick<Slots, 'acquire' | 'used'>
  /** Slots for preprocessing and other short work. */
  readonly lightSlots: Pick<Slots, 'acquire' | 'used'>
  readonly pendingOutputs: Pick<PendingOutputs, 'begin'>
  readonly innerCalls: InnerCalls
  readonly runInNode: RunInNode
  readonly temporaryFolder: string
  /** A new path for a file that no other user can read, whatever its mode. */
  readonly temporaryFile: (extension: string) => string
  readonly treeFiles: Pick<SyncFiles, 'stat' | 'lstat' | 'read' | 'clocks'>
}

/** What the steps of `serve` use of a node. */
export interface ServingComponents extends CommonComponents {
  readonly namedPaths: NamedPathsOf
  /** Knows which results were compiled when a file was saved. */
  readonly buildObserver?: { hasMade?(key: ActionKey): boolean }
  readonly reasonText: (reason: LocalReason, tool: ToolName, cause?: string) => ReasonText

  readonly cache: Pick<
    CompileCache,
    'lookUpAndClaim' | 'look' | 'storeLarge' | 'store' | 'storeLater' | 'storeLocally'
  > &
    Partial<Pick<CompileCache, 'offload' | 'has' | 'fits' | 'expectStore'>>
  readonly resultMemory?: { forJob(): OutputMemory }
  readonly checks?: ResultChecks
  readonly recentManifests?: RecentManifests
  readonly idleKeys?: { add(stored: StoredCall): void } | undefined
  /** Explains cache misses. */
  readonly previousActions: Pick<
    PreviousActions,
    'remember' | 'explainMiss' | 'noteFoundElsewhere' | 'isSampled' | 'noteSecondKeyHit' | 'explainHit'
  >
  /** Whether it pays to ask a replica for a compile's result before asking it to compile. */
  readonly compileLookups: LookupThrottle

  readonly dispatcher: Pick<Dispatcher, 'acquire' | 'look' | 'reserve' | 'tryAcquire'>
  readonly costs: JobCosts
  readonly memory: JobMemory
  readonly relativeSpeeds: Pick<RelativeSpeeds, 'asLocal' | 'isSlowedDown' | 'noteAt' | 'noteLocal'>
  /** The fixed part of the time after which a job on a peer is overdue. */
  readonly overdueMarginMs: number
  readonly compileOn: RemoteCompile
  readonly treeRefused: (peer: PeerId, toolchain: ToolchainId) => void
  readonly reputation: { succeeded(peer: PeerId): void; failed(peer: PeerId): void; busy(peer: PeerId): void }
  readonly peerFailures?: Pick<PeerFailures, 'watch' | 'isKnownToFail'> | undefined
  readonly refusals?: PeerRefusals | undefined
  /** A worker, as the producer of what it compiles. */
  readonly producerOf: (peer: PeerId) => Producer
}

/** A call whose result has been stored without all of its second keys. */
export interface StoredCall {
  readonly key: ActionKey
  readonly hello: LauncherHello
  readonly sharing: Sharing
  readonly isPrivate: boolean
  readonly replaces: boolean
}

/** Checks the results of peers: a sample in idle time, and all of them under `--verify`. */
export interface ResultChecks {
  /** Cancels a running check, because other work needs the peers. */
  giveWay(): void
  /** May keep a peer's answer, to repeat its compile later. */
  sample(job: Job, result: Result): Promise<void>
  /** Under `--verify`, withholds a result unless the local compiler gives the same. */
  verify(job: CallJob, result: Result): Promise<Withheld | undefined>
  /** Acts on a withheld result, and runs the call locally in its place. */
  correct(job: CallJob, to: JobDestinations, withheld: Withheld, finished: Finished, signal: AbortSignal): Promise<void>
}

/** A result that is not delivered. `right` is set if two local compiles agree on another. */
export interface Withheld {
  readonly received: Result
  readonly right?: CompileResult
}
