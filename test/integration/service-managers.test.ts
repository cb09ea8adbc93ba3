import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { systemRandom } from '../../src/base/random.ts'
import type { AskAgent } from '../../src/cli/agent-client.ts'
import { serviceStorage } from '../../src/cli/commands/service.ts'
import { SECTIONS } from '../../src/cli/commands.ts'
import { runHg } from '../../src/cli/run-hg.ts'

/** `hg` on a simulated platform, whose service manager is a shell script and where no node runs. */
function machine(t: TestContext, platform: NodeJS.Platform, manager: string, script: string) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-service-'))
  const real = process.platform
  Object.defineProperty(process, 'platform', { value: platform })
  t.after(() => {
    Object.defineProperty(process, 'platform', { value: real })
    rmSync(folder, { recursive: true })
  })
  const home = join(folder, 'state')
  mkdirSync(home)
  writeFileSync(join(folder, manager), `#!/bin/sh\ncd '${folder}'\n${script}\n`, { mode: 0o755 })
  const questions: string[] = []
  const ask: AskAgent = async (question) => void questions.push(question)
  const env = { PATH: folder, HOME: folder, USERDOMAIN: 'PC', USERNAME: 'one', HG_SLOTS: '3', HG_MESH_KEY: 'lab.key' }
  const hg = async (...words: readonly string[]) => {
    let said = ''
    const say = (text: string) => {
      said += text
    }
    const terminal = { out: say, err: say, columns: undefined }
    const context = { terminal, ask, stateDirectory: home, env, cwd: folder, clock: systemClock, random: systemRandom }
    return { code: await runHg(SECTIONS, words, { ...context, interrupted: new AbortController().signal }), said }
  }
  const status = async () => JSON.parse((await hg('service', 'status', '--json')).said)
  return { folder, home, hg, status, questions, env }
}

suite('other service managers', { skip: process.platform === 'win32' && 'they are simulated by shell scripts' }, () => {
  test('launchd is asked again while the old job unloads, and the permissions of macOS are explained', async (t) => {
    const script = `case $1 in
      bootstrap) [ -e asked ] || { : >asked; echo 'Bootstrap failed: 5: Input/output error' >&2; exit 5; } ;;
      print) echo '\tstate = not running' ;;
    esac`
    const { hg, status } = machine(t, 'darwin', 'launchctl', script)
    const { code, said } = await hg('service', 'install')
    assert.equal(code, 0, said)
    assert.match(said, /Privacy & Security > Local Network[\s\S]*Documents, Desktop, Downloads/)
    assert.equal((await status()).active, false, 'a job that is loaded need not run')
  })

  for (const [platform, manager] of [
    ['linux', 'systemctl'],
    ['darwin', 'launchctl'],
    ['win32', 'schtasks'],
  ] as const) {
    test(`on ${platform}, the storage’s variables are kept with its bucket, in a private file`, async (t) => {
      const { hg, status, folder, env } = machine(t, platform, manager, 'exit 0')
      const secret = 'hunter2 "$HOME" `x` \\ \' %h'
      Object.assign(env, {
        AWS_SECRET_ACCESS_KEY: secret,
        AWS_ENDPOINT_URL: 'https://localhost:1',
        AWS_CA_BUNDLE: 'ca.pem',
      })
      const { said } = await hg('service', 'install', '--cache-remote', 's3://bucket')
      const [, file = ''] = /keeps AWS_SECRET_ACCESS_KEY, AWS_ENDPOINT_URL, AWS_CA_BUNDLE in (.*)/.exec(said) ?? []
      assert.equal(statSync(file).mode & 0o777, 0o600)
      const description = readFileSync((await status()).file, platform === 'win32' ? 'utf16le' : 'utf8')
      assert.ok(description.includes(file))
      assert.doesNotMatch(description + said, /hunter2/)
      const print = ['--print', 'process.env.AWS_SECRET_ACCESS_KEY + process.env.AWS_CA_BUNDLE']
      const [program, args] =
        platform === 'win32'
          ? [process.execPath, ['--require', file]]
          : ['/bin/sh', ['-ac', '. "$0" && exec "$@"', file, process.execPath]]
      assert.equal(String(spawnSync(program, [...args, ...print]).stdout), `${secret}${join(folder, 'ca.pem')}\n`)

      await hg('service', 'install')
      assert.ok(!existsSync(file) || !readFileSync(file).includes('hunter2'), 'without a bucket, nothing is kept')
    })
  }

  test('a system service refuses a profile or a file that its user would not find', (t) => {
    const { folder } = machine(t, 'linux', 'systemctl', 'exit 0')
    for (const [name, value] of [
      ['AWS_PROFILE', 'work'],
      ['AWS_CA_BUNDLE', 'systemctl'],
    ] as const) {
      assert.throws(() => serviceStorage({ env: { [name]: value }, cwd: folder }, 'system'), new RegExp(name))
    }
  })

  test('a task that Windows refuses is not reported as installed, and the node is left alone', async (t) => {
    const { hg, status, questions, home } = machine(t, 'win32', 'schtasks', 'echo Access is denied. >&2; exit 1')
    const { code, said } = await hg('service', 'install')
    assert.deepEqual([code, /Access is denied/.test(said)], [1, true])
    assert.deepEqual(questions, [])
    assert.equal((await status()).installed, false)
    assert.equal(existsSync(join(home, 'service-variables.cjs')), false)
  })

  test('a task on Windows gets the settings of the environment, and runs only if its node answers', async (t) => {
    const { hg, status, folder } = machine(t, 'win32', 'schtasks', 'exit 0')
    assert.equal((await hg('service', 'install')).code, 0)
    const { installed, active, file } = await status()
    assert.deepEqual([installed, active], [true, false])
    const [, preload = ''] = /--require&quot; &quot;(.*?)&quot;/.exec(readFileSync(file, 'utf16le')) ?? []
    const args = ['--require', preload, '--print', 'process.env.HG_SLOTS + process.env.HG_MESH_KEY']
    assert.equal(spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout, `3${join(folder, 'lab.key')}\n`)
    await hg('service', 'remove')
    assert.deepEqual([existsSync(file), existsSync(preload)], [false, false])
  })
})
