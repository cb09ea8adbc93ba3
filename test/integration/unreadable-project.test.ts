import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chownSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { mustRun, runCommand } from '../lab/command.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const [HG = '', HGBUILD = ''] = ['hg', 'hgbuild'].map((name) => join(import.meta.dirname, '../../bin', name))
/** The same user with fewer rights, as a launchd agent is beside a terminal. */
const WITH_FEWER_RIGHTS = ['--bounding-set=-dac_override,-dac_read_search', '--inh-caps=-all']
const NOBODY = 65_534

test('a node that may not read the project fails no build, and hg doctor says so', {
  skip:
    (process.getuid?.() !== 0 || spawnSync('setpriv', [...WITH_FEWER_RIGHTS, 'true']).status !== 0) &&
    'needs root and setpriv',
}, async (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-unreadable-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const project = join(folder, 'Documents')
  mkdirSync(project, { mode: 0o700 })
  chownSync(project, NOBODY, NOBODY)
  writeFileSync(join(project, 'a.c'), 'int a;\n')
  const env = {
    ...machineEnvironment(),
    HG_HOME: join(folder, 'state'),
    HG_MDNS: 'off',
    HG_PORT: '0',
    HG_HTTP_PORT: '0',
  }
  bringKnownCompilers(env.HG_HOME)
  await mustRun(['setpriv', ...WITH_FEWER_RIGHTS, HG, 'node', 'start', '--detach'], { cwd: folder, env })
  undo(t, () => mustRun([HG, 'node', 'stop'], { cwd: folder, env }))

  await mustRun([HGBUILD, 'sh', '-c', 'cc -c a.c'], { cwd: project, env })
  assert.ok(existsSync(join(project, 'a.o')))
  const doctor = async (cwd: string) => (await runCommand([HG, 'doctor'], { cwd, env })).stdout
  assert.match(await doctor(project), /^warn directory: the node cannot read .*Documents \(EACCES\)/m)
  assert.doesNotMatch(await doctor(folder), /directory: the node/)
})
