import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { OPTIONS } from '../../../src/cli/build/hgbuild-options.ts'
import { launcherFile } from '../../../src/cli/package-folder.ts'

const skip = process.platform === 'win32' && 'it needs a POSIX shell'

test('without its programs, hgbuild skips the value of each option and runs the build', { skip }, (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-without-node-'))
  t.after(() => rmSync(folder, { recursive: true }))
  cpSync(join(import.meta.dirname, '../../../bin'), join(folder, 'bin'), { recursive: true })
  const run = (...options: readonly string[]) =>
    spawnSync(join(folder, 'bin/hgbuild'), [...options, '/bin/sh', '-c', 'exit 7'], {
      env: { HOME: folder, PATH: folder },
    }).status
  const withValue = OPTIONS.flatMap(({ names, value }) => (value === undefined ? names : []))
  for (const option of withValue) assert.equal(run(option, 'value'), 7, option)
  assert.equal(run('--target=arm64'), 127, 'a local build would be for the wrong machine')
})

test('the native launcher runs the build if it cannot start Node', { skip }, (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-without-node-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const launcher = join(folder, 'dist/launcher')
  cpSync(launcherFile, launcher)
  const run = (...options: readonly string[]) =>
    spawnSync(launcher, [...options, '/bin/sh', '-c', 'exit 7'], { env: { HG_HOME: folder, PATH: folder } })
  assert.match(run().stderr.toString(), /compiling locally only, Node.js cannot be started/)
  assert.deepEqual([run().status, run('--no-fallback').status, run('--target=arm64').status], [7, 127, 127])
  const withFallback = (value: string) =>
    spawnSync(launcher, ['/bin/sh', '-c', 'exit 7'], { env: { HG_HOME: folder, PATH: folder, HG_FALLBACK: value } })
      .status
  assert.deepEqual(['on', 'off'].map(withFallback), [7, 127])
})
