import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { INVITATION_VALID_MS } from '../../src/node/invite/invitations.ts'
import { eventually } from '../lab/eventually.ts'
import { meshComplete } from '../lab/mesh.ts'
import { keysOf, newMachines, succeeds } from '../lab/new-machines.ts'
import { labMissing, programsMissing } from '../lab/support.ts'
import { typeCommand } from '../lab/typed-command.ts'

const skip = labMissing() || programsMissing('script')
const NOTICED_MS = 90_000
const START = 'hg node start --trust-network'

/** Makes Node's wall clock jump ahead by the milliseconds in the file `skipped`, as after a laptop's sleep. */
const SKIPPING_CLOCK = `
const { readFileSync } = require('node:fs')
const { now } = Date
Date.now = () => now() + Number(readFileSync(__dirname + '/skipped', 'utf8'))
`

test('three machines that start together with --trust-network form a mesh, and a late fourth stays out', {
  skip,
}, async (t) => {
  const lab = newMachines(t, 4)
  const [members, late] = [lab.hosts.slice(0, 3), lab.host(4)]
  writeFileSync(join(lab.shared, 'clock.cjs'), SKIPPING_CLOCK)
  writeFileSync(join(lab.shared, 'skipped'), '0')
  const env = { NODE_OPTIONS: `--require ${join(lab.shared, 'clock.cjs')}` }
  const terminals = members.map((host, at) => typeCommand(host, `exec ${START}${at === 0 ? ' --detach' : ''}`, env))
  await meshComplete(members, NOTICED_MS)
  for (const terminal of terminals) {
    assert.match(terminal.screen(), /in the next 10 minutes, any machine on this network can join/)
    assert.doesNotMatch(terminal.screen(), /code|error/)
  }
  const key = await keysOf(members)
  assert.equal(key.length, 1)

  writeFileSync(join(lab.shared, 'skipped'), String(INVITATION_VALID_MS))
  // With --peer, it tries a member even though that no longer announces its trust.
  await succeeds(late, `${START} --detach --peer ${lab.host(1).address}:9000`)
  await eventually('the fourth is refused', NOTICED_MS, async () =>
    /h1 at .* has not joined this mesh/.test(await succeeds(late, 'sleep 3; hg peers')),
  )
  assert.equal((await keysOf([lab.host(1), late])).length, 2)
  await meshComplete(members, NOTICED_MS)

  assert.match(await succeeds(lab.host(2), 'hg mesh invite --trust-network'), /^in the next 10 minutes/)
  await meshComplete(lab.hosts, NOTICED_MS)
  assert.deepEqual(await keysOf(lab.hosts), key, 'the mesh that was opened keeps its key')
})

test('--trust-network works with --peer, and neither takes in nor moves a machine without it', { skip }, async (t) => {
  const lab = newMachines(t, 3)
  const [one, other, plain] = [lab.host(1), lab.host(2), lab.host(3)]
  await succeeds(plain, `hg node start --detach --peer ${one.address}:9000`)
  const ownKey = await keysOf([plain])
  await succeeds(one, `${START} --detach`)
  await succeeds(other, `${START} --detach --no-mdns --peer ${one.address}:9000 --peer ${plain.address}:9000`)
  await meshComplete([one, other], NOTICED_MS)
  assert.deepEqual(await keysOf([plain]), ownKey)
  assert.equal((await keysOf(lab.hosts)).length, 2)
  assert.match(await succeeds(one, `hg node stop; ${START} --detach`), /--trust-network has no effect/)
})
