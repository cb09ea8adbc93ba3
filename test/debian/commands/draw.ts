import { OTHER_KIND } from '../prepare.ts'
import type { DrawnTrial, Trial } from '../trial.ts'
import { type Configured, configure, type Preparation, storedPreparation } from './configure.ts'
import { KINDS, type Kind } from './kinds.ts'

export interface DrawInit {
  readonly size: number
  readonly atOnce: number
  readonly hasTime: () => boolean
}

/**
 * Takes the first package of each kind in the seed's order, and then the first of any kind. Also returns the packages that
 * were passed over on the way. If time is up, the sample is incomplete.
 */
export async function drawSample(drawn: readonly DrawnTrial[], init: DrawInit): Promise<readonly Preparation[]> {
  const { size, atOnce, hasTime } = init
  const taken = new Map<string, Preparation>()
  const sample = () => [...taken.values()].filter(isConfigured)
  const take = async (trial: Trial) => {
    const preparation = storedPreparation(trial) ?? (hasTime() ? await prepared(trial) : undefined)
    if (preparation !== undefined) taken.set(trial.name, preparation)
    return preparation
  }

  for (const kind of KINDS) {
    for (const trial of candidates(kind, drawn)) {
      if (sample().length >= size || sample().some(({ kinds }) => kinds.includes(kind.name))) break
      const preparation = await take(trial)
      if (preparation === undefined) return [...taken.values()]
      if (isConfigured(preparation) && !preparation.kinds.includes(kind.name))
        taken.set(trial.name, { trial, passedOver: OTHER_KIND })
    }
  }

  const waiting = drawn.filter((trial) => !taken.has(trial.name)).values()
  let lacking = size - sample().length
  const takeSome = async () => {
    while (lacking > 0) {
      const trial = waiting.next().value
      if (trial === undefined) return
      lacking -= 1
      const preparation = await take(trial)
      if (preparation !== undefined && !isConfigured(preparation)) lacking += 1
    }
  }
  await Promise.all(Array.from({ length: atOnce }, takeSome))
  return [...taken.values()]
}

/** The drawn packages that are likely to be of a kind. */
function candidates(kind: Kind, drawn: readonly DrawnTrial[]): readonly Trial[] {
  const { dependencies, sourceTest, installedMaxKib = Number.POSITIVE_INFINITY, cpuFactor = 1 } = kind
  return drawn
    .filter(({ installedKib }) => installedKib <= installedMaxKib)
    .filter(({ buildDependencies }) => dependencies.every((pattern) => pattern.test(buildDependencies)))
    .map((trial) => ({ ...trial, ...(sourceTest && { sourceTest }), cpuMaxSeconds: trial.cpuMaxSeconds * cpuFactor }))
}

export function isConfigured(preparation: Preparation): preparation is Configured {
  return 'layers' in preparation
}

/** Configures a package unless an earlier run has. */
export async function prepared(trial: Trial): Promise<Preparation> {
  const stored = storedPreparation(trial)
  if (stored !== undefined) return stored
  const preparation = await configure(trial)
  const outcome = isConfigured(preparation)
    ? ['configured', ...preparation.kinds]
    : ['passed over', preparation.passedOver]
  console.log(`${trial.name}: ${outcome.join(', ')}`)
  return preparation
}
