import { mkdirSync, mkdtempSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { mustRun } from '../lab/command.ts'
import { type AloneSeconds, timeAlone } from './alone.ts'
import { bareSystem, DEBIAN_FOLDER, rebuildingMissing } from './base-systems.ts'
import { CHOSEN } from './chosen.ts'
import { runCommandsSample } from './commands/sample.ts'
import { PassedOver } from './prepare.ts'
import { rebuild } from './rebuild.ts'
import { describeResult, describeTotals, meetsGoals } from './report.ts'
import { type Result, resultFolder, storedResult, storeResult } from './results.ts'
import { type DrawnTrial, drawTrials, type Trial } from './trial.ts'

// Rebuilds Debian packages with and without hgbuild; docs/development/full-builds.md has the method and the options.

const DEFAULT_SAMPLE = { size: 80, seed: 2026, cpuSeconds: 60 }
/** `--commands` builds each package at least six times. */
const COMMANDS_SAMPLE = { size: 20, cpuSeconds: 15 }

const { values, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: 'string' },
    seed: { type: 'string', default: String(DEFAULT_SAMPLE.seed) },
    minutes: { type: 'string', default: 'Infinity' },
    'cpu-seconds': { type: 'string' },
    'at-once': { type: 'string', default: String(availableParallelism()) },
    alone: { type: 'boolean', default: false },
    commands: { type: 'boolean', default: false },
    'prepare-only': { type: 'boolean', default: false },
    chosen: { type: 'boolean', default: false },
    'no-namespaces': { type: 'boolean', default: false },
    'shell-init': { type: 'boolean', default: false },
    again: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
  },
})
const lastStart = performance.now() + Number(values.minutes) * 60_000
const revision = (await mustRun(['git', 'describe', '--always', '--dirty', '--exclude=*'])).trim()

async function main(): Promise<number> {
  const missing = rebuildingMissing()
  if (missing !== false) {
    console.error(`error: cannot rebuild packages: ${missing}`)
    return 2
  }
  const defaults = values.commands ? COMMANDS_SAMPLE : DEFAULT_SAMPLE
  const drawn = await drawTrials(Number(values.seed), Number(values['cpu-seconds'] ?? defaults.cpuSeconds))
  if (values.commands) return runCommands(drawn)
  await bareSystem()
  const named = names.map((name) => [...CHOSEN, ...drawn].find((trial) => trial.name === name) ?? unknown(name))
  const chosen = names.length > 0 ? named : values.sample === undefined ? CHOSEN : []
  const size = names.length > 0 || values.chosen ? 0 : Number(values.sample ?? DEFAULT_SAMPLE.size)
  const others = drawn.filter(({ name }) => !CHOSEN.some((trial) => trial.name === name))
  const results = [...(await runTrials(others, size)), ...(await runTrials(chosen, chosen.length))]
  if (values.alone) return reportAlone(results)
  console.log(`\n${describeTotals(results)}`)
  const builds = results.flatMap((result) => ('rebuilt' in result ? result.rebuilt : []))
  const left = size + chosen.length - builds.length
  if (left > 0) console.log(`\n${left} packages are left; the same command goes on with them.`)
  return left === 0 && meetsGoals(builds, { noNamespaces: values['no-namespaces'] }) ? 0 : 1
}

function runCommands(drawn: readonly DrawnTrial[]): Promise<number> {
  return runCommandsSample(drawn, {
    named: names.map((name) => drawn.find((trial) => trial.name === name) ?? unknown(name)),
    size: Number(values.sample ?? COMMANDS_SAMPLE.size),
    atOnce: Number(values['at-once']),
    again: values.again || names.length > 0,
    prepareOnly: values['prepare-only'],
    hasTime: () => performance.now() < lastStart,
    revision,
    inWorkFolder,
  })
}

/** Times the packages that build, one at a time, on a machine without peers. */
async function reportAlone(results: readonly Result[]): Promise<number> {
  const total = { plain: 0, alone: 0 }
  const ratio = ({ plain, alone }: AloneSeconds) =>
    `${alone.toFixed(1)} s alone, ${plain.toFixed(1)} s plain: ${(alone / plain).toFixed(3)}`
  for (const { trial } of results.filter((result) => 'rebuilt' in result && result.rebuilt.exitCode === 0)) {
    if (performance.now() > lastStart) break
    const seconds = await inWorkFolder(trial, (work) => timeAlone(trial, work))
    console.log(`${trial.name}: ${ratio(seconds)}`)
    total.plain += seconds.plain
    total.alone += seconds.alone
  }
  console.log(`in total: ${ratio(total)}`)
  return 0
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
      const drawn = waiting.next().value
      if (drawn === undefined) return
      // Such a worker cannot run a shipped compiler.
      const restricted = values['no-namespaces'] && { noNamespaces: true, bareWorker: false }
      const trial = { ...drawn, ...restricted, ...(values['shell-init'] && { shellInit: true }) }
      taken += 1
      const stored = values.again || (names.length > 0 && !values.alone) ? undefined : storedResult(trial)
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
  try {
    const outcome = await inWorkFolder(trial, (work) => rebuild(trial, { work, logs: resultFolder(trial) })).then(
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
  }
}

async function inWorkFolder<T>({ name }: Trial, use: (work: string) => Promise<T>): Promise<T> {
  mkdirSync(join(DEBIAN_FOLDER, 'work'), { recursive: true })
  const work = mkdtempSync(join(DEBIAN_FOLDER, 'work', `${name.replace(/\W/g, '-')}-`))
  try {
    return await use(work)
  } finally {
    if (values.keep) console.log(`The machines of ${name} are in ${work}`)
    else await rm(work, { recursive: true, force: true })
  }
}

process.exitCode = await main()
