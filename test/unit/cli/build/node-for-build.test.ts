import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import type { AskAgent } from '../../../../src/cli/agent-client.ts'
import { nodeForBuild } from '../../../../src/cli/build/node-for-build.ts'
import { STATUS } from '../node-status.ts'

const KEY = 'ab'.repeat(32)
const STORAGE = {
  url: 's3://owners',
  mode: 'read-write',
  downloaded: 0,
  pending: 0,
  dropped: 0,
  problems: [],
  isSettled: true,
}

for (const [what, env, why] of [
  ['nothing', {}, /^$/],
  ['its bucket, and its key in UTF-16', { HG_CACHE_REMOTE: STORAGE.url, HG_MESH_KEY: 'copy.key' }, /^$/],
  ['another key', { HG_MESH_KEY: 'other.key' }, /too old .* mesh key/],
  ['another bucket', { HG_CACHE_REMOTE: 's3://job' }, /too old .* storage/],
  ['another mode', { HG_CACHE_REMOTE_MODE: 'read-only' }, /too old .* storage/],
] as const) {
  test(`a node of 0.4.0 is checked against a build that names ${what}`, async (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'hg-fit-'))
    t.after(() => rmSync(cwd, { recursive: true }))
    writeFileSync(join(cwd, 'mesh.key'), KEY)
    writeFileSync(join(cwd, 'copy.key'), `\ufeff${KEY.toUpperCase()}\r\n`, 'utf16le')
    writeFileSync(join(cwd, 'other.key'), 'cd'.repeat(32))
    const answers: Record<string, unknown> = {
      status: { ...STATUS, version: '0.4.0', leavesWhenIdle: false },
      storage: STORAGE,
      'mesh-key-location': { file: join(cwd, 'mesh.key'), hasKey: true },
    }
    const ask: AskAgent = async (question, shape) => {
      const answer: unknown = answers[question] ?? null
      assert.ok(shape(answer))
      return answer
    }
    const init = { stateDirectory: cwd, cwd, env, version: '0.5.0', waiting: () => undefined }
    const node = await nodeForBuild({ ask, clock: systemClock }, init)
    assert.equal(node.kind, 'running')
    assert.match(node.unfit ?? '', why)
  })
}
