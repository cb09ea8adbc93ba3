import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { sha256 } from '../../src/base/data/digest.ts'
import { programsMissing } from '../lab/support.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const CACHED = 'cache'
const COMPILED = 'configure-test'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-random-names-')))
const DEBIAN = ['-g', '-O2', `-ffile-prefix-map=${root}=.`]
let mesh: OracleMesh
let serial = 0
before(async () => {
  mesh = await startOracleMesh('trees')
})
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

/** One configure test under new random names. */
interface Trial {
  readonly cwd: string
  readonly source: string
  readonly calls: readonly (readonly string[])[]
  readonly outputs: readonly string[]
}

function cmakeTrial(tool: string, flags: readonly string[], linkFlags: readonly string[] = []): Trial {
  const name = String(++serial).padStart(5, '0')
  const cwd = join(root, `CMakeFiles/CMakeScratch/TryCompile-x${name}`)
  const [source, object, program] = [join(cwd, 'src.c'), `CMakeFiles/cmTC_${name}.dir/src.c.o`, `cmTC_${name}`]
  const compile = [tool, ...flags, '-MD', '-MT', object, '-MF', `${object}.d`, '-o', object, '-c', source]
  const link = [tool, ...flags, object, '-o', program, ...linkFlags]
  return { cwd, source, calls: [compile, link], outputs: [object, `${object}.d`, program] }
}

function mesonTrial(tool: string, flags: readonly string[]): Trial {
  const cwd = join(root, `meson-private/tmp_${String(++serial).padStart(7, '0')}`)
  const [source, output] = [join(cwd, 'testfile.c'), join(cwd, 'output.exe')]
  return {
    cwd,
    source,
    calls: [[tool, source, ...(flags.includes('-E') ? [] : ['-o', output]), ...flags]],
    outputs: [output],
  }
}

/** Runs a trial's calls until one fails, and returns all that they printed and wrote. */
function run({ cwd, source, calls, outputs }: Trial, text: string, build?: string) {
  rmSync(cwd, { recursive: true, force: true })
  for (const output of outputs) mkdirSync(dirname(resolve(cwd, output)), { recursive: true })
  writeFileSync(source, text)
  const env = { ...machineEnvironment(), PWD: cwd, ...(build && { ...mesh.env, HG_BUILD: build }) }
  const printed = []
  for (const call of calls) {
    const [program = '', ...args] = build ? [HGBUILD, '--quiet', ...call] : call
    const { status, stdout, stderr } = spawnSync(program, args, { cwd, env, encoding: 'utf8' })
    // Drivers give the object of a call that also links a random name of their own.
    printed.push({ status, stdout, stderr: stderr.replace(/\/(?:cc\w{6}|testfile-\w{6})\.o\b/g, '/object.o') })
    if (status !== 0) break
  }
  return { printed, files: outputs.map((name) => contentOf(resolve(cwd, name))) }
}

/** A file's digest. Of debug information, only what it says counts, and a program's build ID covers its bytes. */
function contentOf(path: string) {
  if (!existsSync(path)) return undefined
  const bytes = readFileSync(path)
  if (!bytes.includes('.debug_info')) return sha256(bytes)
  const stripped = join(root, 'stripped')
  assert.equal(spawnSync('objcopy', ['--strip-debug', '-R', '.note.gnu.build-id', path, stripped]).status, 0)
  const names = bytes.toString('latin1').match(/[ -~]*(?:TryCompile-|cmTC_|meson-private)[ -~]*/g) ?? []
  return { code: sha256(readFileSync(stripped)), names: names.toSorted() }
}

/** Checks that the trial ends as it does without the node, and returns where its calls were answered. */
async function compared(trial: Trial, text: string): Promise<readonly unknown[]> {
  const build = `random-${++serial}`
  const through = run(trial, text, build)
  assert.deepEqual(through, run(trial, text))
  const jobs = await mesh.jobsOf(build)
  assert.equal(jobs.length, through.printed.length)
  return jobs.map(({ cache, reason }) => (cache === null ? reason : CACHED))
}

/** Checks that a test is compiled, and then comes from the cache under new names. */
async function assertCached(trial: () => Trial, text: string): Promise<void> {
  assert.equal((await compared(trial(), text))[0], COMPILED)
  assert.deepEqual(new Set(await compared(trial(), text)), new Set([CACHED]))
}

const SOURCES = {
  'passes with a warning': '#include <stdio.h>\n#warning look\nint main(void) { return puts("a"); }\n',
  'has an error': 'int main(void) { return error; }\n',
  'lacks a header': 'int before;\n#include <nowhere.h>\n',
  'lacks a function': 'char nowhere(void);\nint main(void) { return nowhere(); }\n',
}

