import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { machineEnvironment, startOracleMesh } from '../integration/oracle/oracle-mesh.ts'
import { Workspace } from '../integration/rust/workspace.ts'
import { undo } from '../integration/undo.ts'

const skip = spawnSync('cargo', ['--version'], { env: machineEnvironment() }).status !== 0 && 'needs cargo'

test('this machine’s cargo gets a library from the cache, with the files and warnings of a plain build', {
  skip,
}, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-smoke-')))
  undo(t, () => rmSync(root, { recursive: true, force: true }))
  const mesh = await startOracleMesh('alone')
  undo(t, () => mesh.stop())
  const project = new Workspace(root, mesh, 'installed').crate('top', 'fn unused() {} pub fn used() {}')
  const first = await project.fromScratch('hgbuild --quiet cargo build -q')
  assert.match(first.stderr, /never used/)
  assert.deepEqual(first, await project.expectAlike([{ top: 'cache' }]))
})
