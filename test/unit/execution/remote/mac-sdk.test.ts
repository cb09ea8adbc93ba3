import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../../src/base/data/digest.ts'
import { callOf } from '../../../../src/execution/calls/call.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import type { Toolchain, ToolchainId } from '../../../../src/toolchain/toolchain.ts'
import { preprocess } from '../../../../src/tools/cc/plans/preprocess.ts'
import { agentBench } from '../../agent/agent-rig.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import { filesOf } from '../../tools/cc/calls/command-table.ts'
import { compileOf } from '../../tools/cc/calls/compile-of.ts'
import { compiled, workerBench } from '../../worker/worker-rig.ts'

const SDK = '/Applications/Xcode.app/Contents/Developer/Platforms/MacOSX.platform/Developer/SDKs/MacOSX14.2.sdk'
const SETTINGS = { [`${SDK}/SDKSettings.json`]: '{"Version":"14.2"}' }
/** As CMake calls it. */
const LINE = `clang -O2 -g -arch arm64 -isysroot ${SDK} -mmacosx-version-min=14.0 -MD -MT a.o -MF a.o.d -o a.o -c a.c`

const APPLE_CLANG: Toolchain = {
  id: sha256('Apple clang') as ToolchainId,
  family: 'clang',
  version: 'clang 15.0.0',
  target: 'arm64-apple-darwin23.2.0',
  driver: '/usr/bin/clang',
}

/** What a Mac with these files sends of that compile. */
function packedOn(mac: Readonly<Record<string, string>>, platform: NodeJS.Platform = 'darwin') {
  const launcher = new FakeLauncher([], [], () => ({ stdout: Buffer.from('# 1 "a.c"\nint a;\n') }))
  const job = {
    hello: launcher.hello,
    invocation: compileOf(LINE),
    toolchain: APPLE_CLANG,
    env: new Map(),
    shippedEnv: [],
  }
  const components = { ...agentBench().components, files: filesOf(new Map(Object.entries(mac))) }
  return preprocess(components, callOf(launcher.hello, { now: 0, wallTime: 0 }, launcher), job, [], platform)
}

/** What another Mac with these files makes of it. */
async function compiledOn(mac: Readonly<Record<string, string>>) {
  const packed = await packedOn(SETTINGS)
  assert.ok(typeof packed !== 'string')
  const run = async () => compiled({ outputs: [{ path: 'a.o', bytes: Buffer.from('OBJECT') }] })
  const { client, runs } = workerBench({ run, takesTrees: false, ownFiles: mac, toolchain: APPLE_CLANG })
  await client('mac')('worker' as PeerId, packed.request, packed.shipment, new AbortController().signal)
  return runs[0]?.args.join(' ')
}

test('CMake’s compiles go to a Mac that has the same SDK, and name it there', async () => {
  assert.equal(
    await compiledOn(SETTINGS),
    `-c -O2 -g -arch arm64 -isysroot ${SDK} -mmacosx-version-min=14.0 -x c a.c -o a.o`,
  )
})

test('a Mac with another SDK in its place, or none, refuses them: the version goes into the object', async () => {
  for (const files of [{ [`${SDK}/SDKSettings.json`]: '{"Version":"14.4"}' }, {}]) {
    await assert.rejects(compiledOn(files), { message: 'the peer refused: toolchain-missing' })
  }
})

test('what is no SDK stays here, and so does every system root of other systems', async () => {
  const stays = 'host-specific'
  assert.deepEqual(await packedOn({}), stays)
  assert.deepEqual(await packedOn(SETTINGS, 'linux'), stays)
})
