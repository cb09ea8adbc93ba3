import type { CompilerRunner } from '../action/runner.ts'
import type { JobLog } from '../execution/calls/job-log.ts'
import type { Privacy } from '../execution/privacy/privacy.ts'
import type { LoadInterest } from '../scheduler/peers/load-interest.ts'
import type { BuildRecorder } from '../status/history/build-recorder.ts'
import type { History } from '../status/history/history.ts'
import type { LostPeers } from '../status/lost-peers.ts'
import type { MeshParts } from './join-mesh.ts'
import type { RuledCache, SharedCache } from './make-cache.ts'
import type { Compilers } from './make-compilers.ts'
import type { NodeInit } from './running-node.ts'

/** The components that exist before the worker and the agent, which are built from them. */
export interface NodeParts extends MeshParts, Pick<NodeInit, 'sandboxHelper' | 'pageFolder' | 'builds'> {
  readonly launcher: string | undefined
  readonly followLibrary: string | undefined
  readonly compilers: Compilers
  readonly runner: CompilerRunner
  readonly cache: RuledCache
  readonly shared: SharedCache
  readonly privacy: Privacy
  readonly jobs: JobLog
  readonly history: History
  readonly recorder: BuildRecorder
  readonly lost: LostPeers
  readonly loadInterest: LoadInterest
  readonly nameOf: (peer: string) => string
  /** Called when the announcement has to change. */
  readonly changed: () => void
}
