import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { type Sha256Hex, sha256 } from '../../src/base/data/digest.ts'
import { type Prove, sandboxProof } from '../../src/sandbox/sandbox-proof.ts'
import type { Toolchain, ToolchainId } from '../../src/toolchain/toolchain.ts'
import { type ToolchainProcesses, toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { kindOf } from '../../src/tools/registry.ts'
import { eventually } from '../lab/eventually.ts'
import { appears, descendants } from './sandbox-processes.ts'
import { type SandboxBench, sandboxBench } from './sandbox-rig.ts'
import { undo } from './undo.ts'

// How a worker finds out whether it can compile for peers.

const HELPER = join(import.meta.dirname, '../../dist/sandbox')
const ENDS_WITHIN_MS = 10_000
const SIGNAL = new AbortController().signal

function toolchainAt(driver: string): Toolchain {
  return { id: sha256(driver) as ToolchainId, family: 'gcc', version: 'gcc 12', target: 'x86_64-linux-gnu', driver }
}

interface ProvingBenchInit {
  readonly helper?: string
  readonly processes?: ToolchainProcesses
  /** The files reported as parts of every toolchain. */
  readonly parts?: readonly string[]
}

async function provingBench(
  t: TestContext,
  { helper = HELPER, processes = toolchainProcesses, parts = [] }: ProvingBenchInit = {},
): Promise<{ readonly bench: SandboxBench; readonly prove: Prove }> {
  const bench = await sandboxBench({ helper })
  undo(t, () => bench.stop())
  const { runner, folder } = bench
  const contents = {
    write: async (_digest: Sha256Hex, bytes: Uint8Array) => bench.keep(bytes).bytes === bytes.length,
    file: (digest: Sha256Hex) => `${digest.slice(0, 2)}/${digest.slice(2)}`,
  }
  const toolchains = { partsOf: () => parts, libraryFoldersOf: async () => [] }
  return { bench, prove: sandboxProof({ kindOf, runner, processes, toolchains, contents, temporaryFolder: folder }) }
}

for (const tool of ['gcc', 'g++', 'clang']) {
  const driver = spawnSync('sh', ['-c', `readlink -f "$(command -v ${tool})"`])
    .stdout.toString()
    .trim()
  const skip = driver === '' ? `${tool} is not installed` : false
  for (const helper of [HELPER, '/absent']) {
    test(`${tool} gives the same code ${helper === HELPER ? 'in a sandbox' : 'in an unconfined run'} as outside`, {
      skip,
    }, async (t) => {
      const { prove } = await provingBench(t, { helper })
      assert.deepEqual(await prove(toolchainAt(driver), SIGNAL), { kind: 'fit' })
    })
  }
}

test('a compiler that generates different code outside the sandbox is unfit, until that ends', async (t) => {
  const added = ['-fstack-protector-all']
  const processes: ToolchainProcesses = {
    ask: (argv, init) => toolchainProcesses.ask([...argv, ...added], init),
  }
  const { prove } = await provingBench(t, { processes })
  const proof = await prove(toolchainAt('/usr/bin/gcc'), SIGNAL)
  assert(proof.kind === 'unfit')
  assert.match(proof.why, /different code/)
  added.pop()
  assert.deepEqual(await prove(toolchainAt('/usr/bin/gcc'), SIGNAL), { kind: 'fit' })
})

test('a compiler that reads a hidden path is unfit, whatever the probe gives', async (t) => {
  const hidden = '/home/me/.config/clang/clang.cfg'
  const parts = ['/usr/bin/gcc', '/usr/lib/gcc/12/../../../bin/as', '/etc/clang/clang.cfg']
  const { bench, prove } = await provingBench(t, { parts })
  assert.deepEqual(await prove(toolchainAt('/usr/bin/gcc'), SIGNAL), { kind: 'fit' })
  if (bench.runner.sandbox.kind === 'none') return
  const { prove: proveHidden } = await provingBench(t, { parts: [...parts, hidden] })
  const proof = await proveHidden(toolchainAt('/usr/bin/gcc'), SIGNAL)
  assert.deepEqual(proof, {
    kind: 'unfit',
    reason: 'hidden-file',
    why: `it reads ${hidden}, which the sandbox does not show`,
  })
})

test('a program that is not a compiler is unfit', async (t) => {
  const { prove } = await provingBench(t)
  assert.equal((await prove(toolchainAt('/bin/false'), SIGNAL)).kind, 'unfit')
})

test('a failure to create sandboxes is reported until it is resolved', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'helper-'))
  undo(t, () => rmSync(folder, { recursive: true }))
  const helper = join(folder, 'sandbox')
  const allow = (isAllowed: boolean) =>
    writeFileSync(helper, `#!/bin/sh\n${isAllowed ? `exec '${HELPER}' "$@"` : 'exit 1'}\n`)
  allow(true)
  chmodSync(helper, 0o755)
  const { bench, prove } = await provingBench(t, { helper })
  const gcc = toolchainAt('/usr/bin/gcc')
  assert.deepEqual(await prove(gcc, SIGNAL), { kind: 'fit' })
  allow(false)
  await bench.runner.renew()
  assert.equal((await prove(gcc, SIGNAL)).kind, 'broken')
  allow(true)
  await bench.runner.renew()
  assert.deepEqual(await prove(gcc, SIGNAL), { kind: 'fit' })
})

test('running compiles survive a renewal, and the old supervisor exits afterwards', async (t) => {
  const { bench } = await provingBench(t)
  if (bench.runner.sandbox.kind === 'none') return t.skip('no namespaces')
  const supervisors = () => descendants().filter(({ command }) => command === 'sandbox').length
  const run = bench.shell('while [ ! -e /tmp/go ]; do :; done; echo went on')
  const { pid } = await appears('sh')
  await bench.runner.renew()
  assert.equal(Buffer.from((await bench.shell('echo new')).stdout).toString(), 'new\n')
  writeFileSync(`/proc/${pid}/root/tmp/go`, '')
  assert.equal(Buffer.from((await run).stdout).toString(), 'went on\n')
  // One supervisor and its spare sandboxes.
  await eventually('the old supervisor has ended', ENDS_WITHIN_MS, () => supervisors() <= 3)
})
