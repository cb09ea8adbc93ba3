import assert from 'node:assert/strict'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { systemRandom } from '../../../../src/base/random.ts'
import type { Call } from '../../../../src/execution/calls/call.ts'
import { Queries } from '../../../../src/toolchain/queries.ts'
import type { AnyToolchain } from '../../../../src/toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../../src/toolchain/toolchain-process.ts'
import { parseNvccCommand } from '../../../../src/tools/nvcc/nvcc-command.ts'
import { askForDryRun } from '../../../../src/tools/nvcc/nvcc-queries.ts'
import { agentBench } from '../../agent/agent-rig.ts'

/** The options of each dry run that calls with these variables lead to, including the appended ones. */
async function dryRunsOf(line: string, ...calls: readonly Record<string, string>[]): Promise<readonly string[]> {
  const { clock, table } = agentBench().components
  const runs: string[] = []
  const processes: ToolchainProcesses = {
    async ask(argv, { env }) {
      if (argv.includes('--dryrun')) runs.push([...argv.slice(2, -3), env['NVCC_APPEND_FLAGS'] ?? []].flat().join(' '))
      return { exitCode: 0, stdout: '80', stderr: '' }
    },
  }
  const observer = { directory: '/absent', logDirectory: tmpdir(), random: systemRandom, table }
  const components = { processes, queries: new Queries({ clock, processes, observer }), scratchFolder: tmpdir() }
  for (const variables of calls) {
    const env = new Map(Object.entries(variables))
    const command = parseNvccCommand(line.split(' '), { env, read: () => undefined })
    assert('modes' in command)
    const call = { hello: { compiler: '/cuda/nvcc', cwd: '/p' }, env, began: { now: clock.now() } } as unknown as Call
    const native = command.isNative ? { query: '/cuda/query', answer: '80' } : undefined
    await askForDryRun(components, call, { toolchain: {} as AnyToolchain, command, keyed: [] }, native)
  }
  return runs
}

test('the dry run for -arch=native is made once in each build', async () => {
  const builds = ['one', 'one', 'two', 'two'].map((HG_BUILD) => ({ HG_BUILD }))
  assert.deepEqual(await dryRunsOf('-arch=native -c a.cu', ...builds), ['-arch=native -c', '-arch=native -c'])
})

test('a dry run has one thread, wherever more were asked for', async () => {
  assert.deepEqual(await dryRunsOf('-c --threads 4 a.cu', { NVCC_APPEND_FLAGS: '-t2' }), ['-c -t2 --threads=1'])
})
