import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { installTogether, requirementsOf } from '../setup/install-test-packages.ts'
import {
  describeInstallation,
  describeUnmet,
  failsRun,
  installRequirements,
  type Unmet,
} from '../setup/test-requirements.ts'
import { watchInstalledFiles } from './installed-files.ts'
import { withOwnCpuShare } from './own-cpu-share.ts'
import { inOwnNetwork, ownNetworkMissing } from './own-network.ts'
import { inShard, parseShard, runBatches } from './schedule.ts'
import { EXPECTED_SKIPS, type Output, skipsIn, unexpected } from './skips.ts'
import { commandsOf, LEVELS, type Level, type LevelCommand, QUICK_LEVELS } from './test-levels.ts'
import { headingOf, minutesOf, readTimes, saveTimes, type Time, timesIn } from './test-times.ts'

/** Commands that run at once. One more than there are cores: tests of whole programs wait for a good part of their time. */
const AT_ONCE = availableParallelism() + 1

/** What one test learns and others may use: the compilers of this machine, and the code of modules. */
const SHARED = mkdtempSync(join(tmpdir(), 'hg-tests-'))
process.once('exit', () => rmSync(SHARED, { recursive: true, force: true }))

// An ordinary user's PATH lacks programs such as chroot, which also work in a user namespace.
if (process.platform === 'linux' && process.getuid?.() !== 0) process.env['PATH'] += ':/usr/sbin:/sbin'

/** For every command. `test/lab/runner-environment.ts` passes some of them on to the nodes that tests start. */
const VARIABLES = {
  HG_TEST_COMPILERS: SHARED,
  // Under sudo, builds with the default state directory would stay local.
  SUDO_UID: '',
  // This saves a fifth of each start.
  NODE_COMPILE_CACHE: join(SHARED, 'code'),
  // Other tests slow a worker down. Its compiles would be repeated locally, although tests assert where they run.
  HG_OVERDUE_MARGIN_MS: '60000',
  // Nor must their load decide where a compile runs.
  HG_FIXED_LOAD: '0',
  HG_WORK_ON_BATTERY: 'on',
  // Whether a change without effect is a hit must not depend on how long a node was idle.
  HG_IDLE_PREPROCESSING: 'off',
  // Nodes of one test must not find each other by chance, nor real ones if the test has no network of its own.
  HG_MDNS: 'off',
  FORCE_COLOR: '0',
}

/** The node plans every call that a launcher repeats from a record, and the call fails if the answers differ. */
const CHECKED_HITS = { HG_LAUNCHER_HITS: 'check' }

/** Tests that build whole projects. Their launchers serve hits alone, as they do for users. */
const WHOLE_BUILDS =
  /^test\/(lan\/|smoke\/|random-projects\/|integration\/(ahead\/ahead|cmake-trees|team\/|two-worktrees))/

/** Where most of the compilers and headers are that the system tests share. */
const INSTALLED = ['/usr/bin', '/usr/include', '/usr/lib/gcc', PACKAGES_CACHE]

/** Numbers that node's test runner closes with, and which are added up here. */
const COUNTS = ['tests', 'pass', 'fail', 'cancelled', 'skipped', 'todo'] as const

/** Calls a command, and tells on a descriptor of its own what CPU time it and all that it waited for took. */
const TIMED = '"$@" 3>&-; code=$?; times >&3; exit $code'

/** With all that the runner prints after it. */
const FAILING_TESTS = /^✖ failing tests:$.*/ms

/** A command, and how it ended. */
interface Result extends Output, Time {
  readonly name: string
  readonly level: Level
  readonly ok: boolean
}

/** CONTRIBUTING.md describes them. */
const OPTIONS = {
  'install-only': { type: 'boolean' },
  'start-within': { type: 'string' },
  plan: { type: 'boolean' },
  'save-times': { type: 'boolean' },
  'save-times-from': { type: 'string' },
} as const

const TIMES = readTimes()

