import assert from 'node:assert/strict'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { after, before, beforeEach, suite, test } from 'node:test'
import { MARKER_NAME } from '../../src/execution/privacy/marker.ts'
import { type CommandOptions, runCommand, startCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { flushCalls } from '../lab/nodes.ts'
import { labMissing, namespacesMissing, programsMissing } from '../lab/support.ts'
import { withoutCompilers } from '../lab/without-compilers.ts'
import { startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const LIPO = '/usr/bin/llvm-lipo-19'
const WITHIN_MS = 60_000
const CLANG = 'clang-19 --target=arm64-apple-macos13'
const UNIVERSAL = `${CLANG} -arch x86_64 -arch arm64`
const REMOTE = ['remote worker', 'remote worker']
const AS_ONE = ['local several-architectures']

const SOURCES = {
  'arm.h': 'int only_on_arm;\n',
  'intel.h': 'int only_on_intel;\n',
  'a.c': '#ifdef __aarch64__\n#include "arm.h"\n#else\n#include "intel.h"\n#endif\nint which(void) { return 1; }\n',
  'which.c': 'int which(void) { return WHICH; }\n',
  'b.cc': 'template <class T> T twice(T x) { return x + x; }\nlong f(long x) { return twice(x); }\n',
  'warns.c': '#ifdef __aarch64__\n#warning on arm\n#endif\nint f(void) { int unused; return 0; }\n',
  'fails.c': '#include "warns.c"\n#include "a.c"\n#ifdef FAILS\n#error it fails\n#endif\n',
  'asm.S': '.text\nnop\n',
  options: '-arch x86_64 -arch arm64 -O1 -MMD -c a.c\n',
}

/** A directory with the sources. Its `bin` has the `lipo` that the driver finds. */
class Project {
  readonly root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-architectures-')))
  readonly cwd = join(this.root, 'src')
  nodeEnv: Readonly<Record<string, string>> = {}

  constructor() {
    for (const [name, text] of Object.entries(SOURCES)) this.write(`src/${name}`, text)
    for (const name of ['bin', 'tmp', 'src/out']) mkdirSync(join(this.root, name))
    symlinkSync(LIPO, join(this.root, 'bin/lipo'))
  }

  write(name: string, text: string, mode = 0o644): void {
    mkdirSync(dirname(join(this.root, name)), { recursive: true })
    writeFileSync(join(this.root, name), text, { mode })
  }

  options({ bin = 'bin', stderr = 'pipe', env: more }: RunInit = {}): CommandOptions {
    const { PATH, ...env } = machineEnvironment()
    const own = { PATH: join(this.root, bin) + delimiter + PATH, TMPDIR: join(this.root, 'tmp'), TERM: 'xterm' }
    return { cwd: this.cwd, env: { ...env, ...own, ...more, ...this.nodeEnv }, stderr }
  }

  /** Removes all files but the sources, and returns their modes and contents. */
  takeOutputs(): Readonly<Record<string, string>> {
    const names = readdirSync(this.cwd, { recursive: true, encoding: 'utf8' })
    const taken = names.flatMap((name) => {
      const path = join(this.cwd, name)
      if (name in SOURCES || name === 'out') return []
      const file = `${statSync(path).mode} ${readFileSync(path, 'latin1')}`
      rmSync(path)
      return [[name, file]]
    })
    return Object.fromEntries(taken)
  }

  async run(argv: readonly string[], init?: RunInit) {
    const { exitCode, stdout, stderr } = await runCommand(argv, this.options(init))
    return { exitCode, stdout, stderr, outputs: this.takeOutputs() }
  }

  /** Asserts that a command ends as it does without hgbuild. Resolves to where its parts ran. */
  async compare(command: string, init: RunInit = {}): Promise<readonly string[]> {
    const plain = await this.run(command.split(' '), init)
    assert.equal(plain.exitCode, init.exitCode ?? 0, plain.stderr)
    assert.match(plain.stderr, init.prints ?? /^$/)
    const ours = await this.run([HGBUILD, '-v', ...(init.flags ?? []), ...command.split(' ')], init)
    assert.deepEqual({ ...ours, stderr: ours.stderr.replace(PLACE, '') }, plain)
    return placesIn(ours.stderr)
  }

  remove(): void {
    rmSync(this.root, { recursive: true, force: true })
  }
}

interface RunInit {
  /** The directory that comes first in PATH. */
  readonly bin?: string
  readonly stderr?: 'pipe' | 'terminal'
  readonly env?: Readonly<Record<string, string>>
  /** For hgbuild. */
  readonly flags?: readonly string[]
  /** What the plain command does. */
  readonly exitCode?: number
  readonly prints?: RegExp
}

const PLACE = /\[((?:remote|cache|local)[^\]]*)\].*\n/g
const placesIn = (stderr: string) => Array.from(stderr.matchAll(PLACE), ([, place = '']) => place)
const kindsOf = (places: readonly string[]) => places.map((place) => place.split(' ')[0])

const skip = programsMissing('clang-19', 'llvm-lipo-19') || namespacesMissing()

suite('a call with several architectures', { skip }, () => {
  let project: Project
  let mesh: OracleMesh

  before(async () => {
    project = new Project()
    mesh = await startOracleMesh('trees')
    project.nodeEnv = mesh.env
  })

  // Otherwise, a test could find the result of an earlier one whose options differ without effect.
  let tests = 0
  beforeEach(() => {
    tests += 1
    for (const name of ['a.c', 'which.c'] as const) project.write(`src/${name}`, `${SOURCES[name]}int test${tests};\n`)
  })

  after(async () => {
    await mesh?.stop()
    project?.remove()
  })

  for (const [name, command] of Object.entries({
    'debug information and a dependency file': `${UNIVERSAL} -g -MD -c a.c`,
    'the other order, and one named twice': `${CLANG} -arch arm64 -arch x86_64 -arch arm64 -MMD -MP -c a.c`,
    "CMake's options for C++": `${UNIVERSAL} -O2 -g -MD -MT out/b.o -MF out/b.o.d -o out/b.o -c b.cc`,
    'options for each architecture': `${UNIVERSAL} -Xarch_x86_64 -DWHICH=1 -Xarch_arm64 -DWHICH=2 -c which.c`,
    'an option that only one of them uses': `${UNIVERSAL} -msse4.1 -Werror -c a.c`,
    'a dependency file behind -Wp,': `${UNIVERSAL} -Wp,-MMD,out/a.d -c a.c -o out/a$.o`,
    'link-time optimization': `${UNIVERSAL} -flto=thin -O2 -c a.c`,
    'a response file': `${CLANG} @options`,
  })) {
    test(`is compiled on the worker and then cached, with ${name}`, async () => {
      assert.deepEqual(await project.compare(command), REMOTE)
      assert.deepEqual(kindsOf(await project.compare(command)), ['cache', 'cache'])
    })
  }

  test('is split and cached with -isystem and an SDK from SDKROOT', async () => {
    project.write('MacOSX.sdk/SDKSettings.json', '{"Version":"15.5","MaximumDeploymentTarget":"15.5.99"}')
    const compare = () =>
      project.compare(`${UNIVERSAL} -isystem out -c a.c`, { env: { SDKROOT: join(project.root, 'MacOSX.sdk') } })
    assert.deepEqual(await compare(), REMOTE)
    assert.deepEqual(kindsOf(await compare()), ['cache', 'cache'])
  })

  test('compiles only the architecture whose options have changed', async () => {
    const command = (value: number) => `${UNIVERSAL} -Xarch_x86_64 -DWHICH=3 -Xarch_arm64 -DWHICH=${value} -c which.c`
    await project.compare(command(4))
    assert.deepEqual(kindsOf(await project.compare(command(5))), ['cache', 'remote'])
  })

  test('takes its deployment target from the environment', async () => {
    const command = 'clang-19 --target=arm64-apple-darwin -arch x86_64 -arch arm64 -c a.c'
    assert.deepEqual(await project.compare(command, { env: { MACOSX_DEPLOYMENT_TARGET: '12.0' } }), REMOTE)
  })

  test('needs no lipo if it names only one', async () => {
    const command = `${CLANG} -arch arm64 -arch arm64 -Xarch_arm64 -DWHICH=2 -MD -c which.c`
    assert.deepEqual(await project.compare(command, { bin: 'none' }), ['remote worker'])
  })

  for (const stderr of ['pipe', 'terminal'] as const) {
    test(`prints the warnings of each architecture in turn, to a ${stderr}`, async () => {
      const prints = /unused variable.*1 warning generated.*on arm.*2 warnings generated/s
      assert.deepEqual(await project.compare(`${UNIVERSAL} -Wall -c warns.c`, { stderr, prints }), REMOTE)
    })
  }

  for (const [name, options] of Object.entries({
    'the first architecture': '-Xarch_x86_64 -DFAILS',
    'the second architecture': '-Xarch_arm64 -DFAILS',
    both: '-DFAILS',
    'the first one before it reads the source': '-Xarch_x86_64 -std=c++17',
  })) {
    test(`fails like the plain call for ${name}`, async () => {
      const init = { exitCode: 1, prints: /error: / }
      assert.deepEqual(await project.compare(`${UNIVERSAL} ${options} -Wall -MD -c fails.c`, init), AS_ONE)
    })
  }

  for (const [name, options, init] of [
    ['a warning of the driver', '-Xarch_i386 -O2 -c a.c', { prints: /argument unused/ }],
    ['an unknown architecture', '-arch none -c a.c', { exitCode: 1, prints: /invalid arch name/ }],
    ['assembly as its output', '-S a.c', { exitCode: 1, prints: /multiple -arch options/ }],
    ['assembly that is preprocessed', '-c asm.S', {}],
    ['a file of diagnostics', '--serialize-diagnostics a.dia -c a.c', {}],
    ['a dependency file for one architecture', '-Xarch_x86_64 -MD -c a.c', {}],
    ['a recorded command line', '-g -grecord-command-line -c a.c', {}],
  ] as const) {
    test(`runs untouched with ${name}`, async () => {
      assert.deepEqual(await project.compare(`${UNIVERSAL} ${options}`, init), AS_ONE)
    })
  }

  test('is joined by the lipo that the driver finds now, and ends as plain if that fails', async () => {
    const command = `${UNIVERSAL} -O1 -MD -c a.c`
    project.write('other/lipo', `#!/bin/sh\n${LIPO} "$@" && echo more >> "$3"\n`, 0o755)
    project.write('broken/lipo', '#!/bin/sh\necho no room >&2; exit 3\n', 0o755)
    assert.deepEqual(await project.compare(command), REMOTE)
    assert.deepEqual(kindsOf(await project.compare(command, { bin: 'other' })), ['cache', 'cache'])
    const failing = { bin: 'broken', exitCode: 3, prints: /no room.*lipo command failed/s }
    assert.deepEqual(await project.compare(command, failing), AS_ONE)
  })

  test('leaves nothing behind when it is interrupted', async () => {
    const begun = join(project.root, 'begun')
    project.write('slow/lipo', `#!/bin/sh\ntouch ${begun}; exec sleep 600\n`, 0o755)
    const argv = [HGBUILD, ...`${UNIVERSAL} -O3 -c a.c`.split(' ')]
    const running = startCommand(argv, project.options({ bin: 'slow' }))
    await eventually('lipo runs', WITHIN_MS, async () => existsSync(begun))
    assert.equal(readdirSync(project.cwd).filter((name) => name.startsWith('.hg-')).length, 2)
    running.kill('SIGINT')
    await running.ended
    assert.deepEqual(project.takeOutputs(), {})
  })

  test('passes --verify', async () => {
    const { exitCode, stderr } = await project.run([
      HGBUILD,
      '-v',
      '--verify',
      ...`${UNIVERSAL} -Os -MD -c a.c`.split(' '),
    ])
    assert.deepEqual([exitCode, placesIn(stderr)], [0, REMOTE], stderr)
  })

  test('stays on this machine if its response file is in a local-only directory', async () => {
    project.write(`marked/${MARKER_NAME}`, '')
    project.write('marked/options', '-DSECRET=1 -O3\n')
    await nextFileTime()
    const places = await project.compare(`${UNIVERSAL} @../marked/options -MD -c a.c`)
    assert.deepEqual(kindsOf(places), ['local', 'local'])
  })

  for (const when of ['before', 'after']) {
    test(`has a private object if one architecture reads a header that is marked ${when} the compile`, async () => {
      const mark = () => project.write(`${when}/${MARKER_NAME}`, '')
      const places = async (command: string) =>
        placesIn((await runCommand([HGBUILD, '-v', ...command.split(' ')], project.options())).stderr)
      project.write(`${when}/secret.h`, `int secret_${when};\n`)
      project.write(`use/${when}.c`, `#ifndef __aarch64__\n#include "../${when}/secret.h"\n#endif\n`)
      project.write(`use/embeds-${when}.c`, `const char object[] = {\n#embed "${when}.o"\n};\n`)
      if (when === 'before') mark()
      await nextFileTime()
      const compiled = await places(`${UNIVERSAL} -c ../use/${when}.c -o ../use/${when}.o`)
      assert.deepEqual(kindsOf(compiled), when === 'before' ? ['local', 'local'] : ['remote', 'remote'])
      mark()
      await nextFileTime()
      const [place = ''] = await places(`${CLANG} -std=c23 -c ../use/embeds-${when}.c -o ../use/embeds.o`)
      assert.match(place, /^local (?:local-only|private-input)$/)
    })
  }

  test('like one with several sources, has objects that a later marker covers', async () => {
    const places = async (command: string) =>
      placesIn((await runCommand([HGBUILD, '-v', ...command.split(' ')], project.options())).stderr)
    for (const name of ['first', 'second']) project.write(`several/${name}.c`, `int ${name};\n`)
    project.write('use/embeds-first.c', 'const char object[] = {\n#embed "../src/first.o"\n};\n')
    await nextFileTime()
    assert.deepEqual(kindsOf(await places(`${CLANG} -c ../several/first.c ../several/second.c`)), ['remote', 'remote'])
    project.write(`several/${MARKER_NAME}`, '')
    await nextFileTime()
    const embeds = `${CLANG} -std=c23 -c ../use/embeds-first.c -o ../use/embeds.o`
    assert.deepEqual(await places(embeds), ['local local-only'])
    project.takeOutputs()
  })
})

test('each architecture is compiled locally and cached if the worker lacks the compiler', {
  skip: skip || labMissing(),
}, async (t) => {
  const project = new Project()
  undo(t, () => project.remove())
  const worker = await startLoopbackNode(project.root, 'worker', { prefix: withoutCompilers([]) })
  undo(t, () => stopLoopbackNodes([worker]))
  const client = await startLoopbackNode(project.root, 'client', { others: [worker], flags: ['--no-ship-toolchains'] })
  undo(t, () => stopLoopbackNodes([client]))
  const { HG_HOME = '' } = client.env
  project.nodeEnv = { HG_HOME }
  const command = `${UNIVERSAL} -g -Wall -MD -c fails.c`
  const init = { prints: /2 warnings generated/ }
  assert.deepEqual(await project.compare(command, init), ['local no-toolchain', 'local no-toolchain'])
  await flushCalls(client)
  assert.deepEqual(await project.compare(command, init), ['cache local', 'cache local'])
})
