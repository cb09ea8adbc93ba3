import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { PYTHON_FRONT_ENDS } from '../front-ends/python.ts'
import { startClientAndWorker, Workspace } from '../front-ends/workspace.ts'
import { pipAndUvMissing } from '../setup/front-ends.ts'
import { stopLoopbackNodes } from './loopback-node.ts'

test('an isolated build is distributed, and then comes from the cache', { skip: pipAndUvMissing() }, async (t) => {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'hg-front-ends-')))
  const nodes = await startClientAndWorker(parent)
  t.after(async () => {
    await stopLoopbackNodes(nodes)
    rmSync(parent, { recursive: true, force: true })
  })
  for (const name of ['pip-setuptools', 'uv-scikit'] as const) {
    await t.test(PYTHON_FRONT_ENDS[name].title, async () => {
      const workspace = new Workspace(PYTHON_FRONT_ENDS[name], { parent, client: nodes[0] })
      assert.deepEqual(
        (await workspace.hgbuild()).filter(({ peer }) => peer !== 'worker'),
        [],
      )
      assert.deepEqual(
        (await workspace.hgbuild()).filter(({ cache }) => cache === null),
        [],
      )
    })
  }
})