/** Runs the levels named on the command line, or the quick ones. Ends with the totals, and what did not run. */
async function main(): Promise<number> {
  const { values: options, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true })
  const allNames = namesOf(commandsOf(LEVELS))
  if (options['save-times-from'] !== undefined) {
    saveTimes(timesIn(readFileSync(options['save-times-from'], 'utf8')), allNames)
    return 0
  }
  const asked = positionals.length > 0 ? positionals : QUICK_LEVELS
  const unknown = asked.filter((name) => !LEVELS.some((level) => level.name === name))
  if (unknown.length > 0) {
    const names = LEVELS.map(({ name }) => name).join(', ')
    console.error(`error: no level of tests is called ${unknown.join(', ')}\n  hint: there are ${names}`)
    return 2
  }
  const wanted = LEVELS.filter(({ name }) => asked.includes(name))
  const checked = wanted.map((level) => ({ level, obstacle: level.obstacle?.() }))
  const levels = checked.flatMap(({ level, obstacle }) => (obstacle ? [] : level))
  const startWithinSeconds = Number(options['start-within'] ?? Number.POSITIVE_INFINITY)
  if (Number.isNaN(startWithinSeconds)) throw new Error('--start-within takes a number of seconds')
  const batches = batchesOf(levels)
  const names = namesOf(batches.flat())
  if (options.plan) console.log(names.join('\n'))
  console.log(`${names.length} commands, about ${minutesOf(names, TIMES).toFixed(0)} min on two cores`)
  if (options.plan) return 0
  const installing = performance.now()
  const requirements = requirementsOf(levels.map(({ name }) => name))
  if (requirements.length > 0) console.log(describeInstallation(requirements))
  installTogether(requirements)
  const unmet = [
    ...checked.flatMap(({ level, obstacle }) => (obstacle ? { name: `the level ${level.name}`, obstacle } : [])),
    ...installRequirements(requirements),
  ]
  const installSeconds = secondsSince(installing)
  if (options['install-only']) {
    for (const line of describeUnmet(unmet)) console.log(line)
    return failsRun(unmet, process.env) ? 1 : 0
  }
  const missing = ownNetworkMissing()
  if (missing) console.error(`warning: tests share this machine's network, with mDNS off: ${missing}`)
  const touched = watchInstalledFiles(levels.every(({ name }) => QUICK_LEVELS.includes(name)) ? [] : INSTALLED)
  const begun = performance.now()
  const results: Result[] = []
  const runOne = async (command: LevelCommand) => results.push(await run(missing ? command : isolated(command)))
  for (const command of preparation(levels)) await runOne(command)
  const isLate = () => secondsSince(0) > startWithinSeconds
  const leftOut = await runBatches(batches, runOne, { times: TIMES, slots: AT_ONCE, isLate })
  conclude(levels, results, unmet, secondsSince(begun))
  if (requirements.length > 0) console.log(`Downloads and installation took another ${installSeconds.toFixed(1)} s`)
  reportLeftOut(namesOf(leftOut))
  if (options['save-times'])
    saveTimes(new Map(results.filter(({ ok }) => ok).map((result) => [result.name, result])), allNames)
  const others = LEVELS.filter((level) => !wanted.includes(level))
  if (others.length > 0) console.log('\nNot run:')
  for (const { name, what } of others)
    console.log(`  ${name} (${what}): ${QUICK_LEVELS.includes(name) ? 'npm test' : `npm test -- ${name}, as root`}`)
  const hasOddSkips = reportSkips(results, unmet) && Boolean(process.env['HG_CHECK_SKIPS'])
  if (reportTouched(touched()) || hasOddSkips || leftOut.length > 0) return 1
  return results.length > 0 && results.every(({ ok }) => ok) && !failsRun(unmet, process.env) ? 0 : 1
}

function reportLeftOut(names: readonly string[]): void {
  const heading = `✖ Left out, because the time for starting them had run out (${names.length}):`
  console.log(names.length === 0 ? 'No suite of this run was left out.' : ['', heading, ...names].join('\n'))
}

/** Prints the first of the installed files that were touched. Returns whether there were any. */
function reportTouched(paths: readonly string[]): boolean {
  if (paths.length === 0) return false
  const heading = `✖ The ctime of ${paths.length} installed file(s) changed, perhaps by a test's hard link or chmod:`
  console.log(['', heading, ...paths.slice(0, 10)].join('\n'))
  return true
}

/** Prints what was left out although CI runs it. Returns whether there was any. */
function reportSkips(results: readonly Result[], unmet: readonly Unmet[]): boolean {
  const missing = unmet.flatMap(({ name, obstacle }) => (obstacle === undefined ? [] : `${name}: ${obstacle}`))
  const odd = unexpected([...skipsIn(results), ...missing], readFileSync(EXPECTED_SKIPS, 'utf8'))
  if (odd.length === 0) return false
  const heading = process.env['HG_CHECK_SKIPS']
    ? `✖ Unexpected skips. Provide what they need, or add these lines to ${EXPECTED_SKIPS}:`
    : `Skipped on this machine, besides what ${EXPECTED_SKIPS} lists:`
  console.log(['', heading, ...odd].join('\n'))
  return true
}

function namesOf(commands: readonly LevelCommand[]): readonly string[] {
  return commands.map(({ name }) => name)
}

/** This machine's commands, in the order in which they run. The quick levels come first, and every shard runs them. */
function batchesOf(levels: readonly Level[]): readonly (readonly LevelCommand[])[] {
  const { quick = [], slow = [] } = Object.groupBy(commandsOf(levels), ({ level }) =>
    QUICK_LEVELS.includes(level.name) ? 'quick' : 'slow',
  )
  return [quick, inShard(slow, TIMES, parseShard(process.env['HG_TEST_SHARD']))]
}

