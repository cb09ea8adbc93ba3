import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { silentLog } from '../../../../src/base/log.ts'
import type { Call } from '../../../../src/execution/calls/call.ts'
import { untouched } from '../../../../src/tools/cc/plans/parsed-compile.ts'
import { WarmUp } from '../../../../src/tools/cc/warm-up.ts'

const PROGRAMS = ['c++', 'cc', 'clang', 'gcc', 'unknown-gcc']
const skip = process.platform === 'win32' && 'there is no warm-up on Windows'

/** A warm-up that lists what it plans, and then calls `onPlan`. */
function rig(t: TestContext, onPlan: (warmUp: WarmUp) => void = () => undefined) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-warm-up-'))
  t.after(() => rmSync(folder, { recursive: true }))
  for (const name of PROGRAMS) writeFileSync(join(folder, name), '', { mode: 0o755 })
  const planned: string[] = []
  const plan = async (call: Call) => {
    const { compiler, cwd, args } = call.hello
    const [input = ''] = args
    if (existsSync(join(cwd, input))) planned.push(`${basename(compiler)} ${basename(input)}`)
    onPlan(warmUp)
    return untouched(call, { reason: 'configure-test', light: true })
  }
  const clock = { ...systemClock, sleep: async () => undefined }
  const toolchains = { knows: (path: string) => basename(path) !== 'unknown-gcc' }
  const init = { path: folder, scratchParent: folder, fileView: '' }
  const reports = { hasAny: () => false }
  const warmUp: WarmUp = new WarmUp({ clock, log: silentLog, tool: { plan }, toolchains, reports }, init)
  return { warmUp, planned, reports, files: () => readdirSync(folder).sort() }
}

test('only the first build has sample calls planned, and no file is left', { skip }, async (t) => {
  const { warmUp, planned, files } = rig(t)
  warmUp.noteCall({ args: ['-dumpmachine'] })
  await warmUp.buildBegins({})
  await warmUp.buildBegins({})
  assert.deepEqual(planned, ['gcc conftest.c', 'cc sample.c', 'cc conftest.a', 'c++ sample.cc'])
  assert.deepEqual(files(), PROGRAMS)
})

test('the samples use the compilers that the build has chosen, if the node knows them', { skip }, async (t) => {
  const { warmUp, planned } = rig(t)
  await warmUp.buildBegins({ cc: 'clang', cxx: 'unknown-gcc' })
  assert.deepEqual(planned, ['clang conftest.c', 'clang sample.c', 'clang conftest.a'])
})

test('the first compile of a build ends the warm-up', { skip }, async (t) => {
  const { warmUp, planned } = rig(t, (running) => running.noteCall({ args: ['-c', 'main.c'] }))
  await warmUp.buildBegins({})
  assert.deepEqual(planned, ['gcc conftest.c'])
})

test('nothing is planned once a launcher has served a hit by itself', { skip }, async (t) => {
  const { warmUp, planned, reports } = rig(t)
  reports.hasAny = () => true
  await warmUp.buildBegins({})
  assert.deepEqual(planned, [])
})

test('a failure ends the warm-up quietly', { skip }, async (t) => {
  const { warmUp, planned, files } = rig(t, () => assert.fail('the disk is full'))
  await warmUp.buildBegins({})
  assert.deepEqual([planned, files()], [['gcc conftest.c'], PROGRAMS])
})
