import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { undo } from '../undo.ts'
import { RUST_PATH, skip, Workspace } from './workspace.ts'

const BUILD = 'cargo build -q -j1'
const DAMAGED_BY_WORKER = 'pub static WORD: &str = "RIGHT-WORD";'

test('hgbuild --verify cargo', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-rust-verify-')))
  undo(t, () => rmSync(root, { recursive: true, force: true }))
  const meshKey = '1'.repeat(64)
  const prefix = ['env', `PATH=${RUST_PATH}`, `NODE_OPTIONS=--import=${import.meta.resolve('./faulty-disk.ts')}`]
  const worker = await startLoopbackNode(root, 'worker', { meshKey, prefix })
  undo(t, () => stopLoopbackNodes([worker]))
  const client = await startLoopbackNode(root, 'client', { meshKey, others: [worker], flags: ['--slots', '0'] })
  undo(t, () => stopLoopbackNodes([client]))
  const workspace = (source: string) =>
    new Workspace(root, { env: client.env, jobsOf: async () => [] }).crate('top', source)
  await workspace('').untilPeerCompiles()

  /** Resolves to the summary of a build that must end as plain cargo does. */
  async function verify(project: Workspace): Promise<string> {
    const plain = await project.fromScratch(BUILD)
    const built = await project.fromScratch(`hgbuild --verify --no-fallback ${BUILD}`)
    assert.deepEqual({ ...built, stderr: built.stderr.replace(/^hybridgrid: .*\n/gm, '') }, plain)
    return built.stderr
  }

  await t.test('confirms a peer’s library, and cached libraries and programs', async () => {
    const project = workspace('fn main() {}').crate('lib', 'fn unused() {}').crate('top', 'fn main() {}', 'lib')
    assert.match(await verify(project), /1 on worker.*verified 1 result: 1 equal/s)
    assert.match(await verify(project), /2 cached.*verified 2 results: 2 equal/s)
  })

  await t.test('finds a wrong hit, which is not used again', async () => {
    const project = workspace(DAMAGED_BY_WORKER)
    await project.fromScratch(`hgbuild --no-fallback ${BUILD}`)
    assert.match(await verify(project), /1 different.*libtop-\w+\.rlib.* the cache/s)
    const again = await project.fromScratch(`hgbuild --no-remote ${BUILD}`)
    assert.deepEqual(again.outputs, (await project.fromScratch(BUILD)).outputs)
  })

  await t.test('finds a peer’s wrong result, and quarantines that peer', async () => {
    const project = workspace(`${DAMAGED_BY_WORKER} pub fn other() {}`)
    assert.match(await verify(project), /1 different.*libtop-\w+\.rlib.* from worker/s)
    assert.match((await project.run('hg peers 2>&1')).stdout, /quarantined/)
  })
})
