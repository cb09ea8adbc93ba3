import { isToolchainListing } from '../../status/toolchain-listing.ts'
import { shippingHints, toolchainGapsOf } from '../shipping-hints.ts'
import type { CheckContext, Diagnosis } from './diagnosis.ts'
import { DOCTOR_ADVICE } from './doctor-advice.ts'

/** Reports the peers that lack this machine's compilers, and the compilers of peers that this machine cannot use. */
export async function checkShipping({ ask }: Pick<CheckContext, 'ask'>): Promise<readonly Diagnosis[]> {
  const gaps = shippingHints(await toolchainGapsOf(ask)).map(
    ({ state, problem, hint }): Diagnosis => ({
      verdict: state === 'fetching' || state === 'not-offered' || state === 'needs-opt-in' ? 'ok' : 'warn',
      found: problem,
      todo: hint,
    }),
  )
  const listing = await ask('toolchains', isToolchainListing).catch(() => undefined)
  const unusable = (listing?.shipped ?? []).flatMap(({ driver, from, failure }): readonly Diagnosis[] =>
    failure === null
      ? []
      : [
          {
            verdict: 'warn',
            found: `${driver} from ${from} cannot be used: ${failure}`,
            todo: DOCTOR_ADVICE['unusable-compiler'](from),
          },
        ],
  )
  return [...gaps, ...unusable]
}
