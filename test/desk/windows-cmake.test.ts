import assert from 'node:assert/strict'
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, win32 } from 'node:path'
import { after, before, suite, test } from 'node:test'
import type { JobStatus } from '../../src/status/job-listing.ts'
import type { WorkerStatus } from '../../src/status/snapshot.ts'
import { WindowsMachine, windowsMissing } from '../integration/windows/wine.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import { programsMissing } from '../lab/support.ts'
import { installWindowsClang } from '../lab/windows-clang.ts'
import { CURRENT_LLVM } from '../setup/current-llvm.ts'
import { windowsCmake } from '../setup/windows-cmake.ts'
import { windowsCxxCompiler } from '../setup/windows-compiler.ts'

const START_MS = 120_000

/** The stand-in for clang cannot link, and has no headers but those that INCLUDE names. */
const FILES = {
  'CMakeLists.txt': `cmake_minimum_required(VERSION 3.25)
set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
project(hello C CXX)
add_library(parts OBJECT answer.c main.cpp)
target_compile_definitions(parts PRIVATE TREE=\${TREE})
if(MINGW)
  add_executable(hello $<TARGET_OBJECTS:parts>)
  cmake_path(GET CMAKE_CXX_COMPILER PARENT_PATH bin)
  file(COPY \${bin}/libstdc++-6.dll DESTINATION .)
else()
  target_compile_options(parts PRIVATE -mno-incremental-linker-compatible) # Objects would have a timestamp.
endif()
`,
  'answer.c': '#include <stdio.h>\nconst int tree = TREE;\nint answer(void) { return 41 - EOF; }\n',
  'main.cpp': `#include <stdio.h>
extern "C" int answer();
int main() { try { throw answer(); } catch (int value) { return printf("%d\\n", value) < -TREE; } }
`,
  'Kits 1/stdio.h': header(-1),
  'Kits 2/stdio.h': header(-2),
}

const LAUNCHERS = '-DCMAKE_C_COMPILER_LAUNCHER=hgbuild -DCMAKE_CXX_COMPILER_LAUNCHER=hgbuild'
const GCC = '-DCMAKE_C_COMPILER=gcc -DCMAKE_CXX_COMPILER=g++'
const CLANG =
  '-DCMAKE_C_COMPILER=clang -DCMAKE_CXX_COMPILER=clang++ -DCMAKE_AR=X:/bin/ar.exe -DCMAKE_RC_COMPILER=windres'
/** As in a developer prompt of Visual Studio. */
const PROMPT = { INCLUDE: 'X:\\work\\Kits 1;X:\\work\\Kits 2' }

const skip = windowsMissing() || programsMissing('x86_64-w64-mingw32-gcc', `clang-${CURRENT_LLVM}`, 'zstd')

