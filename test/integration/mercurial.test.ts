import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type TestContext, test } from 'node:test'

const ROOT = join(import.meta.dirname, '../..')
const OURS = join(ROOT, 'bin')
const MERCURIAL = '#!/bin/sh\nprintf "[%s]" "$@"; cat; exit 7\n'

/** A machine with another `hg`, which comes before or after ours in PATH. */
function machine(t: TestContext, position: 'first' | 'last', script = MERCURIAL) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-mercurial-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const other = join(folder, 'bin')
  mkdirSync(other)
  writeFileSync(join(other, 'hg'), script, { mode: 0o755 })
  symlinkSync(join(OURS, 'hgbuild'), join(other, 'hgbuild')) // As in /usr/bin, with the .deb.
  const both = position === 'first' ? [other, OURS] : [OURS, other]
  const PATH = [...both, dirname(process.execPath), process.env['PATH']].join(':')
  const env = { PATH, HOME: folder, HG_HOME: join(folder, 'state'), HG_MDNS: 'off' }
  const run = (line: string) => spawnSync('sh', ['-c', line], { cwd: folder, env, encoding: 'utf8', input: 'input' })
  return { folder, run }
}

test('Mercurial later in PATH gets every command that is not ours, with its input and exit code', (t) => {
  const { run } = machine(t, 'last')
  const { stdout, stderr, status } = run('hg commit -m "two words"')
  assert.deepEqual([stdout, stderr, status], ['[commit][-m][two words]input', '', 7])
  assert.equal(run('hg --version').stdout, '[--version]input')
  assert.equal(run('hg config ui.username').stdout, '[config][ui.username]input')
  assert.equal(run('hg config get compatible').stdout, 'false\n')
  assert.match(run('hg node status').stderr, /start one with `hg node start`/)
  assert.match(run('hybridgrid commit').stderr, /`hybridgrid commit` is not a command/)
  assert.match(run('hg doctor').stdout, /^warn command: hybridgrid's hg comes before .*\/bin\/hg in PATH/m)
})

test('with Mercurial first in PATH, messages say hybridgrid, and data stays as it is', (t) => {
  const { folder, run } = machine(t, 'first')
  assert.match(run(`'${OURS}/hg' node status`).stderr, /start one with `hybridgrid node start`/)
  assert.doesNotMatch(run('hybridgrid --help').stdout, /(?<!\S*\/\S*)\bhg\b/) // The manual's path may have that word.
  assert.match(run('hybridgrid doctor').stdout, /^ok +command: hg is another program[\s\S]*`hybridgrid node start`/m)
  assert.match(run('hybridgrid doctor --json').stdout, /`hg node start`/)
  assert.match(run('hybridgrid completion bash').stdout, /-F _hybridgrid hybridgrid$/m)
  mkdirSync(join(folder, 'state'), { recursive: true })
  writeFileSync(join(folder, 'state/config.toml'), 'slots = "many"\n')
  assert.match(run('hgbuild --no-fallback true').stderr, /see `hybridgrid doctor`/)
  assert.equal(run("hgbuild echo '`hg log`'").stdout, '`hg log`\n')
})

test('another hg that starts ours does not make a loop', (t) => {
  const { run } = machine(t, 'last', `#!/bin/sh\nexec '${OURS}/hg' "$@"\n`)
  assert.match(run('hg commit').stderr, /`hg commit` is not a command/)
})

test('a hook of Mercurial can repeat the command that started it', (t) => {
  const { run } = machine(t, 'last', '#!/bin/sh\necho "$1"; [ "$IN_HOOK" ] || IN_HOOK=1 hg "$@"\n')
  const { stdout, stderr, status } = run('hg pull')
  assert.deepEqual([stdout, stderr, status], ['pull\npull\n', '', 0])
})

test("npm refuses to replace Mercurial's hg, and installs to another prefix", (t) => {
  const { folder, run } = machine(t, 'first')
  rmSync(join(folder, 'bin/hgbuild'))
  const install = (prefix: string) => run(`npm install -g --offline --ignore-scripts --prefix ${prefix} ./package`)
  const { name, version, bin } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  run(`mkdir package && cp -R '${OURS}' package`)
  writeFileSync(join(folder, 'package/package.json'), JSON.stringify({ name, version, bin }))
  assert.match(install('.').stderr, /EEXIST/)
  assert.equal(readFileSync(join(folder, 'bin/hg'), 'utf8'), MERCURIAL)
  assert.equal(install('.local').status, 0)
})
