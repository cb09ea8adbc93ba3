import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { compileNative, type NativeTarget } from './compile-native.ts'
import { buildNativePrograms } from './native-programs.ts'
import { zigHere } from './packages/zig.ts'

// Builds all C sources with warnings as errors, for each system whose compiler is installed.
// An installation never does this, because a newer compiler's warning would cost the user a program.

const PACKAGE = join(import.meta.dirname, '..')

const COMPILERS: readonly (readonly [NodeJS.Platform, string, ...string[]])[] = [
  [process.platform, 'gcc'],
  [process.platform, 'clang'],
  ['linux', 'aarch64-linux-gnu-gcc'],
  ['win32', 'x86_64-w64-mingw32-gcc'],
  ['darwin', zigHere() ?? 'zig', 'cc', '-target', 'aarch64-macos'],
]

/** The sources that are not part of the package. Those of the tests are for Linux, except those that run under Wine. */
const OTHER_SOURCES = ['examples/*/src/*.c', ...(process.platform === 'linux' ? ['test/**/*.c'] : [])]
const FOR_WINE = ['test/lab/pc/clang.c', 'test/integration/windows/*.c']
const OTHER_FLAGS = [
  '-c',
  '-std=gnu11',
  `-I${join(PACKAGE, 'examples/hello-mesh/include')}`,
  '-DCORES=1',
  '-DTOOLS=""',
  '-DRUNS=""',
  '-DARGV0=""',
  '-DCLANG=""',
]

const folder = mkdtempSync(join(tmpdir(), 'hg-native-'))
try {
  for (const [index, [platform, program, ...args]] of COMPILERS.entries()) {
    const isInstalled = spawnSync(program, [...args, '--version']).status === 0
    console.log(`${platform}, ${program}${isInstalled ? '' : ': not installed'}`)
    if (!isInstalled) continue
    const strict = [[program, ...args, '-Werror']]
    const target: NativeTarget = { platform, compilers: { program: strict, library: strict } }
    await buildNativePrograms(PACKAGE, folder, report, target)
    for (const source of index === 0 ? globSync(OTHER_SOURCES, { cwd: PACKAGE, exclude: FOR_WINE }) : [])
      report(await compileNative([...OTHER_FLAGS, join(PACKAGE, source)], join(folder, 'other.o'), 'program', target))
  }
} finally {
  rmSync(folder, { recursive: true, force: true })
}

function report(failure: string | undefined): void {
  if (failure === undefined) return
  console.error(`error: ${failure}`)
  process.exitCode = 1
}
