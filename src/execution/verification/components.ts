import type { CompileCache } from '../../cache/compile-cache.ts'
import type { QuietTimes } from '../../cache/store/quiet-times.ts'
import type { Job, Produced } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { DistrustedPeers } from '../../scheduler/peers/distrusted-peers.ts'
import type { Dispatcher } from '../../scheduler/placing/dispatcher.ts'
import type { PlanningComponents } from '../planning/components.ts'
import type { ServingComponents } from '../serving/components.ts'
import type { SamplingLedger } from './sampling-ledger.ts'
import type { VerifiedBuilds } from './verified-builds.ts'

/** What spot checks and `--verify` use of a node. */
export interface CheckComponents extends PlanningComponents, ServingComponents {
  readonly self: PeerId
  readonly dispatcher: ServingComponents['dispatcher'] & Pick<Dispatcher, 'peers'>
  readonly cache: ServingComponents['cache'] & Pick<CompileCache, 'replace' | 'overrule'>
  readonly quiet: Pick<QuietTimes, 'isQuiet'>
  readonly distrusted: Pick<DistrustedPeers, 'has' | 'quarantine'>
  readonly ledger: SamplingLedger
  readonly verified: VerifiedBuilds
  /** Whether a peer has this node's version and platform. */
  readonly isAlike: (peer: PeerId) => boolean
  /** Runs `compileInPlace` at low priority. */
  readonly compileInBackground: (job: Job, signal: AbortSignal) => Promise<Produced | undefined>
  /** Whether this machine can spare a core for a check. */
  readonly hasIdleCore: () => boolean
}
