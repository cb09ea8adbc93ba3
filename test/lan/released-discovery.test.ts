import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { buildReleased, RELEASES, releasedMissing } from '../integration/versions/released-program.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { createLab } from '../lab/lab.ts'
import { peersOnceUp } from '../lab/mesh.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const MEET_MAX_MS = 20_000

for (const version of ['0.1.0', '0.2.0'] as const) {
  const commit = RELEASES[version]
  const skip = labMissing() || programsMissing('nft') || releasedMissing(commit)
  test(`a node of ${version} finds a new node over mDNS, and is found by one`, { skip }, async (t) => {
    const released = await buildReleased(commit)
    t.after(() => rmSync(released, { recursive: true, force: true }))
    const lab = createLab({ hosts: 2 })
    t.after(() => lab.destroy())
    const [old, current] = [lab.host(1), lab.host(2)]
    bringKnownCompilers(current.home)
    // A connection proves that the node that made it has found the other, so only one of them may make it.
    for (const finder of [old, current]) {
      for (const host of lab.hosts) await setInbound(host, host === finder ? 'drop' : 'accept')
      old.spawn([join(released, 'bin/hg'), 'node', 'start', '--slots', '0'], { log: join(old.folder, 'node.log') })
      current.spawn(['hg', 'node', 'start', '--slots', '0'], { log: join(current.folder, 'node.log') })
      await eventually(`${finder.name} connects`, MEET_MAX_MS, async () => (await peersOnceUp(current)).length === 2)
      for (const host of lab.hosts) host.powerOff()
    }
  })
}

async function setInbound(host: Host, verdict: 'accept' | 'drop'): Promise<void> {
  const script = `
nft add table inet wall
nft add chain inet wall in '{ type filter hook input priority 0; }'
nft flush chain inet wall in
nft add rule inet wall in tcp dport 9000 ${verdict}`
  const { exitCode, stderr } = await host.run(['sh', '-ec', script])
  assert.equal(exitCode, 0, stderr)
}
