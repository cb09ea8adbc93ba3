import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { HEAP_FLAGS, packageFolder } from '../../../../src/cli/package-folder.ts'

const SETTINGS_FILE = join(packageFolder, 'src', 'cli', 'nodes', 'v8-settings.ts')
/** Far more buffers than V8 lets be by themselves, each forgotten at once. */
const BUFFERS = 'for (let i = 0; i < 4_000; i += 1) Buffer.allocUnsafeSlow(100_000)'
const LARGE_MACHINE_BYTES = 8 * 2 ** 30
const SMALL_MACHINE_BYTES = 4 * 2 ** 30

/** What V8 traces of `script`, run behind a call of `tuneV8` with those arguments; behind none without. */
function trace(flag: string, script: string, settings?: readonly [version?: string, memoryBytes?: number]) {
  const call = settings === undefined ? '' : `tuneV8(${settings.map((value) => JSON.stringify(value)).join()})`
  const module = `import { tuneV8 } from ${JSON.stringify(pathToFileURL(SETTINGS_FILE))}\n${call}\n${script}`
  const args = [flag, ...HEAP_FLAGS, '--input-type=module', '--eval', module]
  return spawnSync(process.execPath, args, { encoding: 'utf8' })
}

/** How often the whole heap is searched while many buffers come and go. */
function searches(settings?: Parameters<typeof trace>[2]): number {
  return trace('--trace-gc', BUFFERS, settings).stdout.match(/Mark-Compact/g)?.length ?? 0
}

const { v8 } = process.versions
const skip = !v8.startsWith('14.') && 'this V8 has no such flags'

test('buffers that come and go do not have the whole heap searched', { skip }, () => {
  assert.ok(searches() > 0)
  assert.equal(searches([v8, LARGE_MACHINE_BYTES]), 0)
})

test('a small machine lets them be searched for, and keeps its memory', () => {
  assert.ok(searches([v8, SMALL_MACHINE_BYTES]) > 0)
})

test('garbage is collected before the heap has grown to a multiple of its live data', () => {
  // Incremental marking depends on timing. Without it, V8 checks its limit only when it allocates in the old generation.
  const script = `process.getBuiltinModule('node:v8').setFlagsFromString('--allocation-site-pretenuring')
    const kept = []
    let peak = 0
    for (let i = 0; i < 900_000; i += 1) {
      kept[i % 120_000] = new Array(125).fill(i)
      if (i % 1_000 === 0) peak = Math.max(peak, process.memoryUsage().heapUsed)
    }
    console.log(peak)`
  const liveBytes = 120_000 * 1_050
  const peak = Number(trace('--no-incremental-marking', script, [v8, LARGE_MACHINE_BYTES]).stdout)
  assert.ok(peak > liveBytes && peak < 1.8 * liveBytes, `${peak} bytes`)
})

test('objects start in the young generation, even if those from the same place have survived', { skip }, () => {
  const script = 'const kept = []; for (let i = 0; i < 60_000; i += 1) kept[i] = new Array(125).fill(i)'
  const decisions = (settings?: Parameters<typeof trace>[2]) =>
    trace('--trace-pretenuring-statistics', script, settings).stdout
  assert.match(decisions(), /=> tenure/)
  assert.doesNotMatch(decisions([v8, LARGE_MACHINE_BYTES]), /=> tenure/)
})

test('a later V8, whose flags are unknown, keeps its defaults and prints nothing', () => {
  const settings = ['15.0.0', LARGE_MACHINE_BYTES] as const
  assert.ok(searches(settings) > 0)
  assert.equal(trace('--trace-gc', BUFFERS, settings).stderr, '')
})
