import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Spawners } from '../../src/agent/spawners.ts'
import { Slots } from '../../src/base/async/slots.ts'
import { systemClock } from '../../src/base/clock.ts'
import { findDriver } from '../../src/toolchain/toolchain-driver.ts'
import { queryPreprocessor } from '../../src/tools/cc/plans/input-queries.ts'

test('a query never runs a program that has taken the place of a compiler’s symlink', async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-query-')))
  t.after(() => rmSync(cwd, { recursive: true }))
  const spawners = new Spawners({ launcherPath: join(import.meta.dirname, '../../dist/launcher') })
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
