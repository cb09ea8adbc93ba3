import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { bugReport, bugReportText, redactor } from '../../../../src/cli/doctor/bug-report.ts'

const KEY = '5ec12e75'.repeat(8)

async function reportWith(
  t: TestContext,
  files: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const home = mkdtempSync(join(tmpdir(), 'hg-report-'))
  t.after(() => rmSync(home, { recursive: true }))
  mkdirSync(join(home, 'logs'))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text, { mode: 0o600 })
  const quiet = { PATH: '', HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  return bugReportText(
    await bugReport({
      ask: async () => undefined,
      stateDirectory: home,
      cwd: home,
      clock: systemClock,
      env: { ...quiet, ...env },
    }),
  )
}

test('a bug report has versions, settings and the log, but no key, secret, argument or source line', async (t) => {
  const entry = (fields: object) => JSON.stringify({ time: 0, level: 40, msg: 'it failed', ...fields })
  const log = [
    entry({ peer: 'pi', port: 9000, why: 'a.c:1: error: oops\n    1 | int private_code;' }),
    entry({ args: ['-DPIN=4711'], futureField: 'private_text' }),
    entry({ why: 'https://me:private_login@example.com refused private"token' }),
    entry({ why: `cannot read ${KEY}` }),
    entry({ why: 'it has the option -DGREETING=hello private_macro' }),
    'static int private_line = 1;',
    'TypeError: boom',
  ]
  const report = await reportWith(
    t,
    { 'mesh.key': KEY, 'logs/node.log': log.join('\n') },
    { API_TOKEN: 'private"token', OTHER: 'private_variable' },
  )
  assert.match(report, new RegExp(`Node\\.js ${process.versions.node}`))
  assert.match(report, /running node: none/)
  assert.match(report, /mesh-key = \(set\)/)
  assert.match(report, /warn it failed peer="pi" port=9000 why="a\.c:1: error: oops"\n/)
  assert.match(report, /TypeError: boom/)
  assert.doesNotMatch(report, /private[_"\\]|PIN|5ec12e75/)
})

test('broken settings do not prevent a bug report, and a key in the wrong place stays out of it', async (t) => {
  const report = await reportWith(t, { 'config.toml': `slots = "${KEY}"` })
  assert.match(report, /not available: .*slots/)
  assert.match(report, /hybridgrid \d/)
  assert.doesNotMatch(report, /5ec12e75/)
})

test('home directories are shortened, unless they are the root', () => {
  assert.equal(redactor({}, ['/', '/Users/me'])('/Users/me/src and /usr/bin'), '~/src and /usr/bin')
})

test('a compiler’s error keeps the names that it quotes, but no source code', () => {
  const redact = redactor({}, [])
  const missing = 'gcc: fatal error: cannot execute ‘cc1plus’: execvp: No such file'
  assert.equal(redact(missing), missing)
  assert.equal(
    redact("a.c:1:1: error: 'f' needs 'int f(struct key *)' here"),
    "a.c:1:1: error: 'f' needs [removed] here",
  )
  assert.equal(redact('a.c:1:2: error: #error our plan'), 'a.c:1:2: error: #error [removed]')
})
