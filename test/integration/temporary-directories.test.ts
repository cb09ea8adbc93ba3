import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { findInPath } from '../../src/toolchain/toolchain-driver.ts'
import { runCommand } from '../lab/command.ts'
import { flushCalls } from '../lab/nodes.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

// Package managers put the sources and the build dependencies into new directories for each build.

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const HIT = 'cache local'
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-temporary-')))
let mesh: OracleMesh
before(async () => {
  mesh = await startOracleMesh('alone')
})
after(async () => {
  await mesh?.stop()
  rmSync(root, { recursive: true, force: true })
})

/** Like Python.h, it stays in its place. */
const RUNTIME = '#define HERE __FILE__\n#define TEXT(x) #x\n#define QUOTED(x) TEXT(x)\n'

interface Package {
  /** The compiler and its options, with `@` for the dependency's directory. */
  readonly command: string
  /** The body of a function in the dependency's header. */
  readonly body?: string
  readonly runtime?: string
}

/** Returns a function that unpacks the package into directories with a given name. */
function packageOf({ command, body = 'return 1;', runtime = '' }: Package) {
  const top = mkdtempSync(join(root, 'case-'))
  const write = (directory: string, name: string, text: string) => {
    mkdirSync(join(top, directory), { recursive: true })
    writeFileSync(join(top, directory, name), `${text}\n`)
    return join(top, directory)
  }
  const fixed = write('runtime', 'runtime.h', RUNTIME + runtime)
  return (name: string) => {
    const dependency = write(name, 'dep.h', `static int dep(int n) {\n${body}\n}`)
    const source = `// ${top}\n#include <runtime.h>\n#include <dep.h>\nint f(int n) { return dep(n); }`
    const cwd = write(`source-${name}`, 'a.c', source)
    const argv = [
      ...command.replaceAll('@', dependency).split(' '),
      '-O2',
      `-I${dependency}`,
      `-I${fixed}`,
      '-c',
      'a.c',
    ]
    const run = async (...prefix: readonly string[]) => {
      const ended = await runCommand([...prefix, ...argv], { cwd, env: { ...machineEnvironment(), ...mesh.env } })
      assert.equal(ended.exitCode, 0, ended.stderr)
      return { object: readFileSync(join(cwd, 'a.o'), 'latin1'), place: /^\[(.*?)\]/m.exec(ended.stderr)?.[1] }
    }
    return async (...options: readonly string[]) => {
      const [plain, ours] = [await run(), await run(HGBUILD, '-v', ...options)]
      await flushCalls(mesh)
      return { ...ours, isExact: ours.object === plain.object }
    }
  }
}

async function builtTwice(given: Package, prefix = 'pip-build-env-', ...options: readonly string[]) {
  const unpack = packageOf(given)
  const first = await unpack(`${prefix}a`)(...options)
  const { place, isExact, object } = await unpack(`${prefix}much-longer`)(...options)
  return { isHit: place === HIT, isExact, isSame: object === first.object }
}

const REUSED = { isHit: true, isExact: true, isSame: true }
const COMPILED = { isHit: false, isExact: true, isSame: false }

const HASH = 'constexpr unsigned hash(const char *s) { return *s ? *s + 31 * hash(s + 1) : 0; }\n'
const LOOP = 'for (int i = 0; i < n; i++) g(i);\nreturn 0;'

