import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { NEWEST_RUST_BIN } from '../../setup/rust-toolchain.ts'
import { type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { CCACHE, ccacheAsCc, homebrewRustup, MOLD, nixWrapper, RUSTUP, toolchainCopy } from './installations.ts'
import { skip, Workspace } from './workspace.ts'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-rust-')))
let mesh: OracleMesh
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

const workspace = () => new Workspace(root, mesh, 'next')
const library = () => workspace().crate('top', 'pub fn half(n: u32) -> u32 { n / 2 }')
const program = () => workspace().crate('top', 'fn main() {}')
const thenCached = (top: string) => [{ top }, { top: 'cache' }]
const LOCAL = 'no-peers'

suite('installations and settings of Rust', { skip }, () => {
  before(async () => {
    mesh = await startOracleMesh('alone')
  })

  test('Homebrew’s rustup', { skip: !RUSTUP && 'needs rustup' }, async () => {
    await library()
      .firstInPath(homebrewRustup(join(root, 'keg'), NEWEST_RUST_BIN))
      .expectAlike(thenCached(LOCAL))
  })

  test('a wrapper script is followed, with the options that it adds', async () => {
    const project = library().firstInPath(nixWrapper(join(root, 'nix'), NEWEST_RUST_BIN))
    await project.expectAlike(thenCached(LOCAL))
    project.env['NIX_RUSTFLAGS'] = '-O'
    await project.expectAlike([{ top: LOCAL }])
    assert.equal((await project.crate('top', 'broken').expectAlike([{ top: LOCAL }])).exitCode, 101)
  })

  test('a rustc that was first seen without its standard library is identified again', async () => {
    const sysroot = join(root, 'incomplete')
    const bin = toolchainCopy(sysroot, NEWEST_RUST_BIN)
    const crates = '$(bin/rustc --print=target-libdir)'
    const faults = [
      { cause: `mv ${crates}/libstd-* .`, repair: `mv libstd-* ${crates}` },
      { cause: 'mkdir -p lib64/rustlib', repair: 'rmdir lib64/rustlib' },
    ]
    for (const { cause, repair } of faults) {
      const project = program().firstInPath(bin)
      await project.run(`cd ${sysroot} && ${cause}`)
      assert.match((await project.fromScratch('hgbuild cargo build -q')).stderr, /can't find crate for `std`/)
      await project.run(`cd ${sysroot} && ${repair}`)
      await project.expectAlike(thenCached('links'))
    }
  })

  test('a checkout is known by its real directory, whatever PWD says', async () => {
    const link = join(root, 'current')
    for (const project of [library(), library()]) {
      rmSync(link, { force: true })
      symlinkSync(project.cwd, link)
      await project.expectAlike([{ top: LOCAL }], `env PWD=${link} cargo build -q`)
      await project.expectAlike([{ top: 'cache' }], 'env PWD=/proc/self/cwd cargo build -q')
    }
  })

  test('ccache as cc', { skip: !CCACHE && 'needs ccache' }, async () => {
    const project = program().firstInPath(ccacheAsCc(join(root, 'ccache')))
    project.env['CCACHE_DIR'] = join(root, 'ccache/store')
    await project.expectAlike(thenCached('links'))
  })

  test('mold -run has results of its own, and other preloaded libraries have none', {
    skip: !MOLD && 'needs mold',
  }, async () => {
    const project = program()
    await project.expect({ top: 'links' })
    await project.expectAlike(thenCached('links'), 'mold -run cargo build -q')
    await project.expect({ top: 'environment' }, 'LD_PRELOAD=libm.so.6 hgbuild cargo check -q')
  })

  test('build scripts see the user’s PATH under clippy and task runners', async () => {
    const script = 'fn main() { std::fs::write("../path", std::env::var("PATH").unwrap()).unwrap() }'
    const project = library().write('top/build.rs', script)
    const rows = {
      'prlimit cargo check': { 'top/build.rs': 'links', top: LOCAL },
      'env prlimit cargo check': { 'top/build.rs': 'cache', top: 'cache' },
      'cargo clippy': {},
    }
    for (const [command, places] of Object.entries(rows)) {
      await project.write('path', '').expect(places, `hgbuild ${command} -q`)
      assert.equal(readFileSync(join(project.cwd, 'path'), 'utf8'), project.env['PATH'])
    }
  })

  test('the summary names a wrapper that hides the compiles, and a workspace wrapper adds no message', async () => {
    const project = library()
    await project.run(
      `echo 'int main(int n, char **v) { return execv(v[1], v + 1); }' | gcc -std=c89 -w -static -o ${root}/unseen -xc -`,
    )
    const hidden = await project.fromScratch(
      `RUSTC_WRAPPER=${root}/unseen RUSTC=${NEWEST_RUST_BIN}/rustc hgbuild cargo check`,
    )
    assert.match(hidden.stderr, /unseen hid cargo’s compiles from the mesh; unset RUSTC_WRAPPER/)
    const both = await project.fromScratch('RUSTC_WRAPPER=hgbuild RUSTC_WORKSPACE_WRAPPER=env cargo check -q')
    assert.deepEqual([both.exitCode, both.stderr], [0, ''])
  })

  test('the summary reports a layout that is not known', async () => {
    const options = '--crate-name top --crate-type lib --error-format=json --emit=dep-info,metadata'
    const { stderr } = await library().run(
      `hgbuild env CARGO_CRATE_NAME=top rustc ${options} top/src/lib.rs --out-dir $PWD`,
    )
    assert.match(stderr, /1 with an unknown layout of the target directory/)
  })

  test('cargo’s lints are replayed in a terminal of another width', async () => {
    const project = workspace().crate('lib', '').crate('top', '', 'lib')
    await project.run('printf \'[lints.cargo]\\nunused_dependencies = "warn"\\n\' >> top/Cargo.toml')
    await project.expect({ lib: LOCAL, top: LOCAL }, 'hgbuild cargo check')
    const command = "script -qec 'stty cols 77; CARGO_TERM_PROGRESS_WHEN=never cargo check' /dev/null"
    assert.match(
      (await project.expect({ lib: 'cache', top: 'cache' }, `hgbuild ${command}`)).stdout,
      /unused dependency/,
    )
  })

  test('split debug information', async () => {
    const project = workspace().crate('lib', 'pub fn f() {}').crate('top', 'fn main() { lib::f() }', 'lib')
    for (const [kind, first, second] of [
      ['unpacked', 'extra-output', 'extra-output'],
      ['packed', 'links', 'cache'],
    ] as const) {
      project.env['CARGO_PROFILE_DEV_SPLIT_DEBUGINFO'] = kind
      const { outputs } = await project.expectAlike([
        { lib: LOCAL, top: first },
        { lib: 'cache', top: second },
      ])
      assert.match(Object.keys(outputs).join(), /\.dw[op]/)
    }
  })

  test('coverage, this processor, and libraries without metadata', async () => {
    await library().expectAlike(thenCached(LOCAL), 'env RUSTFLAGS=-Cinstrument-coverage cargo build -q')
    await library().expectAlike(thenCached('host-specific'), 'env RUSTFLAGS=-Ctarget-cpu=native cargo build -q')
    const project = workspace().crate('lib', 'pub fn f() {}').crate('top', 'fn main() { lib::f() }', 'lib')
    await project.expectAlike(
      [
        { lib: LOCAL, top: 'links' },
        { lib: 'cache', top: 'cache' },
      ],
      'cargo build -q -Zno-embed-metadata',
    )
  })

  test('SOURCE_DATE_EPOCH counts only where it is read', async () => {
    const project = workspace().crate('lib', '').crate('top', 'pub static AT: &str = env!("SOURCE_DATE_EPOCH");', 'lib')
    await project.expect({ lib: LOCAL, top: LOCAL }, 'SOURCE_DATE_EPOCH=1 hgbuild cargo build -q')
    await project.expectAlike([{ lib: 'cache', top: LOCAL }], 'env SOURCE_DATE_EPOCH=2 cargo build -q')
  })

  test('WebAssembly, and a test without a harness', async () => {
    const project = program()
    await project.expectAlike(thenCached('links'), 'cargo build -q --target wasm32-unknown-unknown')
    await project.run('printf \'[[bin]]\\nname = "top"\\nharness = false\\n\' >> top/Cargo.toml')
    await project.expectAlike(thenCached('links'), 'cargo test -q')
  })

  test('hg doctor checks the observer', async () => {
    const project = workspace()
    assert.match((await project.run('hg doctor')).stdout, /ok +observer/)
    assert.match(
      (await project.run('strace -f -qq -e trace=none -o /dev/null hg doctor')).stdout,
      /observer: it cannot trace/,
    )
  })
})
