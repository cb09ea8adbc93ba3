import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { bringKnownCompilers } from '../../lab/known-compilers.ts'
import { flushNodes, jobsOfBuild } from '../../lab/nodes.ts'
import { macCodePath } from '../../lab/simulated-mac.ts'
import { NEWEST_RUST_BIN } from '../../setup/rust-toolchain.ts'
import { homebrewRustup, RUSTUP } from './installations.ts'
import { skip, Workspace } from './workspace.ts'

test('on the simulated Mac, libraries are cached, and macros and links run untouched', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-rust-')))
  const home = join(root, 'state')
  bringKnownCompilers(home)
  const jobsOf = (build: string) => jobsOfBuild(home, build)
  const project = new Workspace(root, { jobsOf, env: { HG_HOME: home, HG_PORT: '0', HG_HTTP_PORT: '0' } }, 'newest')
  project.firstInPath(`${macCodePath(root, []).program}/bin`)
  if (RUSTUP) project.firstInPath(homebrewRustup(join(root, 'keg'), NEWEST_RUST_BIN))
  t.after(async () => {
    await project.run('hg node stop')
    rmSync(root, { recursive: true, force: true })
  })
  await project.crate('top', '').run('hg node start --detach')
  await project.fromScratch('hgbuild cargo build -q')
  await flushNodes(home)
  await project.expect({ top: 'cache' })

  const rounds = [{ top: 'host-specific' }, { top: 'cache' }]
  const { outputs } = await project
    .crate('top', 'pub fn f() {}')
    .expectAlike(rounds, 'cargo build -q --target aarch64-apple-darwin')
  assert.match(Object.keys(outputs).join(), /\.rcgu\.o/, 'debug information is split by default')

  project
    .crate('lib', '#[link(name = "n", kind = "static")] extern "C" { pub fn n() -> u32; }')
    .crate('mac', 'use proc_macro::TokenStream as T; #[proc_macro] pub fn same(input: T) -> T { input }')
    .crate('top', 'mac::same! { pub use lib::n; }', 'lib', 'mac')
  project.env['RUSTFLAGS'] = '-L native=native'
  const places = (lib: string) => ({ lib, mac: 'unobserved', top: 'unobserved' })
  for (const value of [1, 2]) {
    await project
      .write('native/n.c', `int n(void) { return ${value}; }`)
      .run('cd native && cc -c n.c && ar rc libn.a n.o')
    await project.expectAlike([places('host-specific'), places('cache')])
  }
  assert.doesNotMatch((await project.run('cargo build')).stderr, /Compiling/)
})
