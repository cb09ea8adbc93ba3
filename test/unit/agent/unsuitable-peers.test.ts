import assert from 'node:assert/strict'
import { test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { PeerFailures } from '../../../src/execution/serving/peer-failures.ts'
import { PeerRefusals, REFUSAL_REMEMBERED_MS } from '../../../src/execution/serving/peer-refusals.ts'
import { Dispatcher } from '../../../src/scheduler/placing/dispatcher.ts'
import { RelativeSpeeds } from '../../../src/scheduler/placing/relative-speeds.ts'
import type { ToolchainId } from '../../../src/toolchain/toolchain.ts'
import { mayBeRedirected } from '../../../src/tools/cc/plans/comparison.ts'
import { CompatibleLedger } from '../../../src/tools/cc/plans/compatible-ledger.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'
import { compileOf } from '../tools/cc/calls/compile-of.ts'
import { GCC } from '../worker/worker-rig.ts'
import { type AgentWorld, agentBench, compiled, PI, refusal } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

const CLANG = { ...GCC, family: 'clang', version: 'clang 19.1.7', versionScheme: 'llvm' } as const
const THEIRS = { id: sha256('theirs') as ToolchainId, version: 'clang 19.1.0', target: GCC.target, llvmMajor: 19 }
const PREPROCESSED = { stdout: Buffer.from('# 1 "main.c"\nint main(void) { return 0; }\n') }
const STAT = { kind: 'file', dev: 1, ino: 1, mtimeMs: 0, ctimeMs: 0, mode: 0o644, link: undefined } as const
const MSVC = 'x86_64-pc-windows-msvc'
const MSVC_VERSION = '-fms-compatibility-version=19.44.35207'

/** A client with clang, and a peer that has either the same one or a compatible one. */
function clientOf(offered: typeof CLANG | typeof THEIRS, world: AgentWorld) {
  const bench = agentBench(world)
  const { components } = bench
  const ledger = new CompatibleLedger(components)
  const announcement = announcementOf({ toolchains: [offered] })
  Object.assign(components, {
    toolchains: { ...components.toolchains, byDriver: async () => CLANG },
    peers: () => [{ id: PI, announcement, connected: true, silentMs: 0, failures: 0 }],
    compatible: {
      byDefault: offered === THEIRS,
      ledger,
      compilers: { noteUse: () => undefined, qualified: () => [THEIRS], whenQualified: async () => [THEIRS] },
      drivers: { defaults: async () => ({ triple: MSVC, args: ['-fcommon', MSVC_VERSION] }) },
    },
  })
  const compile = async (line: string) => {
    await bench.serve(new FakeLauncher(line.split(' '), [], () => PREPROCESSED))
    const place = bench.ended.at(-1)?.place
    return place?.at === 'local' ? place.reason : place?.at
  }
  return { components, ledger, compile, ended: bench.ended }
}

test('a peer that has refused some options gets no more sources with them for a while', async () => {
  const { components, compile } = clientOf(CLANG, {
    compileOn: async (_, { args }) => (args.includes('-g') ? Promise.reject(refusal('inexact')) : compiled()),
  })
  let [now, startedAt] = [0, 0]
  const dispatcher = new Dispatcher({
    ...components,
    peers: { alive: components.peers, schedulable: components.peers, subscribe: () => () => undefined },
    relativeSpeeds: new RelativeSpeeds({ clock: systemClock }),
    freeCores: () => 0,
    localSlots: { free: 2 },
    latencyMs: () => 1,
  })
  const refusals = new PeerRefusals({ clock: { now: () => now }, startOf: () => startedAt })
  Object.assign(components, { dispatcher, refusals })
  assert.equal(await compile('-g -c main.c'), 'peers-unable')
  assert.equal(await compile('-g -DOTHER -c other.c -o other.o'), 'declined-before')
  assert.equal(await compile('-c main.c'), 'peer')
  now += REFUSAL_REMEMBERED_MS
  assert.equal(await compile('-g -c main.c'), 'peers-unable')
  startedAt += 1 // The peer has restarted.
  assert.equal(await compile('-g -c main.c'), 'peers-unable')
})

test('a compile that stays local says if compatible compilers are still being tested', async () => {
  const { components, compile, ended } = clientOf(THEIRS, {})
  const local = { to: 'local', reason: 'no-toolchain' }
  Object.assign(components.dispatcher, { look: () => local, acquire: async () => local })
  Object.assign(components.compatible?.compilers ?? {}, {
    isProbing: true,
    qualified: () => [],
    whenQualified: async () => [],
  })
  await compile('-c main.c')
  assert.deepEqual(ended[0]?.place, {
    at: 'local',
    reason: 'no-toolchain',
    cause: 'compatible ones are still being tested',
  })
})

test('a compile carries the driver’s decision, for the peer to confirm', async () => {
  const digest = sha256('decision')
  const { components, compile } = clientOf(CLANG, {
    compileOn: async (_, { decision }) => compiled({ exitCode: decision === digest ? 0 : 1 }),
  })
  Object.assign(components, { driverDecisions: { of: async () => digest } })
  assert.equal(await compile('-c main.c'), 'peer')
})

test('a compatible compiler is paused for failing only if the local compiler then writes an object', async () => {
  for (const writesObject of [false, true]) {
    const { components, ledger, compile } = clientOf(THEIRS, { compileOn: async () => compiled({ exitCode: 1 }) })
    let size = 0
    const stat = () => (writesObject ? { ...STAT, size: ++size } : undefined)
    Object.assign(components, { peerFailures: new PeerFailures({ ...components, treeFiles: { stat } }) })
    for (let count = 0; count < 4; count += 1) assert.equal(await compile('-c main.c'), 'remote-failed')
    assert.equal(ledger.isPaused(`${CLANG.id} c ${THEIRS.id}`), writesObject)
  }
})

test("a compatible compiler's object is not used if its symbols hash the name of the worker's input", async () => {
  const outputs = new Map([['output.o', Buffer.from('??_R0?AUA@?A0x9C1771A2@@@8')]])
  const { compile } = clientOf(THEIRS, { compileOn: async () => compiled({ outputs }) })
  assert.equal(await compile('-c main.cc'), 'text-unfit')
})

test("for MSVC, a peer with the same clang is told the version of the client's Visual Studio", async () => {
  const sent: boolean[] = []
  const { compile } = clientOf(CLANG, {
    compileOn: async (_, { args }) => {
      sent.push(args.includes(MSVC_VERSION))
      return compiled()
    },
  })
  for (const line of [`--target=${MSVC} -c main.c`, '-c main.c']) assert.equal(await compile(line), 'peer')
  assert.deepEqual(sent, [true, false])
})

test("a peer's object with CodeView, which names its path, is not compared with one at another path", () => {
  const options = [`--target=${MSVC} -g`, `-target ${MSVC}19.44 -g`, '-g -gcodeview', `--target=${MSVC}`, '-g']
  const answers = options.map((each) => mayBeRedirected(compileOf(`clang ${each} -c a.c`), GCC.target))
  assert.deepEqual(answers, [false, false, false, true, true])
})
