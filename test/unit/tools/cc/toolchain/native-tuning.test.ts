import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { QUERY_RETRY_MS } from '../../../../../src/base/limits/limits.ts'
import { Queries } from '../../../../../src/toolchain/queries.ts'
import type { CompilerFamily, ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import { Drivers } from '../../../../../src/tools/cc/toolchain/drivers.ts'
import { NativeTuning } from '../../../../../src/tools/cc/toolchain/native-tuning.ts'

const GCC_NATIVE =
  ' /usr/lib/gcc/12/cc1 -quiet /dev/null "-march=znver3" -mavx -mno-hle --param "l1-cache-size=32" "-mtune=znver3" -quiet -dumpbase null'
const GCC_CONCRETE =
  ' /usr/lib/gcc/12/cc1 -quiet /dev/null -quiet -dumpbase null "-march=znver3" -mavx -mno-hle "-mtune=znver3" --param "l1-cache-size=32"'
const CLANG_NATIVE =
  ' "/usr/bin/clang" "-cc1" "-target-cpu" "znver3" "-target-feature" "+64bit" "-target-feature" "+avx" "-target-feature" "-hle"'
const CLANG_CONCRETE =
  ' "/usr/bin/clang" "-cc1" "-target-cpu" "znver3" "-target-feature" "-hle" "-target-feature" "+avx" "-tune-cpu" "generic"'

describe('tuning for this processor', () => {
  test('gcc gets the options that its driver detected, before all others', async () => {
    const { concrete } = bench('gcc', GCC_NATIVE, GCC_CONCRETE)
    assert.deepEqual(await concrete('-O2', '-march=native', '-mno-avx', '-c', 'a.c'), [
      ...['-march=znver3', '-mavx', '-mno-hle', '--param', 'l1-cache-size=32', '-mtune=znver3'],
      ...['-O2', '-mno-avx', '-c', 'a.c'],
    ])
  })

  test('clang is given the processor and each feature, but for those that have no option', async () => {
    const { concrete } = bench('clang', CLANG_NATIVE, CLANG_CONCRETE.replace(' "-tune-cpu" "generic"', ''))
    assert.deepEqual(await concrete('-march=native', '-g', '-c', 'a.c'), [
      ...['-march=znver3', '-mavx', '-mno-hle', '-g', '-c', 'a.c'],
    ])
  })

  test('features that the driver rejects or warns about are passed to -cc1', async () => {
    const native = `${CLANG_NATIVE} "-target-feature" "-egpr"`
    const told = (warning: string) => (argv: readonly string[]) =>
      argv.includes('-Xclang') ? native : warning + native
    const line = ['-march=native', '-c', 'a.c']
    assert.deepEqual(await bench('clang', native, told('')).concrete(...line), [
      ...['-march=znver3', '-mavx', '-mno-hle', '-mno-apx-features=egpr', '-c', 'a.c'],
    ])
    assert.deepEqual(await bench('clang', native, told("clang: warning: 'avx' is deprecated\n")).concrete(...line), [
      '-march=znver3',
      ...['+avx', '-hle', '-egpr'].flatMap((feature) => ['-Xclang', '-target-feature', '-Xclang', feature]),
      ...['-c', 'a.c'],
    ])
  })

  test('every query has each option with its value, and the replacement is confirmed with all options', async () => {
    const { concrete, asked } = bench('clang', CLANG_NATIVE, CLANG_NATIVE)
    await concrete('-O2', '-mllvm', '-inline-threshold=500', '-march=native', '-m64', '-c', 'a.cc')
    for (const argv of asked) assert.match(argv.join(' '), / -mllvm -inline-threshold=500 /)
    assert.match(asked.at(-1)?.join(' ') ?? '', /-march=znver3 .* -O2 .* -x c\+\+ /)
  })

  test('each compiler is asked once for the same options', async () => {
    const { concrete, asked } = bench('gcc', GCC_NATIVE, GCC_CONCRETE)
    await Promise.all([concrete('-march=native', 'a.c'), concrete('-march=native', 'b.c')])
    await concrete('-march=native', '-DC', '-I', 'c', 'c.c')
    assert.equal(asked.length, 3)
    await concrete('-march=native', '-mno-sse', 'c.c')
    assert.equal(asked.length, 6)
  })

  test('a compiler that did not answer in time is asked again after a while', async () => {
    const { concrete, machine } = bench('gcc', GCC_NATIVE, GCC_CONCRETE)
    const line = ['-march=native', '-c', 'a.c']
    machine.isBusy = true
    assert.deepEqual(await concrete(...line), line)
    machine.isBusy = false
    assert.deepEqual(await concrete(...line), line)
    machine.now += QUERY_RETRY_MS
    assert.equal((await concrete(...line))[0], '-march=znver3')
  })

  test('nothing changes where the result would not be the same', async () => {
    const { concrete, asked } = bench('gcc', GCC_NATIVE, GCC_CONCRETE)
    for (const line of [
      '-O2 -c a.c',
      '-march=native -g -c a.c',
      '@debug -march=native -c a.c',
      '@processor -march=native -c a.c',
      '-Xlinker -march=native -c a.c',
      '-march=native -S -emit-llvm a.c',
      '-march=native -flto -c a.c',
      '-march=native -fverbose-asm -S a.c',
      '-march=native -march=native -c a.c',
      '-march=native+crypto -c a.c',
    ]) {
      assert.deepEqual(await concrete(...line.split(' ')), line.split(' '))
    }
    assert.deepEqual(asked, [])
    const without = await concrete('-march=native', '-g', '-gno-record-gcc-switches', '-c', 'a.c')
    assert.equal(without[0], '-march=znver3')
  })

  test('nothing changes if the compiler does not answer or interprets the replacement differently', async () => {
    const line = ['-march=native', '-c', 'a.c']
    const bad: readonly (readonly [string, string])[] = [
      ['', ''],
      [GCC_NATIVE, ''],
      [`${GCC_NATIVE}\n as -msse2avx`, `${GCC_CONCRETE}\n as`],
      [GCC_NATIVE, `${GCC_CONCRETE} -fother`],
      [GCC_NATIVE, GCC_CONCRETE.replace('-mavx', '-mavx2')],
      [GCC_NATIVE.replace('-mavx', '-fplugin=x'), GCC_CONCRETE],
    ]
    for (const answers of bad) {
      assert.deepEqual(await bench('gcc', ...answers).concrete(...line), line)
    }
    assert.deepEqual(await bench('clang', CLANG_NATIVE, CLANG_CONCRETE).concrete(...line), line)
  })
})

function bench(family: CompilerFamily, native: string, concrete: string | ((argv: readonly string[]) => string)) {
  const asked: (readonly string[])[] = []
  const machine = { now: 0, isBusy: false }
  const clock = { now: () => machine.now, wallTime: () => 0 }
  const queries = new Queries({
    clock,
    processes: {
      ask: async (argv) => {
        asked.push(argv)
        if (machine.isBusy) return undefined
        const isNative = argv.some((word) => word.endsWith('=native'))
        const said = isNative ? native : typeof concrete === 'string' ? concrete : concrete(argv)
        return { exitCode: 0, stdout: '', stderr: `Target: x\n${said}\n` }
      },
    },
  })
  const files = { read: (path: string) => Buffer.from(path === '/w/debug' ? '-g' : '-march=core2') }
  const tuning = new NativeTuning({ drivers: new Drivers({ clock, queries }), files })
  const toolchain = { id: '1'.repeat(64) as ToolchainId, family, driver: '/usr/bin/cc' }
  const call = { toolchain, compiler: '/usr/bin/cc', cwd: '/w' }
  return { asked, machine, concrete: async (...args: string[]) => tuning.concrete({ ...call, args }) }
}
