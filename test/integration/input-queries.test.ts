import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Spawners } from '../../src/agent/spawners.ts'
import { Slots } from '../../src/base/async/slots.ts'
import { systemClock } from '../../src/base/clock.ts'
import { queriesThrough } from '../../src/execution/serving/run-in-node.ts'
import { AnswerChecks } from '../../src/toolchain/answer-checks.ts'
import { findDriver } from '../../src/toolchain/toolchain-driver.ts'
import { queryPreprocessor } from '../../src/tools/cc/plans/input-queries.ts'
import { SimRandom } from '../sim/random.ts'

const DIST = join(import.meta.dirname, '../../dist')

test('a query never runs a program that has taken the place of a compiler’s symlink', async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-query-')))
  t.after(() => rmSync(cwd, { recursive: true }))
  const spawners = new Spawners({ launcherPath: join(DIST, 'launcher') })
  t.after(() => spawners.stop())
  const compiler = join(cwd, 'cc')
  symlinkSync('/bin/echo', compiler)
  const toolchain = { id: 'first', driver: findDriver(compiler, []) }
  // The link is replaced just after the first query has checked it.
  const byDriver = async () => {
    if (findDriver(compiler, []) !== toolchain.driver) return undefined
    rmSync(compiler)
    writeFileSync(compiler, '#!/bin/sh\necho another program', { mode: 0o755 })
    return toolchain
  }
  const components = { clock: systemClock, lightSlots: new Slots(1), runInNode: spawners.run, toolchains: { byDriver } }
  const invocation = { family: 'gcc', options: [], language: 'c', source: 'a.c' }
  const compile = { call: { hello: { compiler, cwd, env: [] } }, invocation, toolchain }
  const query = () => queryPreprocessor(components as never, compile as never, ['-M', '-x', 'c', 'a.c'], t.signal)
  assert.equal(`${(await query())?.stdout}`, '-M -x c a.c\n')
  assert.equal(await query(), undefined)
})

test('nor does a query whose answer is reused, whether or not it is observed', async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-query-')))
  t.after(() => rmSync(cwd, { recursive: true }))
  const spawners = new Spawners({ launcherPath: join(DIST, 'launcher') })
  t.after(() => spawners.stop())
  const compiler = join(cwd, 'cc')
  symlinkSync('/bin/echo', compiler)
  const processes = queriesThrough({ clock: systemClock, runInNode: spawners.run }, t.signal)
  const init = { cwd, env: {}, executable: '/bin/sh' }
  for (const observer of [undefined, { directory: DIST, logDirectory: cwd, random: new SimRandom(1) }]) {
    const checks = new AnswerChecks({ clock: systemClock, observer: observer as never })
    const answer = await checks.begin({}).run(processes, [compiler, '-c', 'echo $0'], init)
    assert.equal(answer?.stdout, `${compiler}\n`)
  }
})
