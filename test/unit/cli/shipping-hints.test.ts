import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AskAgent } from '../../../src/cli/agent-client.ts'
import { progressText } from '../../../src/cli/build/progress-line.ts'
import { peersTable } from '../../../src/cli/commands/peers.ts'
import { checkShipping } from '../../../src/cli/doctor/peers-check.ts'
import { shippingLines, toolchainGapsOf } from '../../../src/cli/shipping-hints.ts'
import { toolchainAnswers } from '../../../src/node/toolchain-answers.ts'
import type { Announcement } from '../../../src/protocols/announcement.ts'
import { type OwnCompilers, toolchainGaps } from '../../../src/shipping/toolchain-gaps.ts'
import { workerList } from '../../../src/status/snapshot.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'
import { inventoryOf } from '../shipping/inventories.ts'

const [GCC, CLANG] = [inventoryOf('gcc', ['']), inventoryOf('clang', [''])]
const MISSING = { 'no-toolchain': 3 }

function peer(name: string, facts: Partial<Announcement> = {}): Announcement {
  return announcementOf({ name, toolchains: [], fetchesToolchains: true, ...facts })
}

/** The node of a client that has built with gcc. */
function clientOf(peers: readonly Announcement[], facts: Partial<OwnCompilers> = {}): AskAgent {
  const own = { machine: announcementOf(), installed: [GCC, CLANG], used: [GCC], mayShip: true }
  const gaps = () => toolchainGaps(peers, { ...own, lacksOptIn: () => false, isUnshippable: () => false, ...facts })
  const unused = { stateDirectory: '', maxBytes: 0, installed: () => [], own: undefined, shipped: undefined }
  return async (name, shape) => {
    const answer = toolchainAnswers({ isAvailable: () => true, ...unused, gaps }).get(name)?.(undefined)
    assert(shape(answer))
    return answer
  }
}

test('the summary names the peers that lack a compiler', async () => {
  const others = [peer('pc', { arch: 'x64' }), peer('twin', { toolchains: [GCC] }), peer('busy', { slots: 0 })]
  const ask = clientOf([peer('pi'), peer('nas'), ...others])
  assert.deepEqual(await shippingLines(ask, MISSING), [
    'pi and nas lack gcc 14.2.0 so far; if that lasts, `hg toolchains` there shows why',
  ])
  assert.deepEqual(await shippingLines(ask, { 'configure-test': 9 }), [], 'more workers would not have helped')
})

test('a worker without a sandbox is named', async () => {
  const ask = clientOf([peer('pi', { sandboxed: false, fetchesToolchains: false })])
  assert.deepEqual(await shippingLines(ask, MISSING), [
    'pi lacks gcc 14.2.0, and a peer’s compiler runs only in a sandbox; `hg doctor` there shows how to enable the sandbox',
  ])
})

test('a transfer shows in the summary, the progress line and the list of peers', async () => {
  const peers = [peer('pi', { fetchedPercent: 30 }), peer('nas', { fetchedPercent: 50 })]
  const ask = clientOf(peers)
  assert.match(
    (await shippingLines(ask, { 'toolchain-in-transit': 2 })).join(),
    /^gcc 14.2.0 is being sent to 2 peers \(40%\)/,
  )
  const progress = { compiles: 2, expected: null, leftMs: null, running: {} }
  assert.match(
    progressText(progress, await toolchainGapsOf(ask)),
    /2 compiles · compiler being sent to 2 peers \(40%\)$/,
  )
  const self = { id: 'pi', announcement: peer('pi', { fetchedPercent: 30 }), latencyMs: undefined }
  assert.match(peersTable(workerList({ self, peers: [], coordinator: undefined })), /worker +fetching one \(30%\)\n/)
})

test('what follows from settings is told by hg doctor, and not after every build', async () => {
  for (const [ask, todo] of [
    [clientOf([peer('pi', { fetchesToolchains: false })]), /--toolchain-size/],
    [clientOf([peer('pi')], { mayShip: false }), /--no-ship-toolchains/],
    [clientOf([peer('pi')], { lacksOptIn: () => true }), /--ship-cuda/],
  ] as const) {
    assert.deepEqual(await shippingLines(ask, MISSING), [])
    assert.match((await checkShipping({ ask }))[0]?.todo ?? '', todo)
  }
})

test('before any build, hg doctor names only peers that have none of the compilers and cannot fetch them', async () => {
  const peers = [peer('pi'), peer('nas', { toolchains: [CLANG] })]
  const found = async (facts: Partial<OwnCompilers>) =>
    (await checkShipping({ ask: clientOf(peers, { used: [], ...facts }) })).map(({ found }) => found)
  assert.deepEqual(await found({ mayShip: false }), ['pi lacks gcc 14.2.0'])
  assert.deepEqual(await found({}), [])
})
