import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { systemRandom } from '../../../src/base/random.ts'
import type { AskAgent } from '../../../src/cli/agent-client.ts'
import { belongings } from '../../../src/cli/belongings.ts'
import type { Context } from '../../../src/cli/command.ts'
import { SECTIONS } from '../../../src/cli/commands.ts'
import { runHg } from '../../../src/cli/run-hg.ts'
import { toolchainAnswers } from '../../../src/node/toolchain-answers.ts'
import type { ShippedToolchains } from '../../../src/shipping/shipped-toolchains.ts'
import { isToolchainListing } from '../../../src/status/toolchain-listing.ts'
import { inventoryOf } from '../shipping/inventories.ts'
import { ShippingRig } from '../shipping/shipping-rig.ts'

const OWN = inventoryOf('own', [''])

/** Runs `hg toolchains` on the machine `pi`, whose node is `shipped` or is not running. */
async function hg(rig: ShippingRig, shipped: ShippedToolchains | undefined, ...args: readonly string[]) {
  const stateDirectory = join(rig.folder, 'pi')
  const own = { failures: new Map([[OWN.driver, 'it has too many files']]) }
  const answers = toolchainAnswers({
    isAvailable: () => true,
    stateDirectory,
    maxBytes: 4096,
    installed: () => [OWN],
    own,
    shipped,
    gaps: () => [],
  })
  const ask: AskAgent = async (name, shape, args) => {
    const answer: unknown = shipped && JSON.parse(JSON.stringify((await answers.get(name)?.(args)) ?? null))
    return shape(answer) ? answer : undefined
  }
  let printed = ''
  const print = (text: string) => {
    printed += text
  }
  const context: Context = {
    terminal: { out: print, err: print, columns: undefined },
    ask,
    stateDirectory,
    env: {},
    cwd: rig.folder,
    clock: systemClock,
    random: systemRandom,
    interrupted: new AbortController().signal,
  }
  return { code: await runHg(SECTIONS, ['toolchains', ...args], context), printed }
}

test('hg toolchains lists installed and fetched compilers, and says why one cannot be sent or has no room', async (t) => {
  const rig = new ShippingRig(t)
  const worker = await rig.worker('pi', { maxBytes: 4096 })
  await rig.arrival(worker, rig.client('desk', ['x'.repeat(2048)]))
  rig.client('laptop', ['y'.repeat(5000)])
  await rig.until('it is refused', () => worker.refused().length > 0)
  const { printed } = await hg(rig, worker)
  assert.match(printed, /^\w{8} +own 14.2.0 +aarch64-linux-gnu +installed .* ready +\/opt\/own\/bin\/gcc$/m)
  assert.match(printed, /^\w{8} +desk 14.2.0 +aarch64-linux-gnu +desk +2.0 KiB .*\d\d:\d\d:\d\d +ready /m)
  assert.match(printed, /^fetched compilers take 2.0 KiB of 4.0 KiB$/m)
  assert.match(printed, /^\/opt\/own\/bin\/gcc cannot be sent to peers: it has too many files$/m)
  assert.match(printed, /^\/opt\/laptop\/bin\/gcc from laptop cannot be used: there is no room/m)
})

for (const isRunning of [true, false]) {
  test(`fetched compilers are listed and removed ${isRunning ? 'by' : 'without'} a running node`, async (t) => {
    const rig = new ShippingRig(t)
    const worker = await rig.worker('pi')
    const [first, second] = [rig.client('desk', ['one', 'shared']), rig.client('laptop', ['other', 'shared'])]
    for (const inventory of [first, second]) await rig.arrival(worker, inventory)
    for (const name of ['desk', 'laptop']) rig.leave(name)
    if (!isRunning) await worker.stop()
    const run = (...args: readonly string[]) => hg(rig, isRunning ? worker : undefined, ...args)

    assert.equal((await run('--remove', 'nothing')).code, 1)
    assert.deepEqual(await run('--remove', first.id.slice(0, 8)), {
      code: 0,
      printed: 'removed desk 14.2.0 from desk\n',
    })
    const listing: unknown = JSON.parse((await run('--json')).printed)
    assert(isToolchainListing(listing))
    const left = listing.shipped.map(({ from, state, bytes }) => ({ from, state, bytes }))
    assert.deepEqual(left, [{ from: 'laptop', state: 'ready', bytes: 11 }])
    await run('--remove', 'all')
    assert.deepEqual(rig.storedFiles('pi'), [])
  })
}

test('hg uninstall removes fetched compilers from a directory that HG_HOME names', async (t) => {
  const rig = new ShippingRig(t)
  await rig.arrival(await rig.worker('pi'), rig.client('desk', ['driver']))
  const stateDirectory = join(rig.folder, 'pi')
  const found = belongings({
    stateDirectory,
    env: { HG_HOME: stateDirectory },
    userHome: rig.folder,
    userId: 1_717_171,
  })
  assert(found.some(({ path }) => path === stateDirectory))
})
