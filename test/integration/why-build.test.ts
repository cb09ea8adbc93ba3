import assert from 'node:assert/strict'
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, before, suite, type TestContext, test } from 'node:test'
import { type ExplainedBuild, isExplainedBuild } from '../../src/status/explanation/explanation.ts'
import { isStats } from '../../src/status/job-listing.ts'
import { runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { askNode, flushNodes } from '../lab/nodes.ts'
import { slowSource } from '../lab/slow-source.ts'
import { SLOW } from '../lab/slow-tests.ts'
import { programsMissing } from '../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'
import { RUST_PATH } from './rust/workspace.ts'

const MAKEFILE = `OBJECTS = $(patsubst %.cc,%.o,$(wildcard *.cc))
app.so: $(OBJECTS)
	$(CXX) -shared $(LDFLAGS) $^ -o $@
$(OBJECTS): | generated
generated:
	$(GENERATOR)
`

const names = (prefix: string, count: number) => Array.from({ length: count }, (_, index) => `${prefix}${index}`)
const sources = (prefix: string, count: number) =>
  Object.fromEntries(names(prefix, count).map((name) => [`${name}.cc`, slowSource(name)]))

suite('`hg why` for a build', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-why-')))
  let desk: LoopbackNode
  let pc: LoopbackNode
  const run = async (project: string, line: string, { env } = desk) => {
    const options = { cwd: join(folder, project), env: { ...env, PATH: RUST_PATH } }
    const { stdout, stderr } = await runCommand(['sh', '-c', line], options)
    return stdout + stderr
  }
  const write = (project: string, files: Readonly<Record<string, string>>) => {
    for (const [name, text] of Object.entries({ Makefile: MAKEFILE, ...files })) {
      mkdirSync(dirname(join(folder, project, name)), { recursive: true })
      writeFileSync(join(folder, project, name), text, { mode: 0o755 })
    }
    return nextFileTime()
  }
  const build = async (t: TestContext, project: string, command: string, node = desk): Promise<ExplainedBuild> => {
    const said = await run(project, `hgbuild ${command}`, node)
    const explained: unknown = JSON.parse(await run(project, 'hg why --json', node))
    assert.ok(isExplainedBuild(explained))
    assert.equal(explained.build.exitCode, 0, said)
    t.diagnostic(await run(project, 'hg why', node))
    return explained
  }
  const advice = ({ explanation: { bestChange } }: ExplainedBuild) => `${bestChange?.why} ${bestChange?.remedy}`

  before(async () => {
    pc = await startLoopbackNode(folder, 'pc', { flags: ['--slots', '4'], prefix: ['env', `PATH=${RUST_PATH}`] })
    desk = await startLoopbackNode(folder, 'desk', { others: [pc], flags: ['--slots', '0'] })
    await write('small', { 'a.cc': 'int a;\n', 'b.cc': 'int b;\n' })
    assert.match(await run('small', 'hgbuild --no-cache c++ -c a.cc'), /\[remote pc\]/)
  })
  after(async () => {
    await stopLoopbackNodes([desk, pc])
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  })

  test('knows no build after a command that was not found', async () => {
    for (const _ of ['first', 'again']) assert.match(await run('small', 'hgbuild doctor'), /did you mean `hg doctor`/)
    assert.match(await run('small', 'hg why'), /no build has ended/)
  })

  test('names the machines and the misses, and both machines count the work', async (t) => {
    const { machines, misses } = (await build(t, 'small', '--no-fallback make -B')).explanation
    assert.deepEqual(
      machines.map(({ name, compiles }) => `${name} ${compiles}`),
      ['desk 0', 'pc 2'],
    )
    assert.deepEqual(
      misses.map(({ code, count }) => `${code} ${count}`),
      ['first-time 2'],
    )
    await run('small', 'make -B CXX="hgbuild g++"')
    assert.match(await run('small', 'hg why'), /^\(IDE or script\).*2 compiles, 2 cached/s)
    for (const stats of ['hg stats', 'hg stats --all']) {
      assert.match(await run('small', stats), /by the cache +[1-9].*\n +by other machines +[1-9]/)
      assert.match(await run('small', stats, pc), /compiled for others .*\n +desk +[1-9]\d* \([1-9]/)
    }
    const metrics = await fetch(`http://127.0.0.1:${pc.status.httpPort}/metrics`)
    assert.match(await metrics.text(), /served_compiles_total\{client="desk"\} [1-9]/)
  })

  test('says once that a hit was compiled on save', async () => {
    await flushNodes(desk)
    await write('small', { 'a.cc': 'int edited;\n' })
    await eventually(
      'a compile on save',
      20_000,
      async () => ((await askNode(desk, 'stats', isStats)).ahead?.['compiles'] ?? 0) > 0,
    )
    assert.equal(
      await run('small', 'hgbuild -v g++ -c -o a.o a.cc 2>&1 | tail -n 1'),
      '[cache local] compiled on pc when you saved\n',
    )
    assert.match(await run('small', 'hg why a.cc'), /^a\.cc was compiled on pc when you saved/)
    assert.doesNotMatch(await run('small', 'hgbuild make -B; hg why a.cc; hg why b.cc'), /saved|guess/)
  })

  test('prints the place of `cc` also if a cross compiler stands in', {
    skip: programsMissing('aarch64-linux-gnu-gcc'),
  }, async () => {
    assert.match(
      await run('small', 'echo "int c;" >c.c; hgbuild cc -c c.c --target=arm64'),
      /^\[(?:local|remote) .*\n$/,
    )
  })

  test('names a bypassed cache, and options that keep changing', { skip: SLOW }, async (t) => {
    await write('options', sources('options', 6))
    const withNumber = (number: number, flag = '') => build(t, 'options', `${flag} make -B CPPFLAGS=-DNUMBER=${number}`)
    await withNumber(1)
    assert.doesNotMatch(advice(await withNumber(2)), /options have changed/)
    assert.match(advice(await withNumber(3)), /options have changed/)
    assert.equal((await withNumber(3, '--recache')).explanation.misses[0]?.code, 'no-lookup')
  })

  test('finds a slow generator', { skip: SLOW }, async (t) => {
    assert.match(advice(await build(t, 'small', 'make -B GENERATOR="sleep 8"')), /other than compilers.*before a\.cc/)
  })

  test('finds a long link', { skip: SLOW }, async (t) => {
    await write('link', { 'a.cc': 'int a;\n', 'slow/ld': '#!/bin/sh\nsleep 8; exec /usr/bin/ld "$@"\n' })
    assert.match(advice(await build(t, 'link', 'make LDFLAGS=-Bslow')), /for app\.so.*faster linker/)
  })

  test('finds a long source, which splitting cures', { skip: SLOW }, async (t) => {
    await write('long', { 'a.cc': 'int a;\n', 'long.cc': names('long', 6).map(slowSource).join('') })
    assert.match(advice(await build(t, 'long', 'make -j6')), /for long\.cc alone.*Split/)
    await write('split', sources('long', 6))
    assert.doesNotMatch(advice(await build(t, 'split', 'make -j6')), /Split/)
  })

  test('finds too few jobs for cargo', { skip: SLOW }, async (t) => {
    const crates = names('part', 8)
    const body = names('f', 150).map(
      (name, index) =>
        `#[inline(never)] pub fn ${name}(v: &[u32]) -> Vec<u32> { v.iter().map(|x| x * ${index}).collect() }\n`,
    )
    await write('crates', { 'Cargo.toml': `[workspace]\nmembers = ${JSON.stringify(crates)}\n` })
    for (const name of crates)
      await write(`crates/${name}`, {
        'Cargo.toml': `[package]\nname = "${name}"\nversion = "0.1.0"\n`,
        'src/lib.rs': body.join(''),
      })
    const cargo = '--no-cache cargo build --offline --release'
    await run('crates', `hgbuild ${cargo} -p part0`) // The nodes identify the compiler.
    const [, jobs] =
      /`(-j\d+)`/.exec(advice(await build(t, 'crates', `${cargo} --target-dir one -j1`))) ?? assert.fail('no -j')
    assert.doesNotMatch(advice(await build(t, 'crates', `${cargo} --target-dir two ${jobs}`)), /more jobs/)
  })

  test('finds a peer without the compiler', { skip: SLOW }, async (t) => {
    await write('other', { ...sources('other', 4 * availableParallelism()), 'sdk/bin/g++': '' })
    const compiler = join(folder, 'other/sdk/bin/g++')
    copyFileSync('/usr/bin/g++', compiler)
    appendFileSync(compiler, 'another build')
    symlinkSync('/usr/lib', join(folder, 'other/sdk/lib'))
    await run('other', `hgbuild ${compiler} -c ../small/a.cc`)
    assert.match(advice(await build(t, 'other', `make -j CXX=${compiler}`)), /pc lacked this build’s compiler/)
    assert.ok((await build(t, 'other', 'make -B -j')).build.remote > 0)
  })

  test('finds a colleague’s other directory, which a prefix map cures', { skip: SLOW }, async (t) => {
    for (const project of ['theirs', 'ours']) await write(project, sources('shared', 12))
    const afterColleague = async (flags: string) => {
      await build(t, 'theirs', `make -B -j4 CXXFLAGS="${flags}"`, pc)
      return build(t, 'ours', `make -B -j4 CXXFLAGS="${flags}"`)
    }
    assert.match(advice(await afterColleague('-g')), /^12 compiles .*another directory.*`hg cache share`/)
    assert.equal((await afterColleague('-g -ffile-prefix-map=$PWD=/mapped/app')).build.cached, 12)
  })
})
