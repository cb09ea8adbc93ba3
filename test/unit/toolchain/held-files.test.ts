import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { RUN_LIMITS } from '../../../src/sandbox/run-limits.ts'
import { spawnedSandboxes } from '../../../src/sandbox/spawned-sandboxes.ts'
import { inScratchFolder } from '../../../src/toolchain/scratch-folder.ts'

const BUSY = Object.assign(new Error('resource busy or locked'), { code: 'EBUSY' })

/** Makes the test's mocks of `fs` take effect until it ends, and returns a temporary directory. */
function withMocks(t: TestContext): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'hg-held-'))
  syncBuiltinESMExports()
  t.after(() => {
    t.mock.restoreAll()
    syncBuiltinESMExports()
    fs.rmSync(folder, { recursive: true })
  })
  return folder
}

test('a sandbox that Windows cannot remove at once is removed later, and its job does not fail', async (t) => {
  t.mock.method(fs, 'rmSync', () => assert.fail(BUSY))
  const sandboxes = spawnedSandboxes({ clock: systemClock }, { folder: withMocks(t), limits: RUN_LIMITS, why: '' })
  const sandbox = await sandboxes.take()
  sandbox.discard()
  await sandboxes.stop()
  assert.equal(fs.existsSync(sandbox.root), false)
})

test('a probe keeps its result if its directory cannot be removed', async (t) => {
  t.mock.method(fs.promises, 'rm', () => Promise.reject(BUSY))
  assert.equal(await inScratchFolder(withMocks(t), async () => 'digest'), 'digest')
})
