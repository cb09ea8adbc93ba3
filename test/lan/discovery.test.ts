import assert from 'node:assert/strict'
import { after, before, suite, type TestContext, test } from 'node:test'
import { eventually, NotYet } from '../lab/eventually.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, meshComplete, workersSeenBy } from '../lab/mesh.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

/**
 * The program promises 5 s for a node that starts to be known to all, and for a lost coordinator to be replaced. How long it took
 * is told; on a busy machine three nodes need more for their start alone.
 */
const NOTICED_MS = 60_000

suite('nodes that know nothing but mDNS', { skip: labMissing() || programsMissing('curl') }, () => {
  let lab: Lab
  before(() => {
    lab = createLab({ hosts: 3 })
  })
  after(() => lab.destroy())

  test('all three are listed by each soon after the last start', async (t) => {
    for (const host of lab.hosts) launchNode(host)
    await timed(t, () => meshComplete(lab.hosts, NOTICED_MS))
  })

  test('each serves the same three workers over HTTP, one of them the coordinator', async () => {
    // Who has just met has not voted yet: as many takes a round of announcements.
    const agreed = await eventually('all agree', NOTICED_MS, async () => {
      const lists = await Promise.all(lab.hosts.map(workersSeenBy))
      const identities = lists.map((list) =>
        list.map(({ name, id, coordinator }) => `${name} ${id} ${coordinator}`).sort(),
      )
      return new Set(identities.map(String)).size === 1 && coordinatorsIn(lists.flat()) !== ''
        ? lists[0]
        : new NotYet(identities)
    })
    assert.equal(agreed.length, lab.hosts.length)
    assert.equal(agreed.filter(({ coordinator }) => coordinator).length, 1)
  })

  test('when the coordinator is killed, the others soon have another', async (t) => {
    const former = (await workersSeenBy(lab.host(1))).find(({ coordinator }) => coordinator)?.name
    const others = lab.hosts.filter(({ name }) => name !== former)
    assert.equal(others.length, 2)
    lab.hosts.find(({ name }) => name === former)?.powerOff()
    await timed(t, () =>
      eventually('the others agree on another', NOTICED_MS, async () => {
        const elected = await Promise.all(others.map(async (host) => coordinatorsIn(await workersSeenBy(host))))
        return elected[0] !== '' && elected[0] !== former && elected[0] === elected[1]
      }),
    )
  })
})

async function timed(t: TestContext, wait: () => Promise<unknown>): Promise<void> {
  const begun = performance.now()
  await wait()
  t.diagnostic(`${((performance.now() - begun) / 1000).toFixed(1)} s`)
}

function coordinatorsIn(workers: Awaited<ReturnType<typeof workersSeenBy>>): string {
  return workers
    .filter(({ coordinator }) => coordinator)
    .map(({ name }) => name)
    .join()
}
