import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RunRequest } from '../../../../../src/action/runner.ts'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { QUERY_RETRY_MS } from '../../../../../src/base/limits/limits.ts'
import type { RunnableToolchain } from '../../../../../src/contract/worker-rules.ts'
import { Queries } from '../../../../../src/toolchain/queries.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import { decisionIn } from '../../../../../src/tools/cc/toolchain/driver-decision.ts'
import { ccRules } from '../../../../../src/tools/cc/worker/compile-rules.ts'

const ON_CLIENT =
  ' "/opt/clang" "-cc1" "-isysroot" "pi" "-internal-isystem" "pi/include" "-target-feature" "+outline-atomics"'
const ALIKE = ' "/usr/bin/clang" "-cc1" "-fdebug-prefix-map=/job=" "-target-feature" "+outline-atomics"'

test('sources that differ only in macros, directories, warnings and outputs share one dry run', async () => {
  const { compile, runs } = worker()
  for (const name of ['a', 'b'])
    await compile(
      `-O2 -D${name} -I ${name} -W${name} -frandom-seed=${name} -MD -MF ${name}.d -c ${name}.c -o ${name}.o`,
    )
  await compile('-O3 -c a.c')
  assert.deepEqual(runs, ['dry run', 'compile', 'compile', 'dry run', 'compile'])
})

test('a driver that has come to decide otherwise compiles nothing', async () => {
  const { compile, runs, machine } = worker()
  await compile('-c a.c')
  Object.assign(machine, { now: QUERY_RETRY_MS, printed: ' "/usr/bin/clang" "-cc1"' })
  await assert.rejects(compile('-c a.c'), /refused: inexact/)
  assert.deepEqual(runs, ['dry run', 'compile', 'dry run'])
})

function worker() {
  const machine = { now: 0, printed: ALIKE }
  const runs: string[] = []
  const id = sha256('clang') as ToolchainId
  const compiler = '/usr/bin/clang'
  const run = async ({ args }: RunRequest) => {
    runs.push(args.includes('-###') ? 'dry run' : 'compile')
    const usage = { wallMs: 0, userMs: 0, systemMs: 0, maxRssBytes: 0 }
    return {
      exitCode: 0,
      signal: undefined,
      stdout: Buffer.of(),
      stderr: Buffer.from(machine.printed),
      outputs: [],
      usage,
    }
  }
  const runnable: RunnableToolchain = {
    toolchain: { id, family: 'clang', version: 'clang 19', target: 'aarch64-linux-gnu', driver: compiler },
    runner: { run, view: 0 },
    answersTo: () => true,
    partToPlace: (tree) => tree,
    objection: async () => undefined,
    doubt: assert.fail,
    ended: async () => true,
  }
  const confirmed = ccRules({
    queries: new Queries({ clock: { now: () => machine.now, wallTime: () => 0 } }),
    ltoCompilers: { digestOf: async () => undefined },
  }).run
  const input = { kind: 'text', path: 'a.c', bytes: 0, sentBytes: 0 } as const
  const request = { toolchain: id, cwd: '/p', env: [], outputs: [], input, decision: decisionIn(ON_CLIENT) }
  const compile = (line: string) =>
    confirmed({ ...request, args: line.split(' ') }, runnable, { compiler, files: [] }, new AbortController().signal)
  return { compile, runs, machine }
}