suite('CMake and ninja for Windows', { skip }, () => {
  let windows: WindowsMachine
  let worker: string

  before(async () => {
    windows = await WindowsMachine.make({ gcc: windowsCxxCompiler() })
    await installWindowsClang(windows.programFiles)
    windows.path.push(...windowsCmake().map((root) => win32.join('Z:', root, 'bin')), 'C:\\Program Files\\LLVM\\bin')
    for (const [name, text] of Object.entries(FILES)) write(name, text)
    windows.makeMembers('worker', 'client')
    windows.start('hg node start --name worker --port 26220 --http-port 26221', 'worker')
    windows.start(
      'hg node start --name client --port 26222 --http-port 26223 --slots 0 --peer 127.0.0.1:26220',
      'client',
    )
    await eventually(
      'both nodes run',
      START_MS,
      () => windows.logs().match(/is running/g)?.length === 2 || new NotYet(windows.logs()),
    )
    for (const node of ['worker', 'client']) await windows.flush(node)
    worker = await eventually('the client sees the worker', START_MS, async () => {
      const { peers }: { peers: readonly WorkerStatus[] } = JSON.parse(await run('hg peers --json'))
      return peers.find(({ name }) => name === 'worker')?.id
    })
  })
  after(() => windows.remove())

  const setups = [
    ['MinGW under hgbuild', 'hgbuild', GCC],
    ['MinGW behind the compiler launcher', '', `${GCC} ${LAUNCHERS}`],
    ['clang under hgbuild', 'hgbuild', CLANG],
    ['clang behind the compiler launcher', '', `${CLANG} ${LAUNCHERS}`],
  ] as const
  for (const [number, [title, prefix, options]] of setups.entries()) {
    test(`${title} compiles on a peer, and then from the cache`, async () => {
      const tree = `build-${number}`
      await run(`${prefix} cmake -B ${tree} -G Ninja -DCMAKE_BUILD_TYPE=Release -DTREE=${number} ${options}`)
      const plain = await compilePlainly(tree)
      assert.equal(plain.length, 2)
      for (const [place, env] of [
        ['worker', { HG_PEER: worker }],
        ['cache', {}],
      ] as const) {
        await run(`${prefix} cmake --build ${tree}`, env)
        await assertCompiled(2, place)
        assert.match(await run(`ninja -C ${tree} -t deps`), /answer\.c\.obj: .*VALID.*stdio\.h/s)
        assert.deepEqual(takeObjects(tree), plain)
      }
      if (options.startsWith(GCC)) assert.equal(await run(`${tree}\\hello.exe`), '42\n')
      else
        assert.match(
          read(`${tree}/CMakeFiles/rules.ninja`).toString(),
          /\\CLAN\w*~\w+\.EXE /,
          'clang++ has a short name',
        )
    })
  }

  test('a cached compile follows INCLUDE and the headers in its directories', async () => {
    const compile = async (INCLUDE: string, place: string) => {
      const command = 'clang -DTREE=9 -mno-incremental-linker-compatible -c answer.c -o'
      await run(`${command} plain.obj && hgbuild ${command} ours.obj`, {
        INCLUDE,
        ...(place === 'worker' && { HG_PEER: worker }),
      })
      await assertCompiled(1, place)
      assert.deepEqual(read('ours.obj'), read('plain.obj'))
    }
    const other = 'X:\\work\\Kits 3;X:\\work\\Kits 2'
    for (const place of ['worker', 'cache'])
      for (const include of [PROMPT.INCLUDE, other]) await compile(include, place)
    write('Kits 3/stdio.h', header(-3))
    await compile(other, 'worker')
  })

  async function run(line: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
    const { exitCode, stdout, stderr } = await windows.run(line, 'client', { ...PROMPT, ...env })
    assert.equal(exitCode, 0, `${line}\n${stdout}${stderr}`)
    return stdout
  }

  /** Runs a build tree's compiles with the real compilers, and takes their objects. */
  async function compilePlainly(tree: string): Promise<readonly Buffer[]> {
    const commands = await run(`ninja -C ${tree} -t commands parts`)
    const [c, cxx] = commands.includes('-Xclang') ? ['clang', 'clang++'] : ['gcc', 'g++']
    for (const [args] of commands.matchAll(/ -DTREE=.*/g))
      await run(`cd ${tree} & ${args.endsWith('.c') ? c : cxx}${args}`)
    return takeObjects(tree)
  }

  /** Asserts where the last compiles ran, and that their keys came from the include scanner. */
  async function assertCompiled(count: number, place: string): Promise<void> {
    await windows.flush('client')
    const { jobs }: { jobs: readonly JobStatus[] } = JSON.parse(await run('hg jobs --json'))
    const last = jobs
      .filter(({ compile }) => compile)
      .sort((a, b) => a.startedAt - b.startedAt)
      .slice(-count)
    const places = last.map(({ cache, peer, noTree }) => noTree ?? (cache === null ? peer : 'cache'))
    assert.deepEqual(places, Array(count).fill(place), JSON.stringify(jobs))
  }

  function takeObjects(tree: string): readonly Buffer[] {
    const names = globSync(`${tree}/CMakeFiles/parts.dir/*.obj`, { cwd: windows.work }).sort()
    const objects = names.map(read)
    for (const name of names) rmSync(join(windows.work, name))
    return objects
  }

  function read(name: string): Buffer {
    return readFileSync(join(windows.work, name))
  }

  function write(name: string, text: string): void {
    mkdirSync(dirname(join(windows.work, name)), { recursive: true })
    writeFileSync(join(windows.work, name), text)
  }
})

function header(eof: number): string {
  return `#define EOF (${eof})\nint printf(const char *, ...);\n`
}
