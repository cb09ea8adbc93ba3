import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, utimesSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { flushNodes } from '../../lab/nodes.ts'
import { type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { SLOW, skip, Workspace } from './workspace.ts'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-rust-')))
let mesh: OracleMesh
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

const workspace = () => new Workspace(root, mesh)
const PRINTS = 'fn main() { println!("{}", lib::value()); }'
const LOCAL = 'no-peers'

/** `top` holds the text that a procedural macro makes of `input`. */
function withMacro(expression: string): Workspace {
  const body = `let input = input.to_string(); let _ = &input; let text: String = ${expression}; format!("{text:?}").parse().unwrap()`
  return workspace()
    .crate('mac', `use proc_macro::TokenStream as T; #[proc_macro] pub fn text(input: T) -> T { ${body} }`)
    .crate('top', 'pub static TEXT: &str = mac::text!();', 'mac')
}

suite('the cache for Rust', { skip }, () => {
  before(async () => {
    mesh = await startOracleMesh('alone')
    // A call waits only so long for a toolchain to be identified.
    const first = workspace().crate('top', '')
    await first.fromScratch('hgbuild cargo build -q')
    await flushNodes(mesh)
  })

  test('libraries, programs and build scripts are cached with their warnings, and the scripts still run', async () => {
    const project = workspace()
      .crate('lib', 'fn unused() {} include!(concat!(env!("OUT_DIR"), "/value.rs"));')
      .write(
        'lib/build.rs',
        'fn main() { std::fs::copy("value", std::env::var("OUT_DIR").unwrap() + "/value.rs").unwrap(); }',
      )
      .write('lib/value', 'pub fn value() -> u32 { 1 }')
      .crate('top', PRINTS, 'lib')
    const built = { 'lib/build.rs': 'links', lib: LOCAL, top: 'links' }
    const { stderr } = await project.expectAlike([built, { 'lib/build.rs': 'cache', lib: 'cache', top: 'cache' }])
    assert.match(stderr, /never used/)
    assert.doesNotMatch((await project.run('cargo build')).stderr, /Compiling/)
    project.write('lib/value', 'pub fn value() -> u32 { 2 }')
    assert.equal((await project.expect({ ...built, 'lib/build.rs': 'cache' }, 'hgbuild cargo run -q')).stdout, '2\n')
  })

  test('a new module, an ambiguous one and an indirect dependency are noticed', async () => {
    const project = workspace().crate('deep', 'pub mod a;').write('deep/src/a.rs', 'pub const N: u32 = 1;')
    project.crate('lib', 'pub use deep::a;', 'deep').crate('top', 'pub static N: u32 = lib::a::N;', 'lib')
    const all = (place: string) => ({ deep: place, lib: place, top: place })
    await project.expect(all(LOCAL))
    project.write('deep/src/a.rs', 'mod b; pub use b::N;').write('deep/src/a/b.rs', 'pub const N: u32 = 2;')
    await project.expectAlike([all(LOCAL), all('cache')])
    await project.write('deep/src/a/b.rs', 'pub const N: u32 = 3;').expectAlike([all(LOCAL)])
    assert.equal((await project.write('deep/src/a/mod.rs', '').expectAlike([{ deep: LOCAL }])).exitCode, 101)
  })

  test('a dependency hits in another checkout, also behind a link', async () => {
    const dependency = mkdtempSync(join(root, 'registry-'))
    const checkout = () => workspace().crate('top', 'pub use lib::value;', join(dependency, 'lib'))
    const name = `../${basename(dependency)}/lib`
    const script = `${dependency}/lib/build.rs`
    await checkout()
      .crate(name, 'pub fn value() {}')
      .write(`${name}/build.rs`, 'fn main() {}')
      .expect({ [script]: 'links', lib: LOCAL, top: LOCAL })
    await checkout().expectAlike([{ [script]: 'cache', lib: 'cache', top: LOCAL }])
    const linked = checkout()
    symlinkSync('.', join(linked.cwd, 'here'))
    linked.env['CARGO_TARGET_DIR'] = join(linked.cwd, 'here/target')
    await linked.expectAlike([LOCAL, 'cache'].map((top) => ({ [script]: 'cache', lib: 'cache', top })))
  })

  test('native libraries are inputs, whether bundled or linked', async () => {
    for (const kind of ['static', 'dylib']) {
      const project = workspace().crate('top', PRINTS, 'lib')
      project.crate(
        'lib',
        `#[link(name = "n", kind = "${kind}")] extern "C" { fn n() -> u32; } pub fn value() -> u32 { unsafe { n() } }`,
      )
      project.env['RUSTFLAGS'] = '-L native=.'
      for (const value of [1, 2]) {
        await project.write('n.c', `int n(void) { return ${value}; }`).run('cc -c n.c && ar rc libn.a n.o')
        const lib = kind === 'dylib' && value === 2 ? 'cache' : LOCAL
        assert.equal((await project.expect({ lib, top: 'links' }, 'hgbuild cargo run -q')).stdout, `${value}\n`)
      }
      await project.expect({ lib: 'cache', top: 'cache' })
    }
  })

  test('a build script that compiles C sees the same variables, so switching to plain cargo rebuilds nothing', async () => {
    const script = `fn main() {
      for name in ["CC", "CFLAGS", "AR", "RUSTC_WRAPPER"] { println!("cargo:rerun-if-env-changed={name}"); }
      let build = "cc -c src/n.c -o $OUT_DIR/n.o && ar rcD $OUT_DIR/libn.a $OUT_DIR/n.o";
      assert!(std::process::Command::new("sh").args(["-c", build]).status().unwrap().success());
      println!("cargo:rustc-link-lib=static=n\\ncargo:rustc-link-search=native={}", std::env::var("OUT_DIR").unwrap()); }`
    const project = workspace()
      .crate('top', 'extern "C" { pub fn n(); }')
      .write('top/build.rs', script)
      .write('top/src/n.c', 'void n(void) {}')
    await project.expectAlike([
      { 'top/build.rs': 'links', 'src/n.c': LOCAL, top: 'extra-input' },
      { 'top/build.rs': 'cache', 'src/n.c': 'cache', top: 'cache' },
    ])
    assert.match((await project.run('cargo build -v')).stderr, /Fresh top/)
    await project.fromScratch('cargo build')
    assert.match((await project.run('hgbuild cargo build -v')).stderr, /Fresh top/)
  })

  test('a file that only the assembler reads is an input', async () => {
    const project = workspace().crate('top', 'std::arch::global_asm!(".incbin \\"blob\\"");')
    for (const blob of ['one.', 'two.'])
      await project.write('blob', blob).expectAlike([{ top: LOCAL }, { top: 'cache' }])
  })

  test("a macro's files, directories, file times and variables are inputs", async () => {
    const project = withMacro(`format!("{:?}", (std::fs::read("absent").ok(), std::env::var("CHOICE"),
      std::fs::read_dir("data").unwrap().count(), std::fs::read_link("link").ok(),
      ["data/a", "top"].map(|path| std::fs::metadata(path).unwrap().modified())))`).write('data/a', '')
    await project.expectAlike([
      { mac: 'links', top: 'loads-macro' },
      { mac: 'cache', top: 'cache' },
    ])
    const changes = [
      () => project.write('absent', 'one'),
      () => project.write('absent', 'two'),
      () => project.write('data/b', ''),
      () => utimesSync(join(project.cwd, 'data/a'), 1, 1),
      () => utimesSync(join(project.cwd, 'top'), 1, 1),
      () => symlinkSync('nowhere', join(project.cwd, 'link')),
      () => Object.assign(project.env, { CHOICE: '' }),
    ]
    for (const change of changes) {
      change()
      await project.expect({ mac: 'cache', top: 'loads-macro' })
    }
    project.env['UNREAD'] = 'anything'
    await project.expectAlike([{ mac: 'cache', top: 'cache' }])
    project.env['CHOICE'] = 'a secret'
    await project.expect({ mac: 'cache', top: 'private-variable' })
  })

  test('a macro with an effect runs once in every build', async () => {
    const project = withMacro(`{ let path = match &*input { "kernel" => "/proc/uptime", _ => "runs" };
      let text = std::fs::read_to_string(path).unwrap(); if input == "" { std::fs::write(path, text + "x").unwrap(); } input }`).write(
      'runs',
      '',
    )
    for (const mac of ['links', 'cache']) await project.expect({ mac, top: 'side-effect' })
    assert.equal(readFileSync(join(project.cwd, 'runs'), 'utf8'), 'xx')
    assert.match((await project.run('hg why top/src/lib.rs')).stdout, /did more than read files: .*runs/)
    await project
      .crate('top', 'pub static TEXT: &str = mac::text!(kernel);', 'mac')
      .expect({ mac: 'cache', top: 'side-effect' })
  })

  test('a macro is judged by what it did, and the crates above it by whether it may have read a secret', async () => {
    const project = withMacro(`{
      let run = |program: &str, arg| format!("{:?}", std::process::Command::new(program).arg(arg).output().map(|end| end.status));
      match &*input {
        "clock" => std::time::UNIX_EPOCH.elapsed().is_ok().to_string(),
        "environment" => std::env::vars().any(|(name, _)| name == "HOME").to_string(),
        "cargo" => run(&std::env::var("CARGO").unwrap(), "locate-project"),
        "tracer" => run("strace", "true"),
        "missing" => run("no-such-program", ""),
        _ => input } }`).crate('top', 'pub static TEXT: &str = lib::TEXT;', 'lib')
    const calling = (input: string) => project.crate('lib', `pub const TEXT: &str = mac::text!(${input});`, 'mac')
    await calling('').expect({ mac: 'links', lib: 'loads-macro', top: 'loads-macro' })
    await project.expect({ mac: 'cache', lib: 'cache', top: 'cache' })
    for (const [input, lib] of Object.entries({ clock: 'unobserved', cargo: 'side-effect' }))
      await calling(input).expectAlike(['loads-macro', 'cache'].map((top) => ({ mac: 'cache', lib, top })))
    for (const [input, lib] of Object.entries({
      environment: 'unobserved',
      tracer: 'side-effect',
      missing: 'side-effect',
    }))
      await calling(input).expectAlike([{ mac: 'cache', lib, top: 'unobserved' }])
  })

  test('a macro that reads the clock in a constructor is noticed', async () => {
    await withMacro(`{ extern "C" fn early() { std::hint::black_box(std::time::Instant::now()); }
      #[used] #[link_section = ".init_array"] static EARLY: extern "C" fn() = early; input }`).expect({
      mac: 'links',
      top: 'unobserved',
    })
  })

  test('the times of a file count only if a macro asks for them', async () => {
    const project =
      withMacro(`{ use std::{fs, io::Read}; let mut file = fs::File::open("page").unwrap(); let mut text = String::new();
      let time = (input == "time").then(|| file.metadata().unwrap().modified());
      format!("{:?}", (fs::read("page"), fs::read_to_string("page"), file.read_to_string(&mut text), file.read_to_end(&mut vec![]), time)) }`)
    await project.write('page', 'one').expect({ mac: 'links', top: 'loads-macro' })
    await project.write('page', 'one').expect({ mac: 'cache', top: 'cache' })
    await project.write('page', 'two').expect({ mac: 'cache', top: 'loads-macro' })
    await project
      .crate('top', 'pub static TEXT: &str = mac::text!(time);', 'mac')
      .expect({ mac: 'cache', top: 'loads-macro' })
    await project.write('page', 'two').expect({ mac: 'cache', top: 'loads-macro' })
  })

  test('a macro may ask the C library for a file’s times', async () => {
    const project = withMacro(`unsafe { extern "C" { fn stat64(path: *const u8, result: *mut i64) -> i32; }
      let mut fields = [0; 32]; stat64(b"page\\0".as_ptr(), fields.as_mut_ptr()); fields[11].to_string() }`)
    await project.write('page', '').expect({ mac: 'links', top: 'loads-macro' })
    utimesSync(join(project.cwd, 'page'), 1, 1)
    await project.expectAlike(['loads-macro', 'cache'].map((top) => ({ mac: 'cache', top })))
  })

  test('a macro may ask the kernel for a file’s times, as rustix does', async () => {
    const project =
      withMacro(`{ mod rustix { pub fn statx(fields: &mut [i64; 32]) { extern "C" { fn syscall(number: i64, ...) -> i64; }
      unsafe { syscall(if cfg!(target_arch = "x86_64") { 332 } else { 291 }, -100i64, b"page\\0".as_ptr(), 0i64, 0x40i64, fields.as_mut_ptr()); } } }
      let mut fields = [0; 32]; rustix::statx(&mut fields); fields[14].to_string() }`)
    await project.write('page', '').expect({ mac: 'links', top: 'loads-macro' })
    utimesSync(join(project.cwd, 'page'), 1, 1)
    await project.expect({ mac: 'cache', top: 'loads-macro' })
  })

  for (const strip of ['none', 'symbols'])
    test(`a macro that reads the command line binds a crate to the directories in it, with strip=${strip}`, async () => {
      const project = withMacro('std::env::args().skip(1).collect::<String>().len().to_string()')
      project.env['CARGO_PROFILE_DEV_STRIP'] = strip
      await project.expect({ mac: 'links', top: 'loads-macro' }, 'CARGO_TARGET_DIR=other hgbuild cargo build -q')
      await project.expectAlike(['loads-macro', 'cache'].map((top) => ({ mac: 'cache', top })))
    })

  test('a macro learns that a program could not be started', async () => {
    const project = withMacro('format!("{:?}", std::process::Command::new("script").env("PATH", ".").status())')
    await project.write('script', '#!/no/such/shell\n').run('chmod +x script')
    await project.expectAlike([{ mac: 'links', top: 'side-effect' }])
  })

  test('an older build of a dependency’s macro is no input', async () => {
    const project = withMacro('input').crate('lib', 'pub use mac::text;', 'mac')
    project.crate('top', 'pub static TEXT: &str = lib::text!();', 'lib')
    const updated = 'cargo build -q -p mac && sed -i s/0.1.0/0.1.1/ mac/Cargo.toml && hgbuild cargo build -q'
    await project.expect({ mac: 'links', lib: 'loads-macro', top: 'loads-macro' }, updated)
    await project.expectAlike([{ mac: 'cache', lib: 'cache', top: 'cache' }])
  })

  test('a variable of the user is stored nowhere, not even in the crates that depend on it', async () => {
    const project = workspace()
      .crate('lib', 'pub fn value() -> &\'static str { env!("TOKEN") }')
      .crate('top', PRINTS, 'lib')
    project.env['TOKEN'] = 'very-secret-value'
    const places = { lib: 'private-variable', top: 'private-variable' }
    await project.expectAlike([places, places])
    await flushNodes(mesh)
    assert.equal((await project.run('grep -r -l -D skip "$TOKEN" "$HG_HOME"')).stdout, '')
  })

  test('a build script sees the usual PATH, and a secret that it passes on is not stored', async () => {
    const script = `fn main() { std::fs::write("../path", std::env::var("PATH").unwrap()).unwrap();
      println!("cargo:rustc-env=TOKEN={}\\ncargo:rustc-env=OWN=not-a-secret", std::env::var("TOKEN").unwrap()); }`
    const project = workspace().write('top/build.rs', script)
    project.env['TOKEN'] = 'very-secret-value'
    await project.crate('top', 'pub const T: &str = env!("OWN");').expect({ 'top/build.rs': 'links', top: LOCAL })
    assert.equal(readFileSync(join(project.cwd, 'path'), 'utf8'), project.env['PATH'])
    project.crate('top', 'pub const T: &str = env!("TOKEN");')
    await project.expect({ 'top/build.rs': 'cache', top: 'private-variable' })
  })

  test('a crate is stored only if the macros of its dependencies were observed', async () => {
    const project = withMacro('std::env::var("TOKEN").unwrap_or_default()')
      .crate('lib', `pub const TEXT: &str = mac::text!(); ${SLOW}`, 'mac')
      .crate('top', 'pub static TEXT: &str = lib::TEXT;', 'lib')
    await project.expect({ mac: 'links', lib: 'loads-macro', top: 'loads-macro' }, 'hgbuild cargo build -q -j2')
    project.env['TOKEN'] = 'very-secret-value'
    await project.expect({ top: 'unobserved' }, 'cargo check -q -p lib && hgbuild cargo check -q')
  })

  test('a rustc that is killed is reported as killed', async () => {
    const { stderr } = await withMacro('std::process::abort()').expect({ mac: 'links', top: 'loads-macro' })
    assert.match(stderr, /signal: 6, SIGABRT/)
  })

  test('check, test, make, CMake and the wrappers', async () => {
    const project = workspace()
      .crate('top', 'fn main() {} #[test] fn passes() {}')
      .write('Makefile', 'all:\n\t+@cargo check -q\n')
    await project.expectAlike([{ top: LOCAL }], 'cargo check -q')
    await project.expectAlike([{ top: 'cache' }], 'make -j2')
    const target = `find_program(CARGO cargo)\nadd_custom_target(rust ALL \${CARGO} check -q)`
    await project.write('CMakeLists.txt', `project(top NONE)\n${target}\n`).run('cmake -B build')
    await project.expectAlike([{ top: 'cache' }], 'cmake --build build')
    // At a terminal, cargo passes its width on.
    await project.expectAlike([{ top: 'cache' }], "script -qec 'stty cols 77; cargo check -q' /dev/null")
    await project.expectAlike([{ top: 'cache' }], 'cargo check -q', 'RUSTC_WRAPPER=hgbuild')
    await project.expectAlike([{ top: 'cache' }], 'cargo check -q', 'RUSTC_WRAPPER=hgbuild hgbuild')
    assert.match((await project.run('hg toolchains')).stdout, /rustc 1\./)
    await project.expectAlike([{ top: 'links' }, { top: 'cache' }], 'cargo test -q -- --list')
    await project.expectAlike([{}], 'cargo clippy -q', 'RUSTC_WRAPPER=hgbuild')
    await project.write('wrap', '#!/bin/sh\nexec "$@" --cfg test\n').run('chmod +x wrap')
    project.write('.cargo/config.toml', '[build]\nrustc-wrapper = "./wrap"\n')
    await project.expectAlike([{ top: LOCAL }], 'cargo check -q')
  })

  test('incremental compiles, unknown options and links with extra outputs are not cached', async () => {
    const project = workspace().crate('top', 'fn main() {}')
    await project.expect({ top: 'incremental' }, 'CARGO_INCREMENTAL=1 hgbuild cargo check -q')
    await project.expect({ top: 'unknown-option' }, 'RUSTFLAGS=-Csave-temps hgbuild cargo check -q')
    await project.expect({ top: 'side-effect' }, 'RUSTFLAGS=-Clink-arg=-Wl,-Map=top.map hgbuild cargo build -q')
  })

  test('under another tracer, where nothing can be observed, only libraries without macros are cached', async () => {
    const project = workspace().crate('lib', 'mod a; pub use a::value;').crate('top', PRINTS, 'lib')
    const traced = 'env HG_IGNORE_TRACER=on strace -f -qq -e trace=none -o /dev/null hgbuild'
    await project.write('lib/src/a.rs', 'pub fn value() -> u32 { 1 }').expectAlike(
      [LOCAL, 'cache'].map((lib) => ({ lib, top: 'unobserved' })),
      undefined,
      traced,
    )
    await project.write('lib/src/a.rs', 'pub fn value() -> u32 { 2 }').expect({ lib: LOCAL, top: 'links' })
  })
})
