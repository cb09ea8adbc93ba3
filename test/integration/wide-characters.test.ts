import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { mustRun } from '../lab/command.ts'

test('the built command gives each Chinese character two columns', async (t) => {
  const HG_HOME = mkdtempSync(join(tmpdir(), 'hg-wide-'))
  t.after(() => rmSync(HG_HOME, { recursive: true }))
  const table = (HG_NAME: string) =>
    mustRun([join(import.meta.dirname, '../../bin/hg'), 'config', 'list'], {
      env: { ...process.env, HG_HOME, HG_NAME },
    })
  const narrow = await table('abcdef')
  assert.match(narrow, /abcdef\S* +\S/)
  assert.equal(await table('编译机'), narrow.replace('abcdef', '编译机'))
})
