import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { confinedOnMac, confinesOnMac } from '../../../src/sandbox/mac-sandbox.ts'
import type { Answer } from '../../../src/toolchain/toolchain-process.ts'
import { isRefusedEnvironment } from '../../../src/tools/cc/calls/refused-environment.ts'
import { choosesXcode, xcodeChoice } from '../../../src/tools/cc/toolchain/xcode-choice.ts'

test('macOS confines a compile to its sandbox and lets it read its compiler', () => {
  const words = confinedOnMac('/Users/ada/cells/1', '/Users/ada/llvm/bin/clang')
  assert.deepEqual(words.slice(0, 5), [
    '/usr/bin/sandbox-exec',
    ...['-D', 'CELL=/Users/ada/cells/1', '-D', 'TOOLS=/Users/ada/llvm'],
  ])
  const profile = words.at(-1) ?? ''
  assert.equal(profile.split('(').length, profile.split(')').length, 'every list ends')
  assert.match(profile, /deny network\*/)
})

test('confinement is used only if a trial compile works, and the trial leaves no files', async (context) => {
  const folder = mkdtempSync(`${tmpdir()}/mac-`)
  context.after(() => rmSync(folder, { recursive: true }))
  const asked: string[] = []
  const said = (answers: Readonly<Record<string, Answer | undefined>>) => ({
    ask: async ([program = '']: readonly string[], { cwd }: { readonly cwd: string }) => {
      asked.push(program)
      assert(existsSync(cwd))
      return answers[program]
    },
  })
  const fine: Answer = { exitCode: 0, stdout: '', stderr: '' }
  const [choice, sandbox] = ['/usr/bin/xcode-select', '/usr/bin/sandbox-exec']
  const there = () => true
  assert.equal(await confinesOnMac(said({ [choice]: fine, [sandbox]: fine }), folder, there), true)
  assert.equal(
    await confinesOnMac(said({ [choice]: fine, [sandbox]: { ...fine, exitCode: 65 } }), folder, there),
    false,
  )
  assert.equal(await confinesOnMac(said({ [choice]: fine, [sandbox]: { ...fine, stderr: 'x' } }), folder, there), false)
  asked.length = 0
  assert.equal(await confinesOnMac(said({ [choice]: { ...fine, exitCode: 2 } }), folder, there), false)
  assert.deepEqual(asked, [choice], 'no compiler is called that would ask to be installed')
  assert.equal(await confinesOnMac(said({}), folder, () => false), false)
  assert.deepEqual(readdirSync(folder), [])
})

test('another Xcode makes Apple’s clang another compiler', () => {
  const watched = xcodeChoice('/usr/bin/clang', 'darwin')
  for (const path of [
    '/var/db/xcode_select_link/usr/bin/clang',
    '/var/select/developer_dir/Toolchains/XcodeDefault.xctoolchain/usr/bin/clang',
    // Taken as soon as it is installed, if `xcode-select --switch` was never run.
    '/Applications/Xcode.app/Contents/Developer/Toolchains/XcodeDefault.xctoolchain/usr/bin/clang',
  ]) {
    assert.ok(watched.includes(path), path)
  }
  assert.deepEqual(xcodeChoice('/opt/homebrew/opt/llvm/bin/clang', 'darwin'), [])
  assert.deepEqual(xcodeChoice('/usr/bin/clang', 'linux'), [])
  const env = new Map([['TOOLCHAINS', 'swift']])
  assert.equal(choosesXcode(env, 'darwin'), true)
  assert.equal(isRefusedEnvironment(env), process.platform === 'darwin', 'elsewhere it is a name like any other')
})
