import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { isJobList } from '../../../src/status/job-listing.ts'
import { flushNodes, nodesReady, toolchainsFetched } from '../../lab/nodes.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { RUST_PATH, skip, Workspace } from '../rust/workspace.ts'
import { undo } from '../undo.ts'
import { filesBelow, plantedIn } from './planted-text.ts'
import { startRecordingStorage } from './recording-storage.ts'

const KINDS = [
  'source',
  'header',
  'observed',
  'copy',
  'recipe',
  'merged',
  'module',
  'data',
  'macro',
  'script',
  'declared',
  'value',
  'outside',
]

/** Each kind of input gets a library of its own, so that no kind is kept local by another. Only `inner` may be marked. */
function plant(project: Workspace, prefix: 'OPEN' | 'SECRET'): void {
  const { cwd } = project
  const isSecret = prefix === 'SECRET'
  const text = (kind: string) => `"${prefix}_${kind}_"`
  const constant = (expression: string) => `pub const TEXT: &str = ${expression};`
  const bundling = (kind: string) => `#[link(name = "${kind}", kind = "static")] extern "C" {}`
  const script = (kind: string, body: string) =>
    project.write(`in_${kind}/build.rs`, `fn main() { let out = std::env::var("OUT_DIR").unwrap(); ${body} }`)
  if (isSecret) project.write(`inner/${MARKER_NAME}`, '')

  for (const [kind, file] of Object.entries({
    source: 'inner/source.c',
    header: 'inner/header.h',
    observed: 'inner/observed.h',
    copy: 'inner/copy.c',
    merged: 'inner/merged.c',
    recipe: 'recipe.c',
  }))
    project.write(file, `const char *${kind} = ${text(kind)};\n`).crate(`in_${kind}`, bundling(kind))
  // Only the observer sees that this compile reads the header.
  project.write('observed.c', '').write('observed.rsp', '-include inner/observed.h\n')
  project.write('header.c', '#include "inner/header.h"\n').write(
    'archives.sh',
    `mkdir native objects
    cc -c inner/source.c -o objects/source.o; ar crs native/libsource.a objects/source.o
    cc -g -c header.c -o native/header.o; ar crs native/libheader.a native/header.o; strip -g native/libheader.a
    HG_FALLBACK=on cc -Wp,@observed.rsp -c observed.c; ar crs native/libobserved.a observed.o
    cc -c inner/copy.c; cp copy.o renamed.o; ar crs native/libcopy.a renamed.o
    HG_REMOTE=${isSecret ? 'off' : 'on'} cc -c recipe.c; ar crs native/librecipe.a recipe.o; rm recipe.o`,
  )
  script(
    'merged',
    `let steps = "cc -c ${cwd}/inner/merged.c && ld -r merged.o -o all.o && ar crs libmerged.a all.o";
    assert!(std::process::Command::new("sh").args(["-c", steps]).current_dir(&out).status().unwrap().success());
    println!("cargo:rustc-link-search=native={out}");`,
  )

  for (const kind of ['data', 'macro', 'script', 'declared']) project.write(`inner/${kind}`, text(kind))
  const read = (file: string) => `std::fs::read_to_string("${cwd}/${file}").unwrap()`
  const generated = constant('include!(concat!(env!("OUT_DIR"), "/text"))')
  project
    .write('inner/module.rs', constant(text('module')))
    .crate('in_module', '#[path = "../../inner/module.rs"] mod inner; pub use inner::TEXT;')
    .crate('in_data', constant('include_str!("../../inner/data")'))
    .crate(
      'mac',
      `use proc_macro::TokenStream as T; #[proc_macro] pub fn text(_: T) -> T { ${read('inner/macro')}.parse().unwrap() }`,
    )
    .crate('in_macro', constant('mac::text!()'), 'mac')
    .crate('in_script', generated)
    .crate('in_declared', generated)
    .crate('in_value', constant('env!("VALUE")'))
    .write('.env', `${text('value')}\n`)
  script('script', 'std::fs::write(out + "/text", include_str!("../inner/script")).unwrap();')
  script(
    'declared',
    `println!("cargo:rerun-if-changed=../inner"); std::fs::write(out + "/text", ${read('inner/declared')}).unwrap();`,
  )
  script('value', `println!("cargo:rustc-env=VALUE={}", ${isSecret ? read('.env') : text('value')}.trim());`)

  // These copy a dependency's text into their own code.
  const users = ['module', 'macro', 'value'].map((kind) => {
    project.crate(`over_${kind}`, `pub static TEXT: &str = in_${kind}::TEXT;`, `in_${kind}`)
    return `over_${kind}`
  })
  const libraries = KINDS.filter((kind) => kind !== 'outside').map((kind) => `in_${kind}`)
  project.crate('top', 'fn main() { println!("{}", in_data::TEXT); }', ...libraries, ...users)
  project.write('outside.c', `const char *outside = ${text('outside')};\n`)
  project.env['RUSTFLAGS'] = `-Awarnings -Cstrip=debuginfo -Lnative=${cwd}/native`
}

test('no text of a private input reaches a peer, a bucket or an export', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-planted-')))
  undo(t, () => rmSync(root, { recursive: true, force: true, maxRetries: 3 }))
  const storage = await startRecordingStorage()
  undo(t, storage.stop)
  const worker = await startLoopbackNode(root, 'worker', {
    prefix: ['env', `PATH=${RUST_PATH}`],
    flags: ['--slots', '2'],
  })
  undo(t, () => stopLoopbackNodes([worker]))
  const client = await startLoopbackNode(root, 'client', { others: [worker], flags: ['--slots', '0'] })
  const env = { ...client.env, ...storage.variables('bucket', 'ann'), AWS_EC2_METADATA_DISABLED: 'true' }
  const workspace = () => new Workspace(root, { env, jobsOf: async () => [] })
  const [secret, open, first] = [workspace(), workspace(), workspace().crate('top', '')]
  undo(t, () => first.run('hg node stop'))
  const run = async (project: Workspace, command: string) => {
    const { exitCode, stderr } = await project.run(command)
    assert.equal(exitCode, 0, stderr)
    return stderr
  }
  plant(secret, 'SECRET')
  plant(open, 'OPEN')

  await run(secret, 'hgbuild sh -e archives.sh')
  await stopLoopbackNodes([client])
  await run(first, `hg node start --detach --slots 0 --peer 127.0.0.1:${worker.status.port}`)
  await nodesReady(client, worker)
  await run(first, 'hgbuild cargo check')
  await toolchainsFetched(client)
  await run(open, 'hgbuild --no-fallback sh -e archives.sh')
  for (const project of [secret, open])
    await run(project, 'hgbuild cargo build && cd inner && hgbuild make -C .. outside.o')
  await run(first, 'hg cache flush && hg cache export exported')

  const receivers = {
    bucket: () => storage.bodies,
    export: () => [readFileSync(join(first.cwd, 'exported'))],
    peer: () => filesBelow(worker.status.home),
  }
  await flushNodes(client, worker)
  const expected = KINDS.map((kind) => `OPEN_${kind}_`).sort()
  const jobs = (await agentOf(client.status.home, systemClock)('jobs', isJobList)) ?? []
  const places = jobs.map(({ subject, peer, reason }) => `${subject}: ${peer ?? reason}`).join('\n')
  for (const [name, received] of Object.entries(receivers)) {
    const texts = () => [...new Set(received().flatMap(plantedIn))].sort()
    assert.deepEqual(texts(), expected, `the ${name} has ${texts()}\n${places}`)
  }
})
