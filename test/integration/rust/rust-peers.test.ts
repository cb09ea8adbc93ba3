import assert from 'node:assert/strict'
import { globSync, mkdtempSync, realpathSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { isNodeStatus } from '../../../src/status/snapshot.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { filesBelow, plantedIn } from '../privacy/planted-text.ts'
import { SLOW, skip, Workspace } from './workspace.ts'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-rust-')))
let mesh: OracleMesh
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

const workspace = () => new Workspace(root, mesh)
/** An idle local core may not take the job. */
const ON_PEER = 'hgbuild --no-fallback'

suite('Rust on a worker that does not know the toolchain', { skip }, () => {
  before(async () => {
    mesh = await startOracleMesh('trees')
    await workspace().untilPeerCompiles()
  })

  test('libraries equal the local ones, with warnings and the columns of inlined panics', async () => {
    const project = workspace()
      .crate('deep', '\t\t#[inline] pub fn first<T: Copy>(all: &[T]) -> T {\t/* 宽 */ all[0] }')
      .crate(
        'lib',
        'fn unused() {} pub fn value(all: &[u8]) -> u8 { deep::first(all) + include_bytes!("../../data")[env!("CARGO_PKG_NAME").len()] }',
        'deep',
      )
      .write('data', 'some bytes')
      .crate('top', 'fn main() { lib::value(b"a"); }', 'lib')
    const rounds = [
      { deep: 'worker', lib: 'worker', top: 'links' },
      { deep: 'cache', lib: 'cache', top: 'cache' },
    ]
    assert.match((await project.expectAlike(rounds, 'cargo build -q --release', ON_PEER)).stderr, /never used/)
    await project
      .write('data', 'other bytes')
      .expectAlike([{ deep: 'cache', lib: 'worker', top: 'links' }], 'cargo build -q --release', ON_PEER)
  })

  test('the local rustc reports errors, also those after the metadata', async () => {
    const check = async (source: string, lib: string) => {
      const project = workspace().crate('lib', source).crate('top', '', 'lib')
      assert.equal((await project.expectAlike([{ lib }], 'cargo build -q -j1', ON_PEER)).exitCode, 101)
    }
    await check('mod absent;', 'preprocess-failed')
    await check('pub const N: u32 = "";', 'remote-failed')
    await check(SLOW.replace('2000', '200').replace('");', '", "nonsense");'), 'remote-failed')
  })

  test('secrets and local-only sources are not sent', async () => {
    const project = workspace().crate('top', 'pub const TEXT: &str = env!("TOKEN");')
    assert.match((await project.fromScratch(`TOKEN=secret ${ON_PEER} cargo check`)).stderr, /private-variable/)
    const marked = workspace().write('text', '').write('.git/HEAD', '')
    assert.equal((await marked.run('hg local-only on .')).exitCode, 0)
    project.crate('top', `pub const TEXT: &str = include_str!("${marked.cwd}/text");`)
    assert.match((await project.fromScratch(`${ON_PEER} cargo check`)).stderr, /\(local-only\)/)
  })

  const NAMED = 'println!("cargo:rerun-if-env-changed={}", name);'
  /** A script that reads a variable, and writes its value as the literal `text`. */
  const script = (name: string, more: string, path = 'out + "/text"') => `fn main() {
    let (name, out) = (${name}, std::env::var("OUT_DIR").unwrap());
    std::fs::write(${path}, format!("{:?}", std::env::var(&name).unwrap())).unwrap(); ${more} }`
  const GENERATED = 'pub const TEXT: &str = include!(concat!(env!("OUT_DIR"), "/text"));'
  const using = (source: string, text: string) =>
    workspace()
      .crate('lib', source)
      .write('lib/build.rs', text)
      .crate('top', 'pub static TEXT: &str = lib::TEXT;', 'lib')
  const placesOf = (lib: string, top = lib) => ({ 'lib/build.rs': 'links', lib, top })
  const BUILD = 'hgbuild cargo build -q -j2'

  test('a secret that a build script writes into a source stays, with the crates that use it', async () => {
    const TOKEN = 'SECRET_first_\n"SECRET_second_"'
    const inSources = 'pub const TEXT: &str = include!("text");'
    for (const [project, top] of [
      [using(GENERATED, script('"TO".to_owned() + "KEN"', NAMED)), 'private-variable'],
      [using(GENERATED, script('"TOKEN"', '')), 'private-variable'],
      [using(inSources, script('"TOKEN"', '', '{ drop(out); "src/text" }')), 'private-input'],
    ] as const) {
      Object.assign(project.env, { TOKEN })
      await project.expect(placesOf('private-variable', top), BUILD)
    }
    const compiledPlainly = using(GENERATED, script('"TOKEN"', NAMED))
    Object.assign(compiledPlainly.env, { TOKEN })
    await compiledPlainly.expect({ top: 'private-variable' }, `cargo build -q -p lib && ${BUILD}`)
    await flushNodes(mesh)
    assert.deepEqual(filesBelow(mesh.homes[1] ?? '').flatMap(plantedIn), [])
  })

  test('C that a build script compiles stays if it has a secret, and goes to the peer otherwise', async () => {
    const project = workspace()
      .crate('top', '#[link(name = "text", kind = "static")] extern "C" {}')
      .write(
        'top/build.rs',
        `fn main() {
          let (out, token) = (std::env::var("OUT_DIR").unwrap(), std::env::var("TOKEN").unwrap());
          std::fs::write(format!("{out}/text.h"), format!("char text[] = {token:?};")).unwrap();
          let steps = "echo '#include <text.h>' >a.c; echo 'int NAME;' >b.c; echo 'int NAME;' >c.c
            cc -I. -c a.c; cc -DNAME=$TOKEN -c b.c; cc -DNAME=OPEN_c_ -c c.c; ar crs libtext.a ?.o";
          assert!(std::process::Command::new("sh").args(["-ec", steps]).current_dir(&out).status().unwrap().success());
          println!("cargo:rustc-link-search=native={out}");
        }`,
      )
    project.env['TOKEN'] = 'SECRET_c_'
    const ofC = { 'a.c': 'private-input', 'b.c': 'private-input', 'c.c': 'worker' }
    await project.expect({ 'top/build.rs': 'links', ...ofC, top: 'private-variable' }, BUILD)
    await flushNodes(mesh)
    assert.deepEqual([...new Set(filesBelow(mesh.homes[1] ?? '').flatMap(plantedIn))], ['OPEN_c_'])
  })

  test('harmless values, compiler options and variables that are only named keep nothing back', async () => {
    for (const [name, value] of Object.entries({ MODE: 'release', PREFIX: '/usr', CFLAGS: '-O2 -fno-plt' })) {
      const project = using(GENERATED, script(`"${name}"`, `${NAMED} let _ = std::env::var("TOKEN");`))
      Object.assign(project.env, { [name]: value, TOKEN: 'SECRET_unused_' })
      await project.expect(placesOf('worker'), BUILD)
    }
  })

  test('the metadata comes first, and plain cargo has nothing to do afterwards', async () => {
    const project = workspace().crate('lib', SLOW).crate('top', 'pub use lib;', 'lib')
    await project.expect({ lib: 'worker', top: 'worker' }, `${ON_PEER} cargo build -q -j2`)
    // At the end, the dependency file is written first.
    const [metadata = 0, depFile = 0] = ['liblib-*.rmeta', 'lib-*.d'].map(
      (name) => statSync(globSync(`${project.cwd}/target/debug/*/**/${name}`)[0] ?? '').mtimeMs,
    )
    assert.ok(metadata < depFile)
    assert.doesNotMatch((await project.run('cargo build')).stderr, /Compiling/)
  })

  test('the build survives the loss of the node after cargo has heard of the metadata', async () => {
    const project = workspace().crate('lib', SLOW).crate('top', 'pub use lib;', 'lib')
    const status = await agentOf(mesh.homes[0] ?? '', systemClock)('status', isNodeStatus)
    const killer = `until find target -name 'liblib*.rmeta' 2>/dev/null | grep -q .; do sleep 0.05; done; sleep 0.1; kill -9 ${status?.pid}`
    const { exitCode, stderr, outputs } = await project.fromScratch(`(${killer}) & hgbuild cargo build -q -j1`)
    assert.equal(exitCode, 0, stderr)
    assert.deepEqual(outputs, (await project.fromScratch('cargo build -q')).outputs)
  })
})
