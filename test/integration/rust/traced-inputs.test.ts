import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { silentLog } from '../../../src/base/log.ts'
import type { Call } from '../../../src/execution/calls/call.ts'
import { fileAccess } from '../../../src/node/node-basics.ts'
import { parseLog } from '../../../src/observer/observer-log.ts'
import { findInPath } from '../../../src/toolchain/toolchain-driver.ts'
import { ToolchainRegistry } from '../../../src/toolchain/toolchain-registry.ts'
import { kindOf } from '../../../src/tools/registry.ts'
import { judgeLog } from '../../../src/tools/rustc/access-rules.ts'
import { type RustcClientComponents, rustcComponents } from '../../../src/tools/rustc/components.ts'
import { findCrate, outputPaths } from '../../../src/tools/rustc/crate.ts'
import { parseDepInfo } from '../../../src/tools/rustc/crate-files.ts'
import { listedInputs } from '../../../src/tools/rustc/crate-result.ts'
import { observedCrate } from '../../../src/tools/rustc/observed-crate.ts'
import { parseRustcCommand } from '../../../src/tools/rustc/rustc-command.ts'
import { behindRustup } from '../../../src/tools/rustc/rustc-identity.ts'
import { kindAndName } from '../../../src/tools/shared/input-lists.ts'
import { listedPaths } from '../../../src/tools/shared/observed/observed-paths.ts'
import { eventually } from '../../lab/eventually.ts'
import { isHarmless } from '../oracle/harmless-files.ts'
import { NO_STRACE, type TracedFile, tracedFiles, withoutLinks } from '../oracle/traced-files.ts'
import { skip, Workspace } from './workspace.ts'

const DIST = join(import.meta.dirname, '../../../dist')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-traced-')))
const toolchains = new ToolchainRegistry(
  { kindOf, clock: systemClock, log: silentLog },
  { cacheFile: join(root, 'toolchains.json') },
)
const node = { clock: systemClock, ...fileAccess(systemClock), toolchains, launcherPath: join(DIST, 'launcher') }
const components = rustcComponents(node as unknown as RustcClientComponents)
after(async () => {
  await toolchains.stop()
  rmSync(root, { recursive: true, force: true })
})

/** Saves the arguments and the environment of each compile. */
const RECORDER = `#!/bin/sh
[ "$CARGO_CRATE_NAME" ] && printf '%s\\0' "$@" >$CARGO_CRATE_NAME.args && env -0 >$CARGO_CRATE_NAME.env
exec "$@"
`
const MACRO = `use proc_macro::TokenStream as T;
#[proc_macro] pub fn number(_: T) -> T { let _ = std::fs::read("absent"); std::fs::read_to_string("number").unwrap().parse().unwrap() }`

test('rustc, its macros and the linker open no file that the key leaves out', { skip: skip || NO_STRACE }, async () => {
  const project = new Workspace(root, { env: {}, jobsOf: async () => [] })
    .crate('deep', 'pub mod a;')
    .write('deep/src/a/mod.rs', '#[inline] pub fn first(all: &[u8]) -> u8 { all[0] }')
    .crate('middle', 'pub use deep::a;', 'deep')
    .crate('lib', 'pub fn value() -> u8 { middle::a::first(include_bytes!("../../number")) }', 'middle')
    .crate('native', '#[link(name = "n", kind = "static")] extern "C" { pub fn n() -> u8; }')
    .crate('mac', MACRO)
    .crate('top', 'fn main() { dbg!(lib::value() + mac::number!() + unsafe { native::n() }); }', 'lib', 'mac', 'native')
    .write('number', '1')
    .write('n.c', 'char n(void) { return 1; }')
    .write('record', RECORDER)
  const built = await project.run('chmod +x record && cc -c n.c && ar rc libn.a n.o && cargo build -q', {
    RUSTC_WRAPPER: join(project.cwd, 'record'),
    RUSTFLAGS: '-L native=.',
  })
  assert.equal(built.exitCode, 0, built.stderr)
  const unaccounted: Record<string, readonly string[]> = {}
  for (const file of globSync('*.args', { cwd: project.cwd })) {
    const name = file.replace('.args', '')
    unaccounted[name] = await unaccountedFiles(project.cwd, name)
  }
  assert.deepEqual(unaccounted, { deep: [], middle: [], lib: [], native: [], mac: [], top: [] })
})

/** Repeats a recorded compile under our observer and under strace, and compares the two. */
async function unaccountedFiles(cwd: string, name: string): Promise<readonly string[]> {
  const recorded = (suffix: string) => readFileSync(`${cwd}/${name}.${suffix}`, 'utf8').split('\0').slice(0, -1)
  const [program = '', ...args] = recorded('args')
  const { CARGO_MAKEFLAGS: _, ...env } = Object.fromEntries(recorded('env').map((each) => each.split(/=(.*)/s)))
  const compiler = program.includes('/') ? program : (findInPath(program, env.PATH.split(':')) ?? '')
  const command = parseRustcCommand(args)
  assert.ok(!('reason' in command))
  const call = { hello: { compiler, args, cwd }, env: new Map(Object.entries(env)) } as unknown as Call
  const crate = await eventually('rustc is identified', 60_000, async () => {
    const toolchain = await toolchains.ofProgram(behindRustup(compiler, call.env) ?? '')
    const found = toolchain && (await findCrate(components, call, command, toolchain))
    return found !== undefined && !('reason' in found) && found
  })
  const argv = [crate.toolchain.driver, ...args]
  const log = join(root, `${name}.log`)
  execFileSync(`${DIST}/observe`, [log, `${DIST}/observe.so`, ...argv], { cwd, env, stdio: 'pipe' })
  const described = observedCrate(components, crate)
  const observed = judgeLog(components, crate, described, parseLog(readFileSync(log), cwd))
  assert.ok(!('reason' in observed), JSON.stringify(observed))
  const listed = listedInputs(crate, parseDepInfo(readFileSync(outputPaths(command)[0] ?? '')))
  const paths = listedPaths(node.table, described, observed.accesses, node.table.passes.begin())
  const keyed = [...listed, ...paths].flatMap((input) => {
    const [kind, name] = kindAndName(input)
    if (kind === 'program') return env.PATH.split(':').map((folder: string) => join(folder, name))
    return kind === 'file' || kind === 'place' ? name : []
  })
  const known = [...keyed, ...crate.files.map(({ path }) => path), ...toolchains.partsOf(crate.toolchain)]
  // Unless it links, rustc takes only the metadata from a library, which is the same as in the `.rmeta` file.
  const libraries = command.links ? [] : known.map((path) => path.replace(/\.rmeta$/, '.rlib'))
  const accounted = new Set([...known, ...libraries, ...outputPaths(command)].map(withoutLinks))

  const touched = (await tracedFiles(argv, { cwd, env, log })) ?? []
  const opened = touched.filter(({ use }) => use === 'read' || use === 'missed')
  assert.ok(opened.some(({ path }) => path === join(cwd, command.source)))
  const isSystem = (file: TracedFile) => isHarmless(file) && !(file.use === 'read' && file.path.startsWith(cwd))
  const others = opened.filter((file) => !accounted.has(file.path) && !isSystem(file))
  return [...new Set(others.map(({ use, path }) => `${use} ${path}`))]
}
