import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { NEWEST_RUST_BIN, RUST_SOURCE } from '../../setup/rust-toolchain.ts'
import { type OracleMesh, startMeshWithWorkerIn } from '../oracle/oracle-mesh.ts'
import { linkedToolchain, toolchainCopy } from './installations.ts'
import { skip, Workspace } from './workspace.ts'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-rust-')))
let mesh: OracleMesh
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

const COMPONENTS = { bare: [], 'with-source': [RUST_SOURCE] }
type Kind = keyof typeof COMPONENTS
const KINDS = ['bare', 'with-source'] as const
const ON_PEER = 'hgbuild --no-fallback'
const BUILD = 'cargo build -q'
/** Its code has paths of the standard library. */
const GENERIC = 'fn unused() {} pub fn copy(all: &[u8]) -> Vec<u8> { all[1..].to_vec() }'

function toolchainOf(user: string, kind: Kind): string {
  const original = toolchainCopy(join(root, 'original'), NEWEST_RUST_BIN)
  return linkedToolchain(join(root, user, '.rustup/toolchains', kind), original, ...COMPONENTS[kind])
}

function workspaceOf(user: string, kind: Kind): Workspace {
  return new Workspace(root, mesh, 'next').firstInPath(toolchainOf(user, kind))
}

function remappedOf(user: string, kind: Kind = 'bare'): Workspace {
  const project = workspaceOf(user, kind)
  project.env['RUSTFLAGS'] = `--remap-path-prefix=${root}/${user}=/home --remap-path-prefix=${project.cwd}=/src`
  return project
}

suite('colleagues with Rust in their own homes, and no mesh key', { skip }, () => {
  before(async () => {
    // A later hard link would change the times of the worker's toolchain, which it then has to identify again.
    for (const user of ['ann', 'bobby', 'carol']) for (const kind of KINDS) toolchainOf(user, kind)
    mesh = await startMeshWithWorkerIn(join(root, 'carol'))
    for (const kind of KINDS) await workspaceOf('ann', kind).untilPeerCompiles()
  })

  for (const kind of KINDS) {
    test(`${kind}: a peer gives the plain bytes, and the toolchain’s path counts only if outputs name it`, async () => {
      const project = workspaceOf('ann', kind).crate('top', GENERIC)
      await project.expectAlike([{ top: 'worker' }], BUILD, ON_PEER)
      project.firstInPath(toolchainOf('bobby', kind))
      await project.expectAlike([{ top: kind === 'bare' ? 'cache' : 'worker' }], BUILD, ON_PEER)
      project.env['CARGO_PROFILE_DEV_SPLIT_DEBUGINFO'] = 'unpacked'
      await project.expectAlike([{ top: 'worker' }], BUILD, ON_PEER)
    })

    test(`${kind}: with remapped paths, libraries, macros and programs are shared`, async () => {
      const projectOf = (user: string) =>
        remappedOf(user, kind)
          .crate('mac', 'use proc_macro::TokenStream as T; #[proc_macro] pub fn same(input: T) -> T { input }')
          .crate('lib', GENERIC)
          .crate('top', 'mac::same! { fn main() { lib::copy(file!().as_bytes()); } }', 'lib', 'mac')
      await projectOf('ann').expect({ mac: 'links', lib: 'worker', top: 'links' }, `${ON_PEER} ${BUILD}`)
      await projectOf('bobby').expectAlike([{ mac: 'cache', lib: 'cache', top: 'cache' }])
    })
  }

  test('the recipe of hg cache share gives a colleague hits', async () => {
    let committed = ''
    for (const [user, top] of Object.entries({ ann: 'worker', bobby: 'cache' })) {
      const project = workspaceOf(user, 'with-source').crate('top', GENERIC)
      project.env['HOME'] = join(root, user)
      project.write('.envrc', committed)
      committed = (await project.run('hg cache share | grep export')).stdout
      const recipe = 'eval "$(hg cache share | grep export)"; printf %s "$RUSTFLAGS"'
      project.env['RUSTFLAGS'] = (await project.run(recipe)).stdout
      await project.expectAlike([{ top }], BUILD, ON_PEER)
    }
  })

  test('what depends on a real path is not shared, although no output spells that', async () => {
    const [ann, bobby] = [remappedOf('ann'), remappedOf('bobby')]
    const body = 'std::env::current_dir().unwrap().as_os_str().len().to_string().parse().unwrap()'
    for (const project of [ann, bobby]) {
      project
        .crate('mac', `use proc_macro::TokenStream as T; #[proc_macro] pub fn length(_: T) -> T { ${body} }`)
        .crate('asks', 'pub static N: usize = mac::length!();', 'mac')
        .crate('variable', 'pub static N: usize = env!("CARGO_MANIFEST_DIR").len();')
        .crate('fixed', `pub static TEXT: &str = include_str!(concat!("/", "${ann.cwd.slice(1)}/text"));`)
        .crate('top', 'broken', 'asks', 'variable', 'fixed')
        .write('text', 'one')
    }
    const command = `${BUILD} -p asks -p variable -p fixed`
    const places = { asks: 'loads-macro', variable: 'worker', fixed: 'worker' }
    await ann.expect({ ...places, mac: 'links' }, `${ON_PEER} ${command}`)
    ann.write('text', 'two')
    assert.equal((await bobby.expectAlike([{ ...places, mac: 'cache' }], command, ON_PEER)).exitCode, 0)
  })
})
