import type { Clock } from '../../../base/clock.ts'
import { messageOf } from '../../../base/errors.ts'
import type { Logger } from '../../../base/log.ts'
import type { Qualifications } from './qualifications.ts'
import type { CompatibleClient, CompilerUse } from './qualified-compilers.ts'

export interface EarlyProbesComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly log: Logger
  readonly qualifications: Pick<Qualifications, 'probeEarly' | 'recentUses'>
  /** This machine's default compilers, if every build may use compatible ones. */
  readonly defaultUses: () => Promise<readonly CompilerUse[]>
  /** False while a build needs the cores, or nothing may be sent for this client. */
  readonly mayProbe: (client: CompatibleClient) => boolean
}

/** Peers announce themselves every second, but their compilers seldom change. */
const LOOK_MS = 1_000

/** Probes peers' compilers between builds, one at a time, so that a build finds them qualified. */
export class EarlyProbes {
  readonly #components: EarlyProbesComponents
  #lookAt = Number.NEGATIVE_INFINITY

  constructor(components: EarlyProbesComponents) {
    this.#components = components
  }

  /** Call this when a peer joins or announces itself. Never rejects. */
  async look(): Promise<void> {
    const { clock, log } = this.#components
    if (clock.now() < this.#lookAt) return
    this.#lookAt = Number.POSITIVE_INFINITY
    try {
      while (await this.#probeNext());
    } catch (error) {
      log.debug('compilers could not be probed between builds', { why: messageOf(error) })
    }
    this.#lookAt = clock.now() + LOOK_MS
  }

  /** Runs the missing probe that a build is most likely to need. Resolves to false if there is none. */
  async #probeNext(): Promise<boolean> {
    const { qualifications, defaultUses, mayProbe } = this.#components
    const uses = [...qualifications.recentUses(), ...(await defaultUses())].filter(({ client }) => mayProbe(client))
    for (const lto of ['none', 'full', 'thin'] as const) {
      for (const { client, language } of uses)
        if (await qualifications.probeEarly(client, { language, lto })) return true
    }
    return false
  }
}