/** What must have ended before any test starts a node. */
function preparation(levels: readonly Level[]): readonly LevelCommand[] {
  const level = levels.find(({ name }) => ['smoke', 'integration', 'lan'].includes(name))
  const title = 'test/runner/identify-compilers.ts'
  return level === undefined ? [] : commandsOf([{ ...level, commands: [{ title, argv: () => ['node', title] }] }])
}

function isolated(command: LevelCommand): LevelCommand {
  const argv = () => {
    const plain = command.argv()
    return plain && inOwnNetwork(plain)
  }
  return { ...command, argv }
}

/** Runs a command, and shows what it printed when it has ended: others print meanwhile. */
async function run({ name, title, argv, level }: LevelCommand): Promise<Result> {
  const begun = performance.now()
  const command = argv()
  const env = { ...process.env, ...VARIABLES, ...(!WHOLE_BUILDS.test(title) && CHECKED_HITS) }
  const { exitCode, cpuSeconds, said } =
    command === undefined ? SKIPPED : await withOwnCpuShare(command, (shared) => saidBy(shared, env))
  const time = { seconds: secondsSince(begun), cpuSeconds }
  console.log(`\n${headingOf(name, time)}\n${said}`)
  return { name, title, level, ok: exitCode === 0, ...time, said }
}

const SKIPPED: Ending = { exitCode: 0, cpuSeconds: 0, said: '﹣ all of it # what it needs is not there\n' }

/** The failed tests come last, where a log that was cut still has them. */
function conclude(
  levels: readonly Level[],
  results: readonly Result[],
  unmet: readonly Unmet[],
  seconds: number,
): void {
  for (const { level, ok, said } of results) {
    if (!ok) console.log(`\n=== failed in ${level.name}\n${said.match(FAILING_TESTS)?.[0] ?? said}`)
  }
  console.log('\n=== all')
  for (const level of levels) {
    const own = results.filter((result) => result.level.name === level.name)
    if (own.length === 0) continue
    const mark = own.every(({ ok }) => ok) ? '✔' : '✖'
    const spent = `${sumOf(own, 'seconds').padStart(7)} s, CPU ${sumOf(own, 'cpuSeconds').padStart(7)} s`
    console.log(`${mark} ${level.name.padEnd(12)} ${spent}  ${level.what}`)
  }
  for (const line of describeUnmet(unmet)) console.log(line)
  console.log(`${AT_ONCE} at a time, in ${seconds.toFixed(1)} s, CPU ${sumOf(results, 'cpuSeconds')} s`)
  for (const count of COUNTS) console.log(`ℹ ${count} ${counted(results, count)}`)
}

function sumOf(results: readonly Result[], time: 'seconds' | 'cpuSeconds'): string {
  return results.reduce((sum, result) => sum + result[time], 0).toFixed(1)
}

interface Ending {
  readonly exitCode: number
  readonly cpuSeconds: number
  readonly said: string
}

/** Runs a command to its end, with all that it prints. */
function saidBy(command: readonly string[], env: NodeJS.ProcessEnv): Promise<Ending> {
  // Windows has no `sh`, so CPU time is not measured there.
  const [program = '', ...args] = process.platform === 'win32' ? command : ['sh', '-c', TIMED, 'sh', ...command]
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe', 'pipe'], env })
  const [said, times]: readonly [Buffer[], Buffer[]] = [[], []]
  for (const [at, chunks] of [undefined, said, said, times].entries()) {
    const stream = child.stdio[at]
    stream?.on('data', (bytes: Buffer) => chunks?.push(bytes))
    // What a test forgot to end may hold it open for long.
    child.once('exit', () => setTimeout(() => stream?.destroy(), 5_000).unref())
  }
  return new Promise((resolve, reject) => {
    child.once('error', reject)
    child.once('close', (code) =>
      resolve({
        exitCode: code ?? 1,
        cpuSeconds: secondsTold(`${Buffer.concat(times)}`),
        said: `${Buffer.concat(said)}`,
      }),
    )
  })
}

/** The sum of what a shell's `times` tells: `1m2.34s`, for itself and its children. */
function secondsTold(times: string): number {
  return [...times.matchAll(/(\d+)m([\d.]+)s/g)].reduce((sum, [, minutes, seconds]) => {
    return sum + 60 * Number(minutes) + Number(seconds)
  }, 0)
}

function counted(results: readonly Result[], count: string): number {
  const told = new RegExp(`^ℹ ${count} (\\d+)$`, 'gm')
  const numbers = results.flatMap(({ said }) => [...said.matchAll(told)].map(([, number]) => Number(number)))
  return numbers.reduce((sum, number) => sum + number, 0)
}

function secondsSince(begun: number): number {
  return (performance.now() - begun) / 1000
}

process.exitCode = await main()