for (const tool of ['gcc', 'clang']) {
  describe(`under other random names, ${tool} need not run for a test that`, () => {
    for (const [what, text] of Object.entries(SOURCES)) {
      test(`${what}, in CMake`, () => assertCached(() => cmakeTrial(tool, DEBIAN), text))
      test(`${what}, in Meson`, () => assertCached(() => mesonTrial(tool, DEBIAN), text))
    }
    test('is preprocessed', () => assertCached(() => mesonTrial(tool, ['-g', '-E']), 'const char *name = __FILE__;\n'))
    test('fails in the preprocessor', () =>
      assertCached(() => mesonTrial(tool, ['-E', '-P']), SOURCES['lacks a header']))
    test('has an unknown option', () =>
      assertCached(() => mesonTrial(tool, ['-Werror', '-Wnowhere', '-c']), 'int a;\n'))
  })
}

describe('a test is compiled every time if', () => {
  const cases: Readonly<Record<string, readonly [flags: readonly string[], text: string]>> = {
    'its data has the name': [[], '#include <assert.h>\nint main(int count, char **words) { assert(count); }\n'],
    'it computes with the name': [['-O2'], 'int main(void) { return __FILE__[sizeof __FILE__ - 13]; }\n'],
    'its debug information is compressed': [
      ['-g', '-Wl,--compress-debug-sections=zlib'],
      'int main(void) { return 0; }\n',
    ],
  }
  for (const [what, [flags, text]] of Object.entries(cases)) {
    test(what, async () => {
      for (let time = 0; time < 3; time += 1)
        assert.deepEqual(await compared(mesonTrial('gcc', flags), text), [COMPILED])
    })
  }
})

test("the projects that CMake's modules build are configure tests", { skip: programsMissing('cmake') }, async () => {
  const [cwd, build] = [mkdtempSync(join(root, 'project-')), `random-${++serial}`]
  const lines = ['cmake_minimum_required(VERSION 3.13)', 'project(a C)', 'include(CheckIPOSupported)']
  writeFileSync(join(cwd, 'CMakeLists.txt'), [...lines, 'check_ipo_supported()\n'].join('\n'))
  const env = { ...machineEnvironment(), ...mesh.env, PWD: cwd, HG_BUILD: build }
  const { status, stderr } = spawnSync(HGBUILD, ['cmake', '-B', 'build'], { cwd, env, encoding: 'utf8' })
  assert.equal(status, 0, stderr)
  assert.ok(existsSync(join(cwd, 'build/CMakeFiles/_CMakeLTOTest-C/bin/boo')))
  const jobs = await mesh.jobsOf(build)
  assert.ok(jobs.some(({ reason }) => reason === COMPILED))
  assert.deepEqual(
    jobs.flatMap(({ compile, subject }) => (compile ? subject : [])),
    [],
  )
})

test("CMake's link runs again when a library has changed", async () => {
  const library = (name: string) => {
    writeFileSync(join(root, 'library.c'), `int ${name}(void) { return 0; }\n`)
    assert.equal(spawnSync('gcc', ['-shared', '-fPIC', '-o', 'libown.so', 'library.c'], { cwd: root }).status, 0)
  }
  const trial = () => cmakeTrial('gcc', DEBIAN, [`-L${root}`, '-lown'])
  const text = 'int wanted(void);\nint main(void) { return wanted(); }\n'
  library('other')
  await assertCached(trial, text)
  library('wanted')
  assert.deepEqual((await compared(trial(), text)).toSorted(), [CACHED, COMPILED])
})

test('text and messages that go to one file keep their order', () => {
  const merged = (): Trial => {
    const { calls, ...trial } = mesonTrial('gcc', ['-E'])
    return { ...trial, calls: calls.map((call) => ['sh', '-c', '"$@" 2>&1', 'sh', ...call]) }
  }
  for (let time = 0; time < 2; time += 1) {
    const trial = merged()
    assert.deepEqual(run(trial, '#warning look\nint a;\n', `random-${++serial}`), run(trial, '#warning look\nint a;\n'))
  }
})

for (const tool of ['gcc', 'clang-19']) {
  test(`${tool}: Kbuild's test of an option is cached, whatever its process ID`, async () => {
    const cwd = join(root, `kbuild-${tool}`)
    let pid = 8
    const trial = (...flags: readonly string[]): Trial => {
      pid = 3 * pid + 1
      const output = `.tmp_${pid}/tmp`
      const call = [tool, '-Werror', ...flags, '-c', '-x', 'c', '/dev/null', '-o', output]
      return { cwd, source: join(cwd, 'forced.h'), calls: [call], outputs: [output] }
    }
    await assertCached(() => trial('-g', '-fno-pic'), '')
    pid = 8
    await assertCached(() => trial('-include', 'forced.h'), 'int one;\n')
    assert.deepEqual(await compared(trial('-include', 'forced.h'), 'int two;\n'), [COMPILED])
  })
}
