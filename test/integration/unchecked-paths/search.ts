// The part of the test that runs in the overlay. It exits with 1 if a call under hgbuild has differed from the plain one,
// or has not become a hit again.
import assert from 'node:assert/strict'
import { existsSync, globSync, readdirSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseCompilerName } from '../../../src/base/programs/compiler-name.ts'
import { isOtherTool } from '../../../src/base/programs/tool-names.ts'
import { sample } from '../../../src/base/random.ts'
import { withAncestors } from '../../../src/execution/privacy/marker.ts'
import { filesSettle } from '../../lab/file-time.ts'
import { SIXTEEN_CORES } from '../../lab/large-machine.ts'
import { SimRandom } from '../../sim/random.ts'
import { tracedFiles, withoutLinks } from '../oracle/traced-files.ts'
import { type Change, describeChange, isDirectory, withChange } from './change.ts'
import { Comparison } from './comparison.ts'
import { isExempt, isExemptFor } from './exempt-paths.ts'
import { type Baseline, findChange, hasEffect } from './find-change.ts'
import { renewChangeTimes } from './overlay.ts'
import { ENVIRONMENT, Project } from './project.ts'
import { CHECKS, CHECKS_OF_KEY, type Check, recordedChecks } from './recorded-checks.ts'
import { hasCallRecord, SUBJECTS } from './subjects.ts'
import { TestedNode } from './tested-node.ts'

export interface SearchInit {
  /** Has the projects. */
  readonly root: string
  readonly seed: number
  readonly subjects: readonly string[]
  readonly isLargeMachine: boolean
  /** A sample ends after this many paths, or this many changes with an effect. */
  readonly limits: { readonly paths: number; readonly changes: number } | undefined
}

interface Call extends Baseline {
  readonly checkOf: (path: string) => Check | undefined
}

assert(process.env['HG_IN_OVERLAY'], 'this program changes system files, so only its test may start it')
const { root, seed, subjects, isLargeMachine, limits }: SearchInit = JSON.parse(process.argv[2] ?? '')
/** A pattern for the paths to change, whether or not they are covered. */
const SELECTED = process.env['HG_PATHS']
const random = new SimRandom(seed)
const shuffled = <T>(values: readonly T[]) => sample(random, values, values.length)

const nodeEnv = isLargeMachine ? SIXTEEN_CORES : {}
const nodes = {
  running: new TestedNode(join(root, 'nodes/running'), nodeEnv),
  restarted: new TestedNode(join(root, 'nodes/restarted'), nodeEnv),
}
const comparison = new Comparison(nodes)
try {
  const calls = await firstCalls()
  if (SELECTED === undefined) await changeCoveredPaths(calls)
  await changeOtherPaths(calls)
} finally {
  for (const node of Object.values(nodes)) await node.stop()
}
process.exitCode = comparison.failures.length > 0 ? 1 : 0

async function firstCalls(): Promise<readonly Call[]> {
  const baselines: Baseline[] = []
  for (const subject of SUBJECTS.filter(({ name }) => subjects.includes(name))) {
    const project = new Project(root, subject)
    if (isLargeMachine) assert(statSync(join(project.cwd, 'a.c')).ino > 2 ** 53, 'inode numbers are large')
    const [outcome, trace] = [await project.run(), await project.trace()]
    assert(outcome.exitCode === 0 && trace.size > 0, `${subject.name} fails: ${outcome.stderr}`)
    baselines.push({ project, outcome, trace })
  }
  const touched = baselines.flatMap(({ trace }) => [...trace.keys()]).filter((path) => !isExempt(path))
  // A node reads more than the call: the headers of disabled branches, and what a verbose driver looks for.
  const verbose = await tracedFiles(['clang-19', '-v'], { cwd: root, env: ENVIRONMENT, log: join(root, 'trace') })
  const directories = new Set([
    ...withAncestors([...touched, ...(verbose ?? []).map(({ path }) => path).filter((path) => !isExempt(path))]),
    ...globSync('/usr/include/{c++,*-linux-gnu,linux,asm-generic}/**/'),
  ])
  for (const directory of directories) if (isDirectory(directory)) renewChangeTimes(directory)
  removeOtherCompilers(touched)
  await filesSettle()
  await nodes.running.start()
  await nodes.running.flush()
  nodes.restarted.copyKnownCompilers(nodes.running)
  await nodes.restarted.start()
  await comparison.untilHits(baselines)
  return baselines.map((baseline) => {
    const { subject, cwd } = baseline.project
    return {
      ...baseline,
      checkOf: hasCallRecord(subject) ? recordedChecks(nodes.restarted.home, cwd) : () => undefined,
    }
  })
}

