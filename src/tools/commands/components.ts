import type { Cache } from '../../cache/cache.ts'
import type { CompileCache } from '../../cache/compile-cache.ts'
import type { ResultRules } from '../../cache/result-rules.ts'
import type { JobLog } from '../../execution/calls/job-log.ts'
import type { VerifiedBuilds } from '../../execution/verification/verified-builds.ts'
import type { NodeState } from '../../inputs/node-state.ts'
import type { LocalAnswerComponents } from '../../repeats/local-answer.ts'
import type { BuildDirectories } from './destinations.ts'
import type { NamedVariables } from './named-variables.ts'

/** What a node offers to the cache of commands. */
export type CommandHost = LocalAnswerComponents & {
  readonly cache: Pick<CompileCache, 'look' | 'has' | 'store' | 'offload' | 'overrule' | 'expectStore' | 'distrusted'>
  readonly localStore: Pick<Cache, 'results'> & { readonly rules: Pick<ResultRules, 'ruledAt'> }
  readonly records: Pick<Cache['records'], 'has' | 'use' | 'useResult' | 'read' | 'replace'>
  readonly blobs: Pick<Cache['blobs'], 'checkable' | 'write'>
  readonly nodeState: Pick<NodeState, 'note'>
  readonly jobs: Pick<JobLog, 'commands' | 'expect'>
  readonly verified: Pick<VerifiedBuilds, 'add'>
  readonly launcherPath: string | undefined
}

export type CommandComponents = CommandHost & {
  readonly directories: BuildDirectories
  readonly variables: NamedVariables
}
