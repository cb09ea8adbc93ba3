import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { mustRun } from '../lab/command.ts'
import { bareSystem, DEBIAN_FOLDER, rebuildingMissing } from './base-systems.ts'
import { CHOSEN } from './chosen.ts'
import { PassedOver } from './prepare.ts'
import { rebuild } from './rebuild.ts'
import { describeResult, describeTotals, meetsGoals } from './report.ts'
import { type Result, resultFolder, storedResult, storeResult } from './results.ts'
import { drawTrials, type Trial } from './trial.ts'

// Rebuilds Debian packages with and without hgbuild; docs/full-builds.md has the method and the options.

const DEFAULT_SAMPLE = { size: 80, seed: 2026 }

const { values, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: 'string' },
    seed: { type: 'string', default: String(DEFAULT_SAMPLE.seed) },
    minutes: { type: 'string', default: 'Infinity' },
    'at-once': { type: 'string', default: String(availableParallelism()) },
    again: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
  },
})
const lastStart = performance.now() + Number(values.minutes) * 60_000

async function main(): Promise<number> {
  const missing = rebuildingMissing()
  if (missing !== false) {
    console.error(`error: cannot rebuild packages: ${missing}`)
    return 2
  }
  const drawn = await drawTrials(Number(values.seed))
  await bareSystem()
  const named = names.map((name) => [...CHOSEN, ...drawn].find((trial) => trial.name === name) ?? unknown(name))
  const chosen = names.length > 0 ? named : values.sample === undefined ? CHOSEN : []
  const size = names.length > 0 ? 0 : Number(values.sample ?? DEFAULT_SAMPLE.size)
  const others = drawn.filter(({ name }) => !CHOSEN.some((trial) => trial.name === name))
  const results = [...(await runTrials(others, size)), ...(await runTrials(chosen, chosen.length))]
  console.log(`\n${describeTotals(results)}`)
  const builds = results.flatMap((result) => ('rebuilt' in result ? result.rebuilt : []))
  const left = size + chosen.length - builds.length
  if (left > 0) console.log(`\n${left} packages are left; the same command goes on with them.`)
  return left === 0 && meetsGoals(builds) ? 0 : 1
}

function unknown(name: string): never {
  throw new Error(`${name} is neither a chosen package nor one that this seed can draw`)
}

/** Takes trials in order until `wanted` of them have not been passed over, or time is up. */
async function runTrials(trials: readonly Trial[], wanted: number): Promise<readonly Result[]> {
  const results: Result[] = []
  const waiting = trials.values()
  let taken = 0
  const runSome = async () => {
    while (taken < wanted) {
      const trial = waiting.next().value
      if (trial === undefined) return
      taken += 1
      const stored = values.again || names.length > 0 ? undefined : storedResult(trial)
      const result = stored ?? (performance.now() < lastStart ? await runTrial(trial) : undefined)
      if (result === undefined) continue
      if ('passedOver' in result) taken -= 1
      results.push(result)
      console.log(describeResult(result))
    }
  }
  await Promise.all(Array.from({ length: Number(values['at-once']) }, runSome))
  return results
}

/** Undefined after an error, which is printed. The trial is then repeated by the next run. */
async function runTrial(trial: Trial): Promise<Result | undefined> {
  const revision = (await mustRun(['git', 'describe', '--always', '--dirty', '--exclude=*'])).trim()
  mkdirSync(join(DEBIAN_FOLDER, 'work'), { recursive: true })
  const work = mkdtempSync(join(DEBIAN_FOLDER, 'work', `${trial.name.replace(/\W/g, '-')}-`))
  try {
    const outcome = await rebuild(trial, { work, logs: resultFolder(trial) }).then(
      (rebuilt) => ({ rebuilt }),
      (error: unknown) => {
        if (!(error instanceof PassedOver) || trial.cpuMaxSeconds === undefined) throw error
        return { passedOver: error.message }
      },
    )
    const result = { trial, revision, ...outcome }
    storeResult(result)
    return result
  } catch (error) {
    console.error(`${trial.name}:`, error)
    return undefined
  } finally {
    if (values.keep) console.log(`The machines of ${trial.name} are in ${work}`)
    else rmSync(work, { recursive: true, force: true })
  }
}

process.exitCode = await main()
