import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { writeFile } from '../integration/clang-tidy/project.ts'
import { machineEnvironment } from '../integration/oracle/oracle-mesh.ts'
import { ccacheAsCc, homebrewRustup, nixWrapper, toolchainCopy } from '../integration/rust/installations.ts'
import { outputsIn } from '../integration/rust/workspace.ts'
import { describeResult, runCommand } from '../lab/command.ts'
import { macCodePath } from '../lab/simulated-mac.ts'
import { installRust, NEWEST_RUST_BIN, NEXT_CARGO, RUST_SOURCE } from '../setup/rust-toolchain.ts'
import { installStorageTools, SCCACHE_WITH_S3 } from '../setup/storage-tools.ts'
import { debianRegistry, registryConfig } from './debian-crates.ts'

// Builds one project in the ways that people install and configure Rust: plainly, with sccache and under hgbuild.
// node test/debian/rust-variations.ts [--work DIR] [--only plain,sccache] [ROW...]
// The caches, and the results of plain cargo and sccache, stay in the work directory for the next run.

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { work: { type: 'string', default: join(tmpdir(), 'hg-rust-variations') }, only: { type: 'string' } },
})
mkdirSync(values.work, { recursive: true })
const work = realpathSync(values.work)
if (!installRust() || !installStorageTools()) throw new Error('Rust or sccache cannot be installed')

const manifest = (name: string, rest: string) =>
  `[package]\nname = "${name}"\nversion = "0.1.0"\nedition = "2021"\n${rest}\n`
const PROJECT = {
  '.cargo/config.toml': registryConfig(debianRegistry(['serde', 'tokio', 'clap', 'tracing'])),
  'Cargo.toml': manifest(
    'app',
    `[dependencies]
    serde = { version = "1", features = ["derive"] }
    tokio = { version = "1", features = ["rt"] }
    clap = { version = "4", default-features = false, features = ["std"] }
    tracing = { version = "0.1", default-features = false, features = ["std"] }
    page = { path = "page" }
    [[test]]
    name = "bare"
    harness = false`,
  ),
  'src/lib.rs': `#[derive(serde::Serialize)] pub struct Page(&'static str);
    pub fn run() {
      clap::Command::new("app").get_matches();
      tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(async { tracing::info!("{}", page::text!()) })
    }`,
  'src/main.rs': 'fn main() { app::run() }',
  'tests/bare.rs': 'fn main() { app::run() }',
  'page.txt': 'hello',
  'page/Cargo.toml': manifest('page', '[lib]\nproc-macro = true'),
  'page/src/lib.rs': `use proc_macro::TokenStream as T;
    #[proc_macro] pub fn text(_: T) -> T { format!("{:?}", std::fs::read_to_string("page.txt").unwrap()).parse().unwrap() }`,
}

/** Every build begins in a fresh checkout. */
interface Variation {
  readonly command?: string
  /** The command that fills the cache, if that is another one. */
  readonly first?: string
  readonly env?: Readonly<Record<string, string>>
  readonly bin?: () => string
  /** The row with the same plain outputs. */
  readonly like?: string
}

const BUILD = 'cargo build'
const inTerminal = (columns: number) => `script -qec 'stty cols ${columns} rows 30; ${BUILD}' /dev/null`
const VARIATIONS: Readonly<Record<string, Variation>> = {
  default: {},
  'new-layout-and-lints': { env: NEXT_CARGO },
  'other-terminal': { env: NEXT_CARGO, first: BUILD, command: inTerminal(120), like: 'new-layout-and-lints' },
  homebrew: { bin: () => homebrewRustup(join(work, 'keg'), NEWEST_RUST_BIN), like: 'default' },
  nix: { bin: () => nixWrapper(join(work, 'nix'), NEWEST_RUST_BIN), like: 'default' },
  ccache: { bin: () => ccacheAsCc(join(work, 'ccache')), like: 'default' },
  'rust-src': { bin: () => toolchainCopy(join(work, 'with-source'), NEWEST_RUST_BIN, RUST_SOURCE) },
  'updated-macro': { command: `sh -c '${BUILD} -p page && sed -i s/0.1.0/0.1.1/ page/Cargo.toml && ${BUILD}'` },
  clippy: { command: 'cargo clippy' },
  // Like just and cargo-make, it is a native program that hybridgrid does not know.
  'task-runner': { command: `prlimit ${BUILD}`, like: 'default' },
  'split-debuginfo': { env: { CARGO_PROFILE_DEV_SPLIT_DEBUGINFO: 'unpacked' } },
  coverage: { env: { RUSTFLAGS: '-Cinstrument-coverage', LLVM_PROFILE_FILE: join(work, 'profiles/%p-%m.profraw') } },
  'native-cpu': { env: { RUSTFLAGS: '-Ctarget-cpu=native' } },
  mold: { command: `mold -run ${BUILD}` },
  'source-date': { first: BUILD, command: `env SOURCE_DATE_EPOCH=$(date +%s) ${BUILD}`, like: 'default' },
  wasm: { command: `${BUILD} --target wasm32-unknown-unknown` },
  'no-harness': { command: 'cargo test --no-run --test bare' },
  'simulated-mac': {
    bin: () => join(macCodePath(emptied('mac'), []).program, 'bin'),
    command: `${BUILD} --lib --target aarch64-apple-darwin`,
    env: { HG_HOME: join(work, 'mac-state') },
  },
}

