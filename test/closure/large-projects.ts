import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { configuredProject, type LargeProjectName } from '../../bench/workloads/large-projects.ts'
import { isOfMachine } from '../../src/action/shown-paths.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { whyNotLookedUp } from '../../src/cache/cacheable.ts'
import { clockUse } from '../../src/tools/cc/calls/time-macros.ts'
import { splitCommand } from '../../src/tools/clang-tidy/compilation-database.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../integration/oracle/oracle-mesh.ts'
import { describeResult, mustRun, runCommand } from '../lab/command.ts'
import { ClosureCheck } from './check-closure.ts'
import type { RecordedCall } from './record-compiles.ts'

export const LARGE_PROJECTS: readonly LargeProjectName[] = ['llvm', 'quantlib', 'qt']

export interface LargeProjectCheck {
  /** How many sources are examined, and how many of those are really compiled. */
  readonly sources: number
  readonly sample: number
  readonly seed: string
  /** Whether the sample is the sources with the smallest input trees instead of a random one. */
  readonly cheapest: boolean
}

interface Source extends RecordedCall {
  readonly file: string
}

const SHARE_MIN = 0.99
const COMPILE_MAX_MS = 900_000
const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

/** Prints the share of a project's own compiles that are cacheable and distributable. Returns whether all is well. */
export async function checkLargeProject(name: LargeProjectName, init: LargeProjectCheck): Promise<boolean> {
  const all = (await configuredProject(name)).commands.map(({ command, directory, file }) => {
    const [tool = '', ...args] = splitCommand(command)
    return { tool: basename(tool), args, cwd: directory, file, draw: sha256(`${init.seed} ${basename(file)}`) }
  })
  const drawn = all.toSorted((a, b) => a.draw.localeCompare(b.draw)).slice(0, init.sources)
  const check = new ClosureCheck()
  const treeBytes = new Map<Source, number>()
  // In the build's order, neighbours share their search path.
  for (const source of all.filter((each) => drawn.includes(each))) {
    const found = await treeBytesOf(check, source)
    if (typeof found === 'number') treeBytes.set(source, found)
    else console.log(`${source.file}: ${found}`)
  }
  const share = treeBytes.size / drawn.length
  console.log(
    `${name}: ${treeBytes.size} of ${drawn.length} are cacheable and distributable (${(100 * share).toFixed(1)} %)`,
  )
  const fit = drawn.filter((source) => treeBytes.has(source))
  if (init.cheapest) fit.sort((a, b) => (treeBytes.get(a) ?? 0) - (treeBytes.get(b) ?? 0))
  return (init.sample === 0 || (await compileSample(name, fit.slice(0, init.sample)))) && share >= SHARE_MIN
}

/** The size of a source's input tree, or why it is not both cacheable and distributable. */
async function treeBytesOf(check: ClosureCheck, source: Source): Promise<number | string> {
  const { built, why = '' } = await check.build(source)
  if (built?.kind !== 'tree') return built?.why ?? why
  const { files } = built.tree
  if (files.some(({ path }) => isOfMachine(path))) return 'reads a file of this machine'
  return whyNotLookedUp(clockUse(built, source.args)) ?? files.reduce((sum, { bytes }) => sum + bytes, 0)
}

async function compileSample(name: string, sample: readonly Source[]): Promise<boolean> {
  const mesh = await startOracleMesh('trees', '--overdue-margin-ms', '60000')
  const scratch = await mkdtemp(join(tmpdir(), 'hg-closures-'))
  try {
    let equal = 0
    for (const [index, source] of sample.entries()) {
      const fault = await faultOf(mesh, source, join(scratch, `${index}.o`))
      if (fault === undefined) equal += 1
      else console.log(`${source.file}: ${fault}`)
    }
    console.log(`${name}: ${equal} of ${sample.length} give the plain object on a worker, and then from the cache`)
    return equal === sample.length
  } finally {
    await mesh.stop()
    await rm(scratch, { recursive: true, force: true })
  }
}

async function faultOf(mesh: OracleMesh, { tool, args, cwd }: Source, object: string): Promise<string | undefined> {
  const command = [tool, ...args.with(args.indexOf('-o') + 1, object)]
  const options = { cwd, env: { ...machineEnvironment(), ...mesh.env }, timeoutMs: COMPILE_MAX_MS }
  await mustRun(command, options)
  const plain = await readFile(object)
  for (const place of ['remote', 'cache']) {
    await rm(object)
    const result = await runCommand([HGBUILD, '-v', ...command], options)
    if (result.exitCode !== 0 || !result.stderr.includes(`[${place} `)) return `not ${place}: ${describeResult(result)}`
    if (!plain.equals(await readFile(object))) return `the ${place} object differs`
  }
  return undefined
}
