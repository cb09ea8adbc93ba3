import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { type ServicePlanContext, servicePlan } from '../../../../src/cli/service/service-plan.ts'
import { windowsAccount } from '../../../../src/cli/service/windows-task.ts'

const ODD = '/opt/50% "off" $HOME\\new & <old>/bin/hg'
const PROGRAM = { command: ['/bin/sh', ODD, 'node', 'start'], variables: { PATH: ODD } }
const PLACE: ServicePlanContext = {
  platform: 'linux',
  scope: 'user',
  userHome: '/home/one',
  userId: 1000,
  account: 'PC\\A & B',
  configFolder: '/home/one/.config',
  stateDirectory: '/home/one/state',
}

function description(place: Partial<ServicePlanContext>): string {
  const plan = servicePlan({ ...PLACE, ...place })
  return plan?.description({ ...PROGRAM, variables: { ...PROGRAM.variables, ...plan.variables } }).toString() ?? ''
}

test('systemd starts exactly this command, with these variables', () => {
  const unit = description({})
  assert.ok(unit.includes('ExecStart="/bin/sh" "/opt/50%% \\"off\\" $$HOME\\\\new & <old>/bin/hg" "node" "start"\n'))
  assert.ok(unit.includes('Environment="PATH=/opt/50%% \\"off\\" $HOME\\\\new & <old>/bin/hg"\n'))
  assert.match(unit, /^WantedBy=default\.target$/m)
})

test('the machine’s own unit is nobody in particular, and keeps its state below /var', () => {
  const unit = description({ scope: 'system' })
  for (const line of ['DynamicUser=yes', 'StateDirectory=hybridgrid', 'Environment="HG_HOME=/var/lib/hybridgrid"']) {
    assert.ok(unit.split('\n').includes(line), line)
  }
  assert.match(unit, /^ExecPaths=-\/var\/cache\/private\/hybridgrid /m)
  assert.match(unit, /^WantedBy=multi-user\.target$/m)
})

for (const scope of ['user', 'system'] as const) {
  const skip = spawnSync('systemd-analyze', ['--version']).status === 0 ? false : 'systemd is not installed'
  test(`systemd finds no fault with the unit: ${scope}`, { skip }, (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'hg-unit-'))
    t.after(() => rmSync(folder, { recursive: true }))
    const file = join(folder, 'hybridgrid.service')
    writeFileSync(file, description({ scope }))
    const env = { ...process.env, XDG_RUNTIME_DIR: folder }
    const { status, stderr } = spawnSync('systemd-analyze', [`--${scope}`, 'verify', file], { encoding: 'utf8', env })
    assert.equal(status, 0, stderr)
    assert.doesNotMatch(stderr, /hybridgrid\.service/)
  })
}

test('launchd starts exactly this command, with these variables', () => {
  const list = description({ platform: 'darwin' })
  const escaped = '/opt/50% &quot;off&quot; $HOME\\new &amp; &lt;old&gt;/bin/hg'
  assert.ok(list.includes(`    <string>/bin/sh</string>\n    <string>${escaped}</string>\n    <string>node</string>`))
  assert.ok(list.includes(`<key>PATH</key><string>${escaped}</string>`))
  assert.ok(list.includes('<key>ProcessType</key><string>Interactive</string>'))
  assert.doesNotMatch(list, /UserName/)
  assert.match(description({ platform: 'darwin', scope: 'system' }), /<key>UserName<\/key><string>nobody</)
})

test('Windows starts exactly this command when the user logs on', () => {
  const plan = servicePlan({ ...PLACE, platform: 'win32' })
  const command = ['C:\\Program Files\\node.exe', 'C:\\Users\\A & B\\hg.js', 'node', 'say "hi"', 'D:\\']
  const text = plan?.description({ command, variables: {} }).toString('utf16le') ?? ''
  assert.ok(text.startsWith('\ufeff<?xml version="1.0" encoding="UTF-16"?>'))
  assert.ok(text.includes('<Command>C:\\Program Files\\node.exe</Command>'))
  assert.match(text, /<LogonTrigger>.*<UserId>PC\\A &amp; B<\/UserId><\/LogonTrigger>/)
  assert.match(text, /<Principal id="Author">\s*<UserId>PC\\A &amp; B<\/UserId>\s*<LogonType>InteractiveToken/)
  const args = '"C:\\Users\\A &amp; B\\hg.js" "node" "say \\"hi\\"" "D:\\\\"'.replaceAll('"', '&quot;')
  assert.ok(
    text.includes(`<Arguments>&quot;--require&quot; &quot;${plan?.variablesFile}&quot; ${args}</Arguments>`),
    text,
  )
  assert.equal(servicePlan({ ...PLACE, platform: 'win32', scope: 'system' }), undefined)
})

test('the account on Windows is the same at the desktop and over SSH', () => {
  for (const USERDOMAIN of ['PC', 'WORKGROUP']) {
    assert.equal(windowsAccount({ USERDOMAIN, COMPUTERNAME: 'PC', USERNAME: 'one' }), 'PC\\one')
  }
})
