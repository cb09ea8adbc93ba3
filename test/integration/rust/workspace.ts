import assert from 'node:assert/strict'
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { sha256 } from '../../../src/base/data/digest.ts'
import { parseSubject } from '../../../src/base/programs/tool-names.ts'
import { runCommand } from '../../lab/command.ts'
import { toolchainsFetched } from '../../lab/nodes.ts'
import { NEWEST_RUST_BIN, NEXT_CARGO, RUST_BIN } from '../../setup/rust-toolchain.ts'
import { writeFile } from '../clang-tidy/project.ts'
import { machineEnvironment, type OracleMesh } from '../oracle/oracle-mesh.ts'

const BIN = join(import.meta.dirname, '../../../bin')
/** `next` is the newest with the switches that its successors turn on, and `installed` the one in PATH. */
const CARGO_BINS = { oldest: [RUST_BIN], newest: [NEWEST_RUST_BIN], next: [NEWEST_RUST_BIN], installed: [] }
type Cargo = keyof typeof CARGO_BINS
const CHOSEN = process.env['HG_CARGO'] as Cargo | undefined
const pathWith = (cargo: Cargo) => [BIN, ...CARGO_BINS[cargo], process.env['PATH']].join(':')
export const skip = ![RUST_BIN, NEWEST_RUST_BIN].every((bin) => existsSync(bin)) && 'needs Rust'
export const RUST_PATH = pathWith(CHOSEN ?? 'oldest')
/** Its metadata is quick, and its code takes the assembler seconds. */
export const SLOW = 'std::arch::global_asm!(".rept 2000", ".rept 2000", ".if 0", ".endif", ".endr", ".endr");'

let builds = 0

/** The digests and modes of all that rustc wrote into a target directory. */
export function outputsIn(target: string): Record<string, string> {
  const patterns = ['deps/*', 'build/*/build_script*', 'build/*/*/{out,deps}/*'].map((below) => `{*,*/*}/${below}`)
  const names = globSync(patterns, { cwd: target }).filter((name) => statSync(join(target, name)).isFile())
  return Object.fromEntries(
    names.map((name) => [name, `${statSync(join(target, name)).mode} ${sha256(readFileSync(join(target, name)))}`]),
  )
}

/** A cargo workspace whose crates are in directories of their names. */
export class Workspace {
  readonly cwd: string
  readonly env: Record<string, string>
  readonly #mesh: Pick<OracleMesh, 'jobsOf' | 'env'>

  constructor(root: string, mesh: Pick<OracleMesh, 'jobsOf' | 'env'>, cargo: Cargo = CHOSEN ?? 'oldest') {
    this.#mesh = mesh
    this.cwd = mkdtempSync(join(root, 'workspace-'))
    this.env = {
      ...machineEnvironment(),
      ...mesh.env,
      ...(cargo === 'next' && NEXT_CARGO),
      PATH: pathWith(cargo),
      CARGO_NET_OFFLINE: 'true',
      CARGO_INCREMENTAL: '0',
    }
    this.write('Cargo.toml', '[workspace]\nmembers = ["top"]\ndefault-members = ["top"]\nresolver = "2"\n')
  }

  firstInPath(folder: string): this {
    this.env['PATH'] = `${folder}:${this.env['PATH']}`
    return this
  }

  /** A peer identifies its toolchains only when a client has used one. */
  async untilPeerCompiles(): Promise<void> {
    const { exitCode, stderr } = await this.crate('top', '').fromScratch('hgbuild --recache cargo check -q')
    assert.equal(exitCode, 0, stderr)
    await toolchainsFetched(this)
  }

  write(name: string, text: string): this {
    writeFile(this.cwd, name, text)
    return this
  }

  crate(name: string, source: string, ...uses: readonly string[]): this {
    const dependencies = uses.map((path) => `${basename(path)} = { path = "${resolve(this.cwd, path)}" }\n`).join('')
    const kind = source.includes('#[proc_macro]') ? '[lib]\nproc-macro = true\n' : ''
    this.write(
      `${name}/Cargo.toml`,
      `[package]\nname = "${basename(name)}"\nversion = "0.1.0"\nedition = "2021"\n${kind}[dependencies]\n${dependencies}`,
    )
    return this.write(`${name}/src/${source.includes('fn main') ? 'main' : 'lib'}.rs`, source)
  }

  run(command: string, env: Record<string, string> = {}) {
    return runCommand(['sh', '-c', command], { cwd: this.cwd, env: { ...this.env, ...env }, timeoutMs: 900_000 })
  }

  /** What a command prints and writes, starting without a target directory. */
  async fromScratch(command: string, env: Record<string, string> = {}) {
    rmSync(join(this.cwd, 'target'), { recursive: true, force: true })
    const { exitCode, stdout, stderr } = await this.run(command, env)
    return { exitCode, stdout, stderr, outputs: outputsIn(join(this.cwd, 'target')) }
  }

  /** Builds from scratch under hgbuild, and checks where each crate came from. A build script is `NAME/build.rs`. */
  async expect(places: Record<string, string>, command = 'hgbuild cargo build -q') {
    builds += 1
    const build = `rust-${builds}`
    const outcome = await this.fromScratch(command, { HG_BUILD: build })
    const jobs = (await this.#mesh.jobsOf(build)).filter(({ compile }) => compile)
    const found = jobs.map(({ subject, peer, cache, reason }) => [
      /(\w+)\/src\//.exec(subject)?.[1] ?? parseSubject(subject).source,
      peer ?? (cache === null ? reason : 'cache'),
    ])
    assert.deepEqual(
      Object.fromEntries(found),
      places,
      outcome.stderr + JSON.stringify(jobs.map(({ phases: _, ...job }) => Object.values(job).filter(Boolean))),
    )
    return outcome
  }

  /** Like `expect`, once for each of `rounds`. Files, messages and exit code must be those of plain cargo. */
  async expectAlike(rounds: readonly Record<string, string>[], command = 'cargo build -q', prefix = 'hgbuild') {
    const plain = await this.fromScratch(command)
    for (const places of rounds) assert.deepEqual(await this.expect(places, `${prefix} ${command}`), plain)
    return plain
  }
}
