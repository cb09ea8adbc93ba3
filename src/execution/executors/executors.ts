import type { Executor } from '../../contract/action.ts'
import { cachingExecutor } from './caching-executor.ts'
import type { ExecutorComponents } from './components.ts'
import { fallbackExecutor } from './fallback-executor.ts'
import { hedgingExecutor } from './hedging-executor.ts'
import { localExecutor } from './local-executor.ts'
import { peerExecutor } from './peer-executor.ts'
import { privacyExecutor } from './privacy-executor.ts'
import { retryingExecutor } from './retrying-executor.ts'

/** The layers that check the results of peers. */
export interface ResultChecks {
  /** Keeps a sample of the answers that `remote` gets. */
  sampling(remote: Executor): Executor
  /** Compares the results of `inner` with local compiles, for calls that ask for it. */
  verifying(inner: Executor, local: Executor): Executor
}

const NO_CHECKS: ResultChecks = { sampling: (remote) => remote, verifying: (inner) => inner }

/** The executor that runs every action of a node. Each layer does one thing, and the job's policy says whether it applies. */
export function createExecutor(components: ExecutorComponents, checks = NO_CHECKS): Executor {
  const local = localExecutor(components)
  const remote = retryingExecutor(components, hedgingExecutor(components, peerExecutor(components), local))
  const cached = cachingExecutor(components, fallbackExecutor(checks.sampling(remote), local, components.peerFailures))
  return privacyExecutor(components, checks.verifying(cached, local))
}
