import { join } from 'node:path'
import { messageOf } from '../src/base/errors.ts'
import { quotaMissing } from '../test/lab/support.ts'
import { installObstacle, installPackages, missingPrograms } from '../test/setup/install-packages.ts'
import { type BenchOptions, benchOptions } from './bench-options.ts'
import { type DocumentLocation, keepResult, keptResults, writeDocument } from './document/write-results.ts'
import { machineWords, noteOf, revisionOf } from './machine.ts'
import { planSessions } from './main-suites/plan.ts'
import { Recorder } from './main-suites/recorder.ts'
import { runSession } from './main-suites/run-session.ts'
import { putTemporaryFilesInMemory } from './memory-disk.ts'
import { type Table, withStoredTables } from './results.ts'
import type { Suite } from './suite.ts'
import { MAIN_SUITES, OTHER_SUITES, SUITES } from './suites/all.ts'

const PACKAGE = join(import.meta.dirname, '..')
const PATH = `${join(PACKAGE, 'bin')}:${process.env['PATH']}`
const FULL: DocumentLocation = {
  folder: join(PACKAGE, 'docs'),
  file: 'BENCHMARKS.md',
  data: 'benchmarks',
  readme: join(PACKAGE, 'README.md'),
}
/** Not kept in the repository. */
const QUICK: DocumentLocation = { folder: join(PACKAGE, 'docs'), file: 'BENCHMARKS.quick.md', data: 'benchmarks.quick' }

const USAGE =
  'npm run bench -- [--quick] [--rounds N] [--only TOOL,...] [--tables TEXT,...] [--add] [--keep DIR] [--write-only] [SUITE...]'

/** Runs the suites that were asked for, and writes the document. */
async function main(): Promise<number> {
  const options = benchOptions(
    process.argv.slice(2),
    SUITES.map(({ name }) => name),
  )
  if (typeof options === 'string') return refuse(options)
  const place = options.quick ? QUICK : FULL
  if (options.writeOnly) {
    console.error(`wrote ${await writeDocument(place, SUITES)}`)
    return 0
  }
  const isNamed = ({ name }: { readonly name: string }) => options.suites.includes(name)
  const mainSuites = options.suites.length === 0 ? MAIN_SUITES : MAIN_SUITES.filter(isNamed)
  const others = OTHER_SUITES.filter(isNamed)
  const plan = planSessions(mainSuites, options)
  if (typeof plan === 'string') return refuse(plan)
  const sessions = plan.map(({ suite, entry }) => ({
    packages: { ...suite.project.packages, ...suite.setting.packages },
    contenders: [entry.contender],
  }))
  const obstacle = prepared([...sessions, ...others])
  if (obstacle) {
    console.error(`error: nothing was measured: ${obstacle}`)
    return 1
  }
  const onDisk = putTemporaryFilesInMemory()
  if (onDisk !== undefined) console.error(`files are on disk: ${onDisk}`)
  const machine = machineWords(onDisk === undefined)
  const about = { machine, revision: await revisionOf(PACKAGE), path: PATH }
  const recorder = new Recorder(place, { ...options, ...about })
  let failed = false
  for (const session of plan) {
    failed = !(await runSession(session, recorder, { ...options, say })) || failed
    await writeDocument(place, SUITES) // Whoever ends the run has a document of what was measured until then.
  }
  for (const suite of others) {
    failed = !(await measured(suite, options, place, machine)) || failed
    await writeDocument(place, SUITES)
  }
  console.error(`wrote ${join(place.folder, place.file)}`)
  return failed ? 1 : 0
}

function refuse(why: string): number {
  console.error(`error: ${why}\n  hint: ${USAGE}`)
  return 2
}

function say(what: string): void {
  console.error(`${Math.round(performance.now() / 1000)} s ${what}`)
}

/** Installs what the suites need. Returns why they cannot run here; false when they can. */
function prepared(suites: readonly Pick<Suite, 'packages' | 'contenders'>[]): string | false {
  const lab = quotaMissing()
  if (lab) return lab
  const packages: Record<string, string> = {}
  for (const suite of suites) {
    for (const each of [suite.packages, ...suite.contenders.map((contender) => contender.packages)])
      Object.assign(packages, each)
  }
  const missing = missingPrograms(packages)
  if (missing.length === 0) return false
  const obstacle = installObstacle()
  if (obstacle !== undefined) return `${missing.join(', ')} cannot be installed: ${obstacle}`
  return installPackages(missing.flatMap((program) => packages[program] ?? [])) ? false : 'apt failed'
}

/** False when the suite failed; what it found before that is kept. */
async function measured(
  suite: Suite,
  { quick, rounds: asked, tables: texts }: BenchOptions,
  place: DocumentLocation,
  machine: string,
): Promise<boolean> {
  const tell = (what: string) => say(`[${suite.name}] ${what}`)
  const rounds = asked ?? (quick ? suite.rounds.quick : suite.rounds.full)
  suite.install?.()
  const began = performance.now()
  const about = {
    suite: suite.name,
    question: (quick ? suite.quick : undefined)?.question ?? suite.question,
    quick,
    takenAt: new Date().toISOString(),
    revision: await revisionOf(PACKAGE),
    machine,
    contenders: await Promise.all(suite.contenders.map((contender) => noteOf(contender, PATH))),
  }
  const wants = (title: string) => texts.length === 0 || texts.some((text) => title.includes(text))
  const [stored] = texts.length === 0 ? [] : await keptResults(place, [suite])
  const tables = new Map<string, Table>()
  const seconds = () => (performance.now() - began) / 1000
  const keep = (failure: string | null) =>
    keepResult(place, { ...about, seconds: seconds(), tables: withStoredTables([...tables.values()], stored), failure })
  try {
    for await (const table of suite.run({ quick, rounds, wants, say: tell })) {
      tables.set(table.title, table)
      await keep('it was interrupted')
    }
    if (tables.size === 0) throw new Error(`no table's title contains ${texts.join(' or ')}`)
    await keep(null)
    tell(`${tables.size} tables in ${Math.round(seconds())} s`)
    return true
  } catch (error) {
    tell(`failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
    if (tables.size > 0) await keep(firstLine(messageOf(error)))
    return false
  }
}

/** What comes behind it is what a program printed. */
function firstLine(words: string): string {
  return words.split('\n', 1)[0] ?? ''
}

process.exitCode = await main()
