import { join } from 'node:path'
import { readStored, store } from '../results.ts'
import type { DrawnTrial, Trial } from '../trial.ts'
import { type Configured, type Preparation, packageFolder } from './configure.ts'
import { type DrawInit, drawSample, isConfigured, prepared } from './draw.ts'
import { KINDS } from './kinds.ts'
import { rebuildWithCommands } from './rebuild.ts'
import { type CommandsResult, describePackage, describeSample } from './report.ts'

export interface SampleInit extends DrawInit {
  /** These packages instead of a sample, unless there are none. */
  readonly named: readonly Trial[]
  /** Ignores stored results. Configured packages are still reused. */
  readonly again: boolean
  readonly prepareOnly: boolean
  readonly revision: string
  inWorkFolder<T>(trial: Trial, use: (work: string) => Promise<T>): Promise<T>
}

/** Checks `hgbuild --cache-commands` on Debian packages, and returns the exit code. */
export async function runCommandsSample(drawn: readonly DrawnTrial[], init: SampleInit): Promise<number> {
  const { named, size } = init
  const preparations = named.length > 0 ? await Promise.all(named.map(prepared)) : await drawSample(drawn, init)
  const sample = preparations.filter(isConfigured)
  const wanted = named.length || size
  console.log(describeDraw(preparations))
  if (init.prepareOnly) return sample.length === wanted ? 0 : 1

  const results: CommandsResult[] = []
  const waiting = sample.values()
  const runSome = async () => {
    for (const configured of waiting) {
      const result = await resultOf(configured, init)
      if (result === undefined) continue
      results.push(result)
      console.log(describePackage(result))
    }
  }
  await Promise.all(Array.from({ length: init.atOnce }, runSome))
  console.log(`\n${describeSample(results)}`)
  const faults = [
    results.length < wanted && `${wanted - results.length} packages are left; the same command goes on with them`,
    results.some(({ differences }) => differences.length > 0) && 'builds differ',
    results.every(({ third }) => third.cached === 0) && 'no command was cached',
  ].filter(Boolean)
  for (const fault of faults) console.error(`error: ${fault}`)
  return faults.length === 0 ? 0 : 1
}

/** Undefined if time is up, or after an error, which is printed. The next run then tries the package again. */
async function resultOf(configured: Configured, init: SampleInit): Promise<CommandsResult | undefined> {
  const { trial, kinds } = configured
  const path = join(packageFolder(trial), 'result.json')
  const stored = init.again ? undefined : readStored<CommandsResult>(path)
  if (stored !== undefined || !init.hasTime()) return stored
  try {
    const rebuilt = await init.inWorkFolder(trial, (work) => rebuildWithCommands(configured, work))
    const result = { trial, kinds, revision: init.revision, ...rebuilt }
    store(path, result)
    return result
  } catch (error) {
    console.error(`${trial.name}:`, error)
    return undefined
  }
}

function describeDraw(preparations: readonly Preparation[]): string {
  const sample = preparations.filter(isConfigured)
  const counts = KINDS.map(({ name }) => `${name}: ${sample.filter(({ kinds }) => kinds.includes(name)).length}`)
  const reasons = preparations.flatMap((each) => (isConfigured(each) ? [] : each.passedOver))
  return [
    `${sample.length} packages are configured; ${counts.join(', ')}`,
    ...[...Map.groupBy(reasons, (why) => why)].map(([why, { length }]) => `passed over because ${why}: ${length}`),
  ].join('\n  ')
}
