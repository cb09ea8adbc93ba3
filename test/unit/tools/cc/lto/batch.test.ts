import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { untilAborted } from '../../../../../src/base/async/until-aborted.ts'
import { silentLog } from '../../../../../src/base/log.ts'
import type { RunPart } from '../../../../../src/contract/tool.ts'
import type { LauncherCall } from '../../../../../src/execution/calls/call.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import { Batch } from '../../../../../src/tools/cc/lto/batch.ts'
import { eventually } from '../../../../lab/eventually.ts'

type Ending = { readonly exitCode?: number; readonly warning?: string }

/** A batch of jobs named after their sizes in megabytes. They run locally unless there are peer slots, and end when told to. */
function batchOf(t: TestContext, sizes: readonly number[], peerSlots = 0) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-batch-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const staging = join(folder, 'staging')
  mkdirSync(staging)
  const running = new Map<string, (ending: Ending) => void>()
  const run: RunPart = async (call, plan) => {
    const { subject = '' } = (await plan?.(call)) ?? {}
    const { launcher } = call
    const work = async () => {
      const ended = new Promise<Ending>((resolve) => running.set(subject, resolve))
      const { exitCode = 0, warning = '' } = await untilAborted(ended, launcher.closed).finally(() =>
        running.delete(subject),
      )
      await launcher.write(join(staging, subject), 0o666, Buffer.from(subject))
      launcher.print('stderr', warning)
      await launcher.exit(exitCode)
    }
    return peerSlots > 0 || call.localLimit === undefined ? work() : call.localLimit.hold(work, launcher.closed)
  }
  const jobs = sizes.map((size) => ({
    args: [],
    staged: join(staging, `${size}`),
    output: join(folder, `${size}.o`),
    bytes: size * 1e6,
    plan: async () =>
      ({ kind: 'untouched', subject: `${size}`, isCompile: true, reason: 'no-peers', light: false }) as const,
  }))
  const batch = new Batch(
    { log: silentLog, run, dispatcher: { slotsFor: () => peerSlots } },
    { toolchain: { id: 'gcc' as ToolchainId }, compiler: 'gcc', jobs, folder: staging },
  )
  const enter = (closed = new AbortController().signal) =>
    batch.join(
      {
        hello: { umask: 0 },
        launcher: { hello: {}, closed, temporary: (path) => assert.equal(path, staging) },
      } as LauncherCall,
      1,
    )
  const runs = (...wanted: readonly number[]) =>
    eventually(`${wanted} run`, 5_000, () => [...running.keys()].join() === wanted.join(), 1)
  const end = (size: number, ending: Ending = {}) => running.get(`${size}`)?.(ending)
  return { batch, folder, enter, runs, end }
}

test('without peers, one job runs for each inner call, the largest first', async (t) => {
  const { enter, runs, end, folder } = batchOf(t, [1, 3, 2])
  const first = enter()
  await runs(3)
  const second = enter()
  await runs(3, 2)
  end(2)
  await runs(3, 1)
  end(3)
  end(1)
  await Promise.all([first, second])
  assert.deepEqual(readdirSync(folder).sort(), ['1.o', '2.o', '3.o'])
})

test('one inner call keeps all peers busy', async (t) => {
  const { batch, enter, runs, end } = batchOf(t, [1, 2, 3, 4, 5, 6, 7], 2)
  const joined = enter()
  await runs(7, 6, 5, 4, 3)
  end(5)
  await runs(7, 6, 4, 3, 2)
  await Promise.all([batch.end(), joined])
})

test('a job that warns is put in place by its own inner call, and one that fails is left to it', async (t) => {
  const { batch, folder, enter, runs, end } = batchOf(t, [1, 2], 1)
  const joined = enter()
  await runs(2, 1)
  end(1, { warning: 'careful' })
  end(2, { exitCode: 1 })
  await joined
  const [warned, failed] = [join(folder, '1.o'), join(folder, '2.o')]
  assert.equal(existsSync(warned), false)
  assert.equal((await batch.collect(warned))?.stderr.toString(), 'careful')
  assert.equal(await batch.collect(failed), undefined)
  assert.deepEqual([warned, failed].map(existsSync), [true, false])
})

test('an interrupted inner call ends the batch, which leaves no files', async (t) => {
  const { batch, folder, enter, runs, end } = batchOf(t, [1, 2, 3])
  const interrupt = new AbortController()
  const joined = enter(interrupt.signal)
  await runs(3)
  end(3, { warning: 'careful' })
  await runs(2)
  interrupt.abort(new Error('interrupted'))
  await assert.rejects(joined, /interrupted/)
  await runs()
  await batch.end()
  assert.deepEqual(readdirSync(folder), [])
})
