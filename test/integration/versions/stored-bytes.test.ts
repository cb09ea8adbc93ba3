import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { decodeActionResult } from '../../../src/cache/action-result.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { isSigned } from '../../../src/cache/mesh/signatures.ts'
import { flushNodes, nodeListens } from '../../lab/nodes.ts'
import { fakeSignatures } from '../../unit/cache/memory-store.ts'
import { SmallProject } from '../storage/small-project.ts'

// Version 0.1.0 wrote these.
const KEY = '11'.repeat(32) as ActionKey
const RESULT =
  'p2Zjb3N0TXMZAfRmc3RkZXJyR3dhcm5pbmdmc3Rkb3V0QGdvdXRwdXRzgYNmbWFpbi5vWCCv3Jb6B+ekm6e0+aNTz2vJPLiIHwm75CViGG88NJ57aQZocHJvZHVjZXJmbGFwdG9waWNyZWF0ZWRBdBsAAAGLz+VoAGlzaWduYXR1cmVYIHfD9fzPmVUJtFqJZFYL3LFtzPr064X2mjW2JIUmR8O0'
const IDENTITY = 'CAESQM6ujg/0/Ors3i6vj7rzzHJ+YKiDOOBaIgCHFqjB4A0Tx1tpLAo5VZH4ZoSknBnNGeaBB6iXssWCGaT8XpF9dzc='
const ID = '12D3KooWPEa9MaWG2nAiwkFVHQXLFtVwhV6xZp7FuoHZQaZrJh5x'

/** From `hit-reports` of 0.9.0: a hello of protocol 3, for `cc a.o -o a` in /tmp/p. */
const HELLO =
  '01030000000012000000180000006d6e743a5b343032363533313833325d2036353032343a32060000002f746d702f700200000063630b0000002f7573722f62696e2f636309000000612e6f002d6f00610000000000'

test('a result without an origin opens, and its signature holds', async () => {
  const result = decodeActionResult(Buffer.from(RESULT, 'base64')) ?? assert.fail('it does not open')
  assert.deepEqual([result.producer, result.origin, result.outputs[0]?.path], ['laptop', undefined, 'main.o'])
  assert.ok(await isSigned(fakeSignatures('desk'), KEY, result))
})

test('a state directory keeps its identity, settings and mesh key', async (t) => {
  const project = new SmallProject(t)
  const meshKey = `${'ab'.repeat(32)}\n`
  writeFileSync(join(project.path, 'state/home/identity.key'), Buffer.from(IDENTITY, 'base64'), { mode: 0o600 })
  writeFileSync(join(project.path, 'state/home/mesh.key'), meshKey, { mode: 0o600 })
  project.write('state/home/config.toml', 'name = "kept"\n')
  await project.hg('node', 'start', '--detach')
  const { id, name } = await nodeListens(project)
  assert.deepEqual([id, name, project.read('state/home/mesh.key')], [ID, 'kept', meshKey])
})

test('a call that a launcher of an earlier protocol has reported is counted', async (t) => {
  const project = new SmallProject(t)
  project.write('state/home/hit-reports', `000000000000016\nran\t${Date.now()}\t151\t0\t${HELLO}\n`)
  await project.hg('node', 'start', '--detach')
  await flushNodes(project)
  const { jobs } = JSON.parse((await project.hg('jobs', '--json')).stdout)
  assert.deepEqual([jobs.length, jobs[0].phases.localMs], [1, 151])
})
