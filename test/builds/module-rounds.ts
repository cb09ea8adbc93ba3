import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { isJobList, JOBS_LISTED_MAX, type JobStatus } from '../../src/status/job-listing.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../integration/oracle/oracle-mesh.ts'
import { describeResult, runCommand } from '../lab/command.ts'
import { compareFiles } from './compare-files.ts'
import { MODULE_PROJECT } from './module-project.ts'
import { OF_THE_RUN } from './verdict.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const SOURCES = Object.keys(MODULE_PROJECT).filter((name) => /\.cppm?$/.test(name))
/** Without it, gcc writes the time into compiled interfaces. */
const SAME_EACH_TIME = { SOURCE_DATE_EPOCH: '1700000000' }

/** Builds the project with modules plainly, on a worker, and from the cache. Returns what was wrong. */
async function main(compiler: string, folder: string, mesh: OracleMesh): Promise<readonly string[]> {
  const env = { ...machineEnvironment(), ...SAME_EACH_TIME, ...mesh.env }
  const run = async (...argv: readonly string[]) => {
    const result = await runCommand(argv, { cwd: folder, env })
    if (result.exitCode !== 0) throw new Error(describeResult(result))
  }
  const build = async (...prefix: readonly string[]) => {
    await run(...prefix, 'cmake', '-B', 'build', '-G', 'Ninja', `-DCMAKE_CXX_COMPILER=${compiler}`)
    await run(...prefix, 'ninja', '-C', 'build')
    await run('build/shapes')
  }
  const ask = agentOf(mesh.env['HG_HOME'] ?? '', systemClock)
  const [plain, tree] = [join(folder, 'plain'), join(folder, 'build')]
  for (const [name, text] of Object.entries(MODULE_PROJECT)) writeFileSync(join(folder, name), text)
  await build()
  renameSync(tree, plain)

  const faults: string[] = []
  let known = 0
  for (const from of ['peer', 'cache'] as const) {
    await build(HGBUILD)
    const jobs = (await ask('jobs', isJobList, { last: JOBS_LISTED_MAX })) ?? []
    const spared = jobs.slice(known).filter((job) => job[from] !== null)
    known = jobs.length
    const isSpared = (name: string) => spared.some(({ subject }: JobStatus) => subject.endsWith(`/${name}`))
    const { compared, different } = await compareFiles(plain, tree)
    const strange = different.filter(({ path }) => !OF_THE_RUN.some((pattern) => pattern.test(path)))
    const scans = spared.filter(({ compile }) => !compile).length
    const counts = `${SOURCES.filter(isSpared).length} of ${SOURCES.length} compiles and ${scans} other calls`
    console.log(`modules, ${compiler}: ${counts} from the ${from}; compared ${JSON.stringify(compared)}`)
    faults.push(
      ...strange.map(({ path, how }) => `differs: ${path} (${how})`),
      ...SOURCES.filter((name) => !isSpared(name)).map((name) => `not from the ${from}: ${name}`),
    )
    const hasScans = from === 'cache' || !compiler.includes('clang') // clang-scan-deps always runs locally.
    if (hasScans && scans < SOURCES.length) faults.push(`not all scans came from the ${from}`)
    rmSync(tree, { recursive: true })
  }
  return faults
}

const folder = mkdtempSync(join(tmpdir(), 'hg-modules-'))
const mesh = await startOracleMesh('trees')
try {
  const faults = await main(process.argv[2] ?? 'c++', folder, mesh)
  for (const fault of faults) console.log(`  ${fault}`)
  process.exitCode = faults.length > 0 ? 1 : 0
} finally {
  await mesh.stop()
  rmSync(folder, { recursive: true, force: true })
}
