import { printable } from '../../base/printable.ts'
import { isPeerFailureList } from '../../status/peer-failure-listing.ts'
import { counted } from '../terminal/wording.ts'
import type { CheckContext, Diagnosis } from './diagnosis.ts'

/** Reports the compiles that failed on a peer and then succeeded locally. Older nodes lack this query. */
export async function checkPeerFailures({ ask }: Pick<CheckContext, 'ask'>): Promise<readonly Diagnosis[]> {
  const failures = (await ask('peer-failures', isPeerFailureList).catch(() => undefined)) ?? []
  return failures.map(({ peer, compiler, count, source, message }) => ({
    verdict: 'warn',
    found: printable(
      `${counted(count, 'compile')} with ${compiler} failed on ${peer} but succeeded locally, most recently ${source}; ${peer} said: ${message}`,
    ),
    todo: 'the build was correct but slower; this is a bug in hybridgrid, so please report it with `hg doctor --report`',
  }))
}
