import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { type RemoteRequest, textShipment } from '../../../src/execution/remote/shipment.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { ltransArgs, PORTABLE_FILES } from '../../../src/tools/cc/lto/ltrans-call.ts'
import { compiled, LTO1, REQUEST, workerBench } from './worker-rig.ts'

const { input, output } = PORTABLE_FILES

test('a worker compiles a partition only with the same lto1 and allowed arguments', async () => {
  const bench = workerBench({
    run: async () => compiled({ outputs: [{ path: output, bytes: Buffer.from('OBJECT') }] }),
  })
  const client = bench.client('ada')
  const send = async (changes: Partial<RemoteRequest>, path = input) => {
    const request = { ...REQUEST, args: ltransArgs(['-O2'], PORTABLE_FILES), outputs: [output], lto1: LTO1, ...changes }
    return client(
      'worker' as PeerId,
      request,
      await textShipment(path, Buffer.from('IR')),
      new AbortController().signal,
    )
  }
  await assert.rejects(send({ lto1: sha256('another') }), /toolchain-missing/)
  for (const changes of [
    { lto1: undefined },
    { args: ltransArgs(['-fplugin=x.so'], PORTABLE_FILES) },
    { outputs: ['other.o'] },
  ])
    await assert.rejects(send(changes), /arguments-refused/)
  await assert.rejects(send({}, 'specs'), /arguments-refused/)
  assert.equal(bench.runs.length, 0)
  assert.deepEqual([...(await send({})).outputs.keys()], [output])
})
