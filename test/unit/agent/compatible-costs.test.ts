import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { planGuess } from '../../../src/look-ahead/speculation/early-compile.ts'
import type { ToolchainId } from '../../../src/toolchain/toolchain.ts'
import { CompatibleLedger } from '../../../src/tools/cc/plans/compatible-ledger.ts'
import { TREE } from '../scheduler/main-tree.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'
import { GCC, REQUEST } from '../worker/worker-rig.ts'
import { agentBench, COMPILE, compiled, PI } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

const SOURCE = '/home/ada/project/main.c'
const OURS = { ...GCC, family: 'clang', version: 'clang 19.1.7', versionScheme: 'llvm' } as const
const THEIRS = { id: sha256('theirs') as ToolchainId, version: 'clang 19.1.0', target: OURS.target, llvmMajor: 19 }
const PREPROCESSED = { stdout: Buffer.from('# 1 "main.c"\nint main(void) { return 0; }\n'), cpuMs: 500 }
const ANSWER = compiled({ outputs: new Map([['output.o', Buffer.from('OBJECT')]]) })

test('the cost of preprocessing is learned from CPU time, and not from how long a guess took', async () => {
  const { components, serve, ended } = agentBench({ tree: TREE, compileOn: async () => ANSWER })
  const ledger = new CompatibleLedger(components)
  const peer = { id: PI, announcement: announcementOf({ toolchains: [THEIRS] }), connected: true }
  Object.assign(components, {
    toolchains: { ...components.toolchains, byDriver: async () => OURS },
    peers: () => [{ ...peer, silentMs: 0, failures: 0 }],
    runInNode: async () => ({ ...PREPROCESSED, isElapsed: true, exitCode: 0, stderr: new Uint8Array() }),
    compatible: {
      byDefault: true,
      ledger,
      compilers: { noteUse: () => undefined, qualified: () => [THEIRS], whenQualified: async () => [THEIRS] },
      drivers: { defaults: async () => ({ triple: OURS.target, args: [] }) },
    },
  })
  const launcher = new FakeLauncher(COMPILE, [], () => PREPROCESSED)

  const guess = await planGuess(components, launcher.hello, { cancelled: new AbortController().signal })
  await guess?.steps.remote?.prepare?.(PI)
  const action = guess?.steps.remote?.actionFor(guess.action, PI)
  assert.ok(action?.alternative)
  assert.equal(typeof (await guess?.steps.remote?.accept(ANSWER, action, PI)), 'object')
  assert.equal(ledger.clientMs(`${REQUEST.toolchain} c`), 0)

  await serve(launcher)
  assert.equal(ended.at(-1)?.place.at, 'peer')
  assert.ok(ledger.clientMs(`${REQUEST.toolchain} c`) > 0)
})

test("a source's cost is learned from a local compile, too", async () => {
  const { components, serve, ended } = agentBench({ tree: TREE, peers: [] })
  await serve(new FakeLauncher(COMPILE, [], () => ({ cpuMs: 1234 })))
  assert.equal(ended.at(-1)?.place.at, 'local')
  assert.equal(components.costs.estimate({ source: SOURCE, bytes: 1 }), 1234)
})
