import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { sha256 } from '../../src/base/data/digest.ts'
import type { JobStatus } from '../../src/status/job-listing.ts'
import { startMeshWithWorkerIn, startOracleMesh } from '../integration/oracle/oracle-mesh.ts'
import { toolchainCopy } from '../integration/rust/installations.ts'
import { RUST_PATH, Workspace } from '../integration/rust/workspace.ts'
import { copyTree } from '../lan/builds/debian-source.ts'
import { installRust } from '../setup/rust-toolchain.ts'
import { debianCrate, rustPrograms } from './debian-crates.ts'

// Builds Rust programs from Debian plainly, under hgbuild, and again from the cache, and compares what rustc wrote.
// npm run test:rust -- [--sample N] [--seed S] [--small] [--release] [--worker | --colleague] [SOURCE-PACKAGE...]

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: 'string', default: '15' },
    seed: { type: 'string', default: '1' },
    release: { type: 'boolean' },
    small: { type: 'boolean' },
    colleague: { type: 'boolean' },
    worker: { type: 'boolean' },
  },
})
/** Unlike `build`, `install` needs only the crates of the features in use. */
const COMMAND = `cargo install -q --path . --root target/installed --target-dir target ${values.release ? '' : '--debug'}`
const rank = (name: string) => sha256(`${values.seed} ${name}`)
const names =
  positionals.length > 0
    ? positionals
    : rustPrograms(values.small ? 'small' : 'any').toSorted((a, b) => rank(a).localeCompare(rank(b)))

installRust()
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-rust-')))
const total = { programs: 0, ms: 0, cachedMs: 0 }
const mesh = await startMesh()
try {
  if (values.worker || values.colleague) await new Workspace(root, mesh).untilPeerCompiles()
  for (const name of names) if (total.programs < Number(values.sample)) console.log(`${name}: ${await rebuild(name)}`)
  console.log(`${total.programs} programs, ${percent(total.cachedMs / total.ms)} of the compile time cached`)
} finally {
  await mesh.stop()
  rmSync(root, { recursive: true, force: true })
}

/** Each program has its own copies of its crates, so none gets hits from an earlier one. */
function startMesh() {
  if (!values.colleague) return values.worker ? startOracleMesh('trees') : startOracleMesh('alone')
  const sysroot = execFileSync('rustc', ['--print=sysroot'], {
    env: { ...process.env, PATH: RUST_PATH },
    encoding: 'utf8',
  })
  toolchainCopy(join(root, 'colleague/.rustup/toolchains/stable'), join(sysroot.trim(), 'bin'))
  return startMeshWithWorkerIn(join(root, 'colleague'))
}

async function rebuild(name: string): Promise<string> {
  const source = debianCrate(name)
  if (!existsSync(source)) return 'left out: it is too large, or the mirror lacks it'
  const project = new Workspace(root, mesh)
  try {
    await copyTree(source, project.cwd)
    const plain = await project.fromScratch(COMMAND)
    if (plain.exitCode !== 0) return `left out: ${/^error.*/m.exec(plain.stderr)}`
    const differing = new Set<string>()
    const linesOf = (stderr: string) => stderr.split('\n').sort().join()
    const helped = async (build: string) => {
      const { exitCode, stderr, outputs } = await project.fromScratch(`hgbuild ${COMMAND}`, { HG_BUILD: build })
      if (exitCode !== 0 || linesOf(stderr) !== linesOf(plain.stderr)) differing.add(`messages: ${stderr.slice(-500)}`)
      for (const file of Object.keys({ ...outputs, ...plain.outputs }))
        if (outputs[file] !== plain.outputs[file]) differing.add(file)
      return (await mesh.jobsOf(build)).filter(({ compile }) => compile)
    }
    const [first, second] = [await helped(`${name}-1`), await helped(`${name}-2`)]
    const rebuilt = (await project.run(COMMAND.replace(' -q', ''))).stderr.match(/(?<=Compiling )\S+/g) ?? []
    if (differing.size > 0) process.exitCode = 1
    return `${differing.size > 0 ? `DIFFERENT: ${[...differing].join(', ')}` : 'equal'}; ${rebuilt.length} rebuilt by plain cargo; ${sharesOf(first, second)}`
  } finally {
    rmSync(project.cwd, { recursive: true, force: true })
  }
}

/** Each crate weighs what it took in the first build. */
function sharesOf(first: readonly JobStatus[], second: readonly JobStatus[]): string {
  const missed = second.filter(({ cache }) => cache === null)
  const msOf = (jobs: readonly JobStatus[]) =>
    jobs.reduce((sum, { phases }) => sum + (phases['localMs'] ?? phases['compileMs'] ?? 0), 0)
  const cachedMs = msOf(first.filter((job) => !missed.some(({ subject }) => subject === job.subject)))
  Object.assign(total, {
    programs: total.programs + 1,
    ms: total.ms + msOf(first),
    cachedMs: total.cachedMs + cachedMs,
  })
  const places = Map.groupBy(first, ({ peer, reason }) => peer ?? reason ?? 'cache')
  const counts = [...places].map(([place, jobs]) => `${jobs.length} ${place}`).join(', ')
  const misses = missed.map(
    ({ subject, reason, cause, miss }) => `\n  ${subject.split('registry/').at(-1)}: ${reason}, ${cause ?? miss}`,
  )
  return `${counts}; then ${percent(cachedMs / msOf(first))} cached${misses.join('')}`
}

function percent(share: number): string {
  return `${(100 * share).toFixed(1)} %`
}