interface Built {
  readonly outputs: Readonly<Record<string, string>>
  readonly hits?: number
  /** Whether another build could have more hits. */
  readonly hasMissed?: boolean
  readonly summary?: string
}

const TOOLS = {
  plain: (command: string, env: Environment) => build(command, env),
  async sccache(command: string, env: Environment): Promise<Built> {
    await run(`${SCCACHE_WITH_S3} --start-server`, env)
    const { outputs } = await build(command, { ...env, RUSTC_WRAPPER: SCCACHE_WITH_S3 })
    const { stdout } = await run(`${SCCACHE_WITH_S3} --stop-server`, env)
    return {
      outputs,
      hits: Number(/^Cache hits +(\d+)/m.exec(stdout)?.[1]),
      hasMissed: !/^Cache misses +0/m.test(stdout),
    }
  },
  async hgbuild(command: string, env: Environment): Promise<Built> {
    const { outputs, stderr } = await build(`hgbuild ${command}`, env)
    const [, summary = ''] = /^hybridgrid: (\d+ compiles.*?) ·/m.exec(stderr) ?? []
    return { outputs, summary, hits: Number(/(\d+) cached/.exec(summary)?.[1] ?? 0), hasMissed: / here/.test(summary) }
  },
}

type Environment = Readonly<Record<string, string>>
const ENV: Environment = {
  ...machineEnvironment(),
  PATH: `${join(import.meta.dirname, '../../bin')}:${NEWEST_RUST_BIN}:/usr/bin:/bin`,
  CARGO_HOME: join(work, 'cargo'),
  CARGO_INCREMENTAL: '0',
  CCACHE_DIR: join(work, 'ccache-store'),
  SCCACHE_DIR: join(work, 'sccache-store'),
  SCCACHE_SERVER_UDS: join(work, 'sccache.socket'),
  HG_HOME: join(work, 'state'),
  HG_PORT: '0',
  HG_HTTP_PORT: '0',
}

try {
  console.log('|Variation|sccache|hybridgrid|Outputs|\n|---|--:|---|---|')
  for (const name of positionals.length > 0 ? positionals : Object.keys(VARIATIONS)) console.log(await row(name))
} finally {
  await run(`${SCCACHE_WITH_S3} --stop-server; hg node stop; HG_HOME=$PWD/mac-state hg node stop; true`, ENV)
}

async function row(name: string): Promise<string> {
  const plain = await measure('plain', VARIATIONS[name]?.like ?? name)
  const theirs = name === 'simulated-mac' ? undefined : await measure('sccache', name)
  const ours = await measure('hgbuild', name)
  if (!plain || !ours) return `|${name}|${theirs?.hits ?? ''}|||`
  const files = Object.keys({ ...plain.outputs, ...ours.outputs })
  const differing = files.filter((file) => plain.outputs[file] !== ours.outputs[file])
  if (differing.length > 0 || (ours.hits ?? 0) < (theirs?.hits ?? 1)) process.exitCode = 1
  const outputs = differing.length > 0 ? `DIFFERENT: ${differing.join(', ')}` : `${files.length} equal`
  return `|${name}|${theirs?.hits ?? ''}|${ours.summary}|${outputs}|`
}

/** All rows share one cache, so a build without a miss need not be repeated. */
async function measure(tool: keyof typeof TOOLS, name: string): Promise<Built | undefined> {
  const variation = VARIATIONS[name]
  if (variation === undefined) throw new Error(`there is no row ${name}`)
  const file = join(work, `${name}.${tool}.json`)
  if (tool !== 'hgbuild' && existsSync(file)) return JSON.parse(readFileSync(file, 'utf8'))
  if (values.only?.includes(tool) === false) return undefined
  const { command = BUILD, first, bin } = variation
  const env = { ...ENV, ...variation.env, ...(bin && { PATH: `${bin()}:${ENV['PATH']}` }) }
  let built: Built = await TOOLS[tool](first ?? command, env)
  if (first !== undefined || built.hasMissed) built = await TOOLS[tool](command, env)
  writeFileSync(file, JSON.stringify(built))
  return built
}

async function build(command: string, env: Environment) {
  const checkout = emptied('checkout')
  for (const [name, text] of Object.entries(PROJECT)) writeFile(checkout, name, text)
  const { stderr } = await run(`cd checkout && ${command}`, env)
  return { stderr, outputs: outputsIn(join(checkout, 'target')) }
}

async function run(command: string, env: Environment) {
  const result = await runCommand(['sh', '-c', command], { cwd: work, env, timeoutMs: 900_000 })
  if (result.exitCode !== 0) throw new Error(describeResult(result))
  return result
}

function emptied(name: string): string {
  const folder = join(work, name)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  return folder
}
