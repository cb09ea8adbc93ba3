import { messageOf } from '../../../base/errors.ts'
import type { ClientHost } from '../../host.ts'
import type { CompilerUse, Qualifications } from './qualifications.ts'
import type { CompatibleClient } from './run-probe.ts'

export interface EarlyProbesComponents extends Pick<ClientHost, 'clock' | 'log'> {
  readonly qualifications: Pick<Qualifications, 'probeEarly' | 'recentUses'>
  /** This machine's default compilers, if every build may use compatible ones. */
  readonly defaultUses: () => Promise<readonly CompilerUse[]>
  /** False while a build needs the cores, or nothing may be sent for this client. */
  readonly mayProbe: (client: CompatibleClient) => boolean
}

/** Peers announce themselves every second, but their compilers seldom change. */
const LOOK_MS = 1_000

/**
 * Probes peers' compilers between builds, one at a time, so that a build finds them qualified. Call the result when a peer
 * joins or announces itself. It never rejects.
 */
export function earlyProbes(components: EarlyProbesComponents): () => Promise<void> {
  const { clock, log } = components
  let lookAt = Number.NEGATIVE_INFINITY
  return async () => {
    if (clock.now() < lookAt) return
    lookAt = Number.POSITIVE_INFINITY
    try {
      while (await probeNext(components));
    } catch (error) {
      log.debug('compilers could not be probed between builds', { why: messageOf(error) })
    }
    lookAt = clock.now() + LOOK_MS
  }
}

/** Runs the missing probe that a build is most likely to need. Resolves to false if there is none. */
async function probeNext({ qualifications, defaultUses, mayProbe }: EarlyProbesComponents): Promise<boolean> {
  const uses = [...qualifications.recentUses(), ...(await defaultUses())].filter(({ client }) => mayProbe(client))
  for (const lto of ['none', 'full', 'thin'] as const)
    for (const { client, language } of uses) if (await qualifications.probeEarly(client, { language, lto })) return true
  return false
}