/** C++ whose object depends on the dependency's path, and does not contain it. */
const HIDDEN_USES: Readonly<Record<string, Omit<Package, 'command'> & { options?: string; only?: string }>> = {
  'the length of __FILE__': { body: 'return sizeof HERE;' },
  'a letter of it': { body: 'return HERE[sizeof HERE - 8];' },
  'a hash of it': { runtime: HASH, body: 'constexpr unsigned h = hash(HERE); return h;' },
  'its quoted form': { body: 'return sizeof QUOTED(HERE);' },
  'a macro of the command line': { options: '-DSIZE=sizeof(__FILE__)', body: 'return SIZE;' },
  'a line that looks like a marker': { body: 'return sizeof R"(\n# 1 ")" HERE\n;' },
  '__builtin_FILE as a default argument': {
    runtime: `${HASH}constexpr unsigned caller(const char *s = __builtin_FILE()) { return hash(s); }`,
    body: 'constexpr unsigned h = caller(); return h;',
  },
  source_location: {
    runtime: `#include <source_location>\n${HASH}using Place = std::source_location;`,
    body: 'constexpr unsigned h = hash(Place::current().file_name()); return h;',
  },
  'an OpenMP clause': {
    options: '-fopenmp',
    runtime: 'void g(int);',
    body: `#pragma omp parallel for num_threads(sizeof HERE)\n${LOOP}`,
    only: 'gcc',
  },
  'a pragma that the preprocessor leaves alone': {
    runtime: 'void g(int);',
    body: `#pragma GCC unroll sizeof(HERE) % 4 * 2 + 2\n${LOOP}`,
    only: 'clang-19',
  },
  'the name of a lambda': {
    runtime: 'template <class T> int size(T) { return sizeof __PRETTY_FUNCTION__; }',
    body: 'return size([] {});',
    only: 'clang-19',
  },
}

for (const compiler of ['gcc', 'clang-19']) {
  const isInstalled = findInPath(compiler, (machineEnvironment()['PATH'] ?? '').split(delimiter)) !== undefined

  suite(compiler, { skip: !isInstalled && `${compiler} is not installed` }, () => {
    const cxx = `${compiler} -x c++ -std=c++20`

    test('a __FILE__ that is not expanded in a directory does not bind it', async () => {
      assert.deepEqual(await builtTwice({ command: cxx, body: '#if 0\nHERE\n#endif\nreturn 1;' }), REUSED)
      const runtime = 'const char *runtime(void) { return HERE; }'
      assert.deepEqual(await builtTwice({ command: compiler, runtime }, 'checkout-'), REUSED)
    })

    for (const [name, { options = '', only = compiler, ...use }] of Object.entries(HIDDEN_USES)) {
      if (only !== compiler) continue
      test(`each directory gets its own object: ${name}`, async () => {
        assert.deepEqual(await builtTwice({ ...use, command: `${cxx} ${options}`.trim() }), COMPILED)
      })
    }

    test('each directory gets its own object: __FILE__ in a branch that a pragma selects', async () => {
      const runtime = '#pragma GCC optimize("Os")'
      const body = '#ifdef __OPTIMIZE_SIZE__\nreturn sizeof HERE;\n#endif\nreturn 1;'
      // clang ignores the pragma.
      assert.deepEqual(await builtTwice({ command: compiler, runtime, body }), compiler === 'gcc' ? COMPILED : REUSED)
    })

    test('options for the linker bind no directory, unless a warning quotes it', async () => {
      assert.deepEqual(await builtTwice({ command: `${compiler} -Wl,--no-gc-sections -lm` }), REUSED)
      const named = await builtTwice({ command: `${compiler} -L@-lib -Wl,-rpath,@-lib` })
      assert.deepEqual(named, { ...REUSED, isHit: compiler === 'gcc' })
    })

    test('--shared-debug-info covers all directories, and only its own build', async () => {
      const unpack = packageOf({ command: `${compiler} -g` })
      const { object } = await unpack('first')('--shared-debug-info')
      const second = unpack('second')
      assert.deepEqual(await second('--shared-debug-info'), { place: HIT, object, isExact: false })
      assert.equal((await second()).isExact, true)
    })

    if (compiler !== 'gcc')
      test('--shared-debug-info covers Mach-O', async () => {
        const command = `${compiler} -g --target=arm64-apple-macos13`
        assert.deepEqual(await builtTwice({ command }, 'checkout-', '--shared-debug-info'), {
          ...REUSED,
          isExact: false,
        })
      })

    test('--shared-debug-info covers neither code, data nor split DWARF', async () => {
      for (const each of [
        { command: `${compiler} -g`, body: 'return sizeof HERE;' },
        { command: `${compiler} -g`, runtime: '#include <assert.h>', body: 'assert(n); return 1;' },
        { command: `${compiler} -g -gsplit-dwarf` },
      ])
        assert.equal((await builtTwice(each, 'checkout-', '--shared-debug-info')).isHit, false, JSON.stringify(each))
    })
  })
}