/** A node would spend seconds on identifying them. */
function removeOtherCompilers(touched: readonly string[]): void {
  const compilers = readdirSync('/usr/bin').filter((name) => parseCompilerName(name) || isOtherTool(name))
  const others = compilers.map((name) => join('/usr/bin', name)).filter((path) => !touched.includes(withoutLinks(path)))
  for (const path of others) rmSync(path)
}

/** Subtracting a path is sound only if launchers do check it, so each kind of check is tried once. */
async function changeCoveredPaths(calls: readonly Call[]): Promise<void> {
  const tried: Check[] = []
  for (const check of CHECKS) {
    for (const [path, callers] of candidates(calls, (each) => each === check)) {
      if ((await tryPath(path, callers.slice(0, 1), check)) === 0) continue
      tried.push(check)
      break
    }
  }
  if (!calls.some(({ project }) => hasCallRecord(project.subject))) return
  assert(tried.includes('contents') && tried.some((check) => check.startsWith('absent')), `only ${tried} were tried`)
}

async function changeOtherPaths(calls: readonly Call[]): Promise<void> {
  const all = candidates(calls, (check) => !CHECKS_OF_KEY.includes(check))
  const parents = new Set<string>()
  let [paths, changes] = [0, 0]
  for (const [path, callers] of all) {
    if (limits && (paths >= limits.paths || changes >= limits.changes)) break
    // clang lists dozens of missing siblings, one for each name of its target. After the first, one caller will do.
    const isOneOfMany = !existsSync(path) && callers.every(({ trace }) => trace.get(path) === 'listed')
    const isRepetition = isOneOfMany && parents.has(dirname(path))
    if (isOneOfMany) parents.add(dirname(path))
    if (isRepetition && limits) continue
    changes += await tryPath(path, isRepetition ? callers.slice(0, 1) : callers, `${paths + 1}/${all.length}`)
    paths += 1
  }
  console.log(`tried ${paths} of ${all.length} unchecked paths; ${changes} changes had an effect`)
  assert(paths > 0, 'a path was tried')
}

/** The paths whose check is wanted, each with the calls that touch it. */
function candidates(
  calls: readonly Call[],
  isWanted: (check: Check | undefined) => boolean,
): readonly (readonly [string, readonly Call[]])[] {
  const isCandidate = ({ project, trace, checkOf }: Call, path: string) =>
    trace.has(path) &&
    !isExemptFor(project.subject, path) &&
    (SELECTED === undefined ? isWanted(checkOf(path)) : new RegExp(SELECTED).test(path)) &&
    (trace.get(path) === 'listed' || !isDirectory(path))
  const paths = [...new Set(calls.flatMap(({ trace }) => [...trace.keys()]))].sort()
  return shuffled(paths.filter((path) => !isExempt(path)))
    .map((path) => [path, shuffled(calls.filter((call) => isCandidate(call, path)))] as const)
    .filter(([, callers]) => callers.length > 0)
}

/** Resolves to the number of changes that had an effect. Calls share a change, and so a restart, where they can. */
async function tryPath(path: string, callers: readonly Call[], label: string): Promise<number> {
  const affected = new Map<Change, Call[]>()
  let last: Change | undefined
  for (const call of callers) {
    const change = last && (await withChange(last, () => hasEffect(call))) ? last : await findChange(call, path)
    if (change !== undefined) affected.set(change, [...(affected.get(change) ?? []), call])
    last = change ?? last
  }
  if (affected.size === 0) console.log(`${label}: no effect: ${path}`)
  for (const [change, calls] of affected) {
    console.log(`${label}: ${describeChange(change)}: ${calls.map(({ project }) => project.subject.name).join(' ')}`)
    await comparison.across(change, calls)
  }
  return affected.size
}
