import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { OPTIONS } from '../../../src/cli/build/hgbuild-options.ts'

const skip = process.platform === 'win32' && 'it tests a shell script'

test('without its programs, hgbuild skips the value of each option and runs the build', { skip }, (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-without-node-'))
  t.after(() => rmSync(folder, { recursive: true }))
  cpSync(join(import.meta.dirname, '../../../bin'), join(folder, 'bin'), { recursive: true })
  const run = (...options: readonly string[]) =>
    spawnSync(join(folder, 'bin/hgbuild'), [...options, '/bin/sh', '-c', 'exit 7'], {
      env: { HOME: folder, PATH: folder },
    }).status
  const withValue = OPTIONS.flatMap(({ names, argument }) => (argument ? names : []))
  for (const option of withValue) assert.equal(run(option, 'value'), 7, option)
  assert.equal(run('--target=arm64'), 127, 'a local build would be for the wrong machine')
})
