import assert from 'node:assert/strict'
import {
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import type { CommandCall, Context } from '../../../src/cli/command.ts'
import { SECTIONS } from '../../../src/cli/commands.ts'
import { nodeSettings } from '../../../src/cli/nodes/node-settings.ts'
import { settingsAnswers } from '../../../src/cli/nodes/settings-answers.ts'
import { runHg } from '../../../src/cli/run-hg.ts'

function machine(t: TestContext, content?: string | Buffer) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-config-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'config.toml')
  if (content !== undefined) writeFileSync(file, content)
  const place = { stateDirectory: folder, cwd: folder, env: {} }
  let answers = new Map<string, (args: unknown) => unknown>()
  const startNode = async (flags: CommandCall['flags']) => {
    const node = { settings: await nodeSettings(flags, place) }
    const update = (settings: typeof node.settings) => Object.assign(node, { settings })
    answers = new Map(settingsAnswers({ ...place, flags, settings: () => node.settings }, update))
    return node
  }
  const config = async (line: string, env = {}) => {
    const printed: string[] = []
    const print = (text: string) => printed.push(text)
    const ask = async (name: string) => answers.get(name)?.(undefined)
    const context = {
      ...place,
      env,
      ask,
      clock: systemClock,
      terminal: { out: print, err: print },
    } as unknown as Context
    await runHg(SECTIONS, ['config', ...line.split(' ')], context)
    return printed.join('')
  }
  return { file, config, startNode, text: () => readFileSync(file, 'utf8') }
}

test('values are saved in their TOML types, and read back', async (t) => {
  const { config, text } = machine(t)
  for (const line of ['compatible on', 'slots=3', 'name 007', 'cache-size 20 G', 'peers a:1, b:2'])
    await config(`set ${line}`)
  assert.equal(text(), 'compatible = true\nslots = 3\nname = "007"\ncache-size = "20 G"\npeers = [ "a:1", "b:2" ]\n')
  assert.equal(await config('get peers'), 'a:1,b:2\n')
  await config('unset compatible')
  const listed = await config('list', { HG_NAME: 'pi' })
  for (const row of [/^name +pi +HG_NAME$/m, /^slots +3 +config\.toml$/m, /^compatible +false +default$/m])
    assert.match(listed, row)
})

test('a wrong name or value changes nothing', async (t) => {
  const { config, text } = machine(t, 'slots = 1')
  for (const line of ['set compatibel true', 'get compatibel', 'unset compatibel'])
    assert.match(await config(line), /compatibel is not a setting\n.*did you mean compatible\?/)
  assert.match(await config('set compatible maybe'), /cannot be 'maybe'\n.*on or off/)
  assert.match(await config('set compatible'), /has no value/)
  assert.match(await config('set mesh-key absent.key'), /^error: .*absent\.key/)
  assert.equal(text(), 'slots = 1')
})

test('a wrong line can be corrected or removed, but a file that cannot be read is left alone', async (t) => {
  for (const [before, line, after] of [
    ['slots = "many"  # cores\r\n', 'set slots 2', 'slots = 2  # cores\r\n'],
    ['# cores\nslot = 2\n', 'unset slot', '# cores\n'],
    ['name = "pi\n', 'set slots 2', 'name = "pi\n'],
    ['format = 99\n', 'set slots 2', 'format = 99\n'],
    ['# B\xfcro\n', 'set slots 2', '# B\xfcro\n'],
  ] as const) {
    const { config, file } = machine(t, Buffer.from(before, 'latin1'))
    assert.equal((await config(line)).startsWith('error:'), before === after)
    assert.equal(readFileSync(file, 'latin1'), after)
  }
})

test('several wrong lines are corrected one by one', async (t) => {
  const { config, text } = machine(t, '[node]\nname = pi # short\ncache-size = 5G\nslots = "many"\nslot = 2\n')
  assert.match(await config('set cache-size 5G'), /another error remains: config.toml line 2/)
  assert.match(await config('set name pi'), /line 1: node .*\n.*has no sections/)
  for (const line of ['unset node', 'unset slot']) assert.match(await config(line), /another error remains/)
  assert.match(await config('set slots 2'), /^set slots/)
  assert.equal(text(), 'name = "pi" # short\ncache-size = "5G"\nslots = 2\n')
})

test('commands at the same time lose no setting, also after one was killed', async (t) => {
  const { config, file, text } = machine(t)
  mkdirSync(`${file}.lock`)
  utimesSync(`${file}.lock`, 1, 1)
  await Promise.all(['set slots 2', 'set port 1', 'set name pi'].map((line) => config(line)))
  assert.deepEqual(text().trim().split('\n').sort(), ['name = "pi"', 'port = 1', 'slots = 2'])
})

test('the file stays the same file, as a hard link or a bind mount needs', async (t) => {
  const { config, file } = machine(t, 'name = "a-long-name"\n')
  linkSync(file, `${file}-shared`)
  for (const line of ['set slots 2', 'unset name']) await config(line)
  assert.equal(readFileSync(`${file}-shared`, 'utf8'), 'slots = 2\n')
})

test('a linked file is changed where it is', {
  skip: process.platform === 'win32' && 'links need rights',
}, async (t) => {
  const { config, file } = machine(t, '')
  renameSync(file, `${file}-shared`)
  symlinkSync(`${file}-shared`, file)
  await config('set slots 2')
  assert.equal(readFileSync(`${file}-shared`, 'utf8'), 'slots = 2\n')
})

test('a running node takes over `compatible`, and other settings say what it takes', async (t) => {
  const { config, startNode } = machine(t)
  const node = await startNode({ slots: '7' })
  assert.match(await config('set compatible true'), /not byte-equal.*\nthe running node uses this now/)
  assert.equal(node.settings.compatible, true)
  await config('unset compatible')
  assert.equal(node.settings.compatible, false)
  assert.match(await config('set port 1'), /until `hg node restart`/)
  assert.match(await config('set slots 2', { HG_SLOTS: '3' }), /HG_SLOTS is set.*\n.*restart it without --slots/)
  assert.match(await config('list'), /^slots +2 +config\.toml; the running node has 7 from --slots$/m)
})
