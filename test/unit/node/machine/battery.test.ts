import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { askBattery, batteryWatch, onBattery } from '../../../../src/node/machine/battery.ts'
import { settle } from '../../../sim/clock.ts'

/** As Linux tells of what feeds a machine. */
function supplies(context: TestContext, all: Readonly<Record<string, Readonly<Record<string, string>>>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'supplies-'))
  context.after(() => rmSync(folder, { recursive: true }))
  for (const [name, facts] of Object.entries(all)) {
    mkdirSync(join(folder, name))
    for (const [fact, value] of Object.entries(facts)) writeFileSync(join(folder, name, fact), `${value}\n`)
  }
  return folder
}

const BATTERY = { type: 'Battery', status: 'Discharging' }

test('a laptop lives on its battery while it is not plugged in', (context) => {
  assert.equal(onBattery(supplies(context, { AC: { type: 'Mains', online: '0' }, BAT0: BATTERY })), true)
  assert.equal(onBattery(supplies(context, { AC: { type: 'Mains', online: '1' }, BAT0: BATTERY })), false)
  assert.equal(onBattery(supplies(context, { BAT0: { ...BATTERY, status: 'Charging' } })), false)
})

test('the battery of a mouse feeds no machine, and a desktop has none', (context) => {
  assert.equal(onBattery(supplies(context, { mouse: { ...BATTERY, scope: 'Device' } })), false)
  assert.equal(onBattery(supplies(context, {})), false)
  assert.equal(onBattery('/no/such/folder'), false)
})

test('Windows asks the sandbox program', async () => {
  const ask = async (argv: readonly string[]) => ({
    exitCode: 0,
    stdout: argv.join(' ') === 'sandbox.exe power' ? 'battery' : '',
    stderr: '',
  })
  assert.equal(await askBattery({ ask }, 'win32', 'sandbox.exe'), true)
})

test('a Mac asks pmset, at most twice a minute', async () => {
  const sources = ['Battery Power', 'AC Power']
  let now = 0
  const ask = async () => ({ exitCode: 0, stdout: `Now drawing from '${sources.shift()}'\n`, stderr: '' })
  const isOnBattery = batteryWatch({ clock: { now: () => now }, processes: { ask } }, 'darwin')
  const answers: boolean[] = []
  for (now of [0, 1_000, 29_000, 30_000, 31_000]) {
    answers.push(isOnBattery())
    await settle()
  }
  assert.deepEqual(answers, [false, true, true, true, false])
})
