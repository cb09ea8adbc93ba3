import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { isNodeStatus, type NodeStatus } from '../../src/status/snapshot.ts'
import { describeResult } from '../lab/command.ts'
import type { Host } from '../lab/host.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, meshComplete } from '../lab/mesh.ts'
import { nodeListens } from '../lab/nodes.ts'
import { labMissing } from '../lab/support.ts'

const NOTICED_MS = 90_000
/** Its check character is right. */
const WRONG_CODE = '0000-0000-0000-0000'

suite('three hosts are closed with two codes', { skip: labMissing() }, () => {
  let lab: Lab
  let firstCode: string
  before(() => {
    lab = createLab({ hosts: 3 })
    for (const { home } of lab.hosts) bringKnownCompilers(home)
  })
  after(() => lab.destroy())

  test('nodes started by hand and by a build restart into the closed mesh, with their flags', async () => {
    const [inviter, joiner] = [lab.host(1), lab.host(2)]
    launchNode(inviter, '--port', '9100')
    await succeeds(joiner, 'hgbuild', 'true')
    const both = [inviter, joiner]
    const open = await Promise.all(both.map(({ home }) => nodeListens(home)))
    assert.ok(open.every(({ meshOpen }) => meshOpen))

    assert.match(await fails(joiner, 'hg', 'mesh', 'join', WRONG_CODE), /no machine on this network has an invitation/)

    firstCode = await succeeds(inviter, 'hg', 'mesh', 'invite')
    await succeeds(joiner, 'hg', 'mesh', 'join', firstCode.toLowerCase())
    const closed = await Promise.all(both.map(statusOf))
    assert.ok(closed.every(({ meshOpen }) => !meshOpen))
    const kept = ({ pid, id, port, leavesWhenIdle }: NodeStatus) => ({ pid, id, port, leavesWhenIdle })
    assert.deepEqual(closed.map(kept), open.map(kept))
  })

  test('used, mistyped and wrong codes are refused, and start no node', async () => {
    assert.match(await fails(lab.host(3), 'hg', 'mesh', 'join', firstCode), /this code has already been used/)
    assert.match(await fails(lab.host(3), 'hg', 'mesh', 'join', firstCode.slice(1)), /the code has a typo/)
    assert.match(await fails(lab.host(3), 'hg', 'mesh', 'join', WRONG_CODE), /:9100 refused the code: it is wrong/)
    assert.match(await fails(lab.host(3), 'hg', 'node', 'status'), /no node is running/)
  })

  test('the new member invites a host that has no node yet, and another key is replaced only on request', async () => {
    const [member, joiner] = [lab.host(2), lab.host(3)]
    const { startedAt } = await statusOf(member)
    const code = await succeeds(member, 'hg', 'mesh', 'invite')
    assert.equal((await statusOf(member)).startedAt, startedAt, 'a node that has the key does not restart')
    await succeeds(joiner, 'hg', 'mesh', 'key', 'new')
    assert.match(await fails(joiner, 'hg', 'mesh', 'join', code), /already has a mesh key/)
    await succeeds(joiner, 'hg', 'mesh', 'join', code, '--replace')

    await meshComplete(lab.hosts, NOTICED_MS)
    const keys = await Promise.all(lab.hosts.map((host) => succeeds(host, 'hg', 'mesh', 'key', 'show')))
    assert.equal(new Set(keys).size, 1)
  })
})

async function succeeds(host: Host, ...argv: readonly string[]): Promise<string> {
  const result = await host.run(argv)
  assert.equal(result.exitCode, 0, describeResult(result))
  return result.stdout.trim()
}

async function fails(host: Host, ...argv: readonly string[]): Promise<string> {
  const result = await host.run(argv)
  assert.notEqual(result.exitCode, 0, describeResult(result))
  return result.stderr
}

async function statusOf(host: Host): Promise<NodeStatus> {
  const status: unknown = JSON.parse(await succeeds(host, 'hg', 'node', 'status', '--json'))
  assert.ok(isNodeStatus(status))
  return status
}
