import assert from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { WorkerStatus } from '../../src/status/snapshot.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { meshComplete, workersSeenBy } from '../lab/mesh.ts'
import { fails, keysOf, newMachines, succeeds } from '../lab/new-machines.ts'
import { nodeListens } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'
import { CODE, typeCommand } from '../lab/typed-command.ts'

const skip = labMissing() || programsMissing('script', 'curl', 'make', 'ss')
const NOTICED_MS = 60_000
/** Its check character is right. */
const WRONG_CODE = '0000-0000-0000-0000'
const PROMPT = /code shown on (\w+) \(Enter to stay alone\): /

test('three new machines form a mesh with the code that the first one shows', { skip }, async (t) => {
  const lab = newMachines(t, 4)
  const first = typeCommand(lab.host(1), 'exec hg node start')
  const [code] = await first.shows(CODE)

  assert.match(await fails(lab.host(1), `hg mesh join ${code}`), /this is the code of this machine/)
  assert.ok(!existsSync(join(lab.host(1).home, 'auto-mesh.key.shared')))

  const second = typeCommand(lab.host(2), 'exec hg node start')
  await second.shows(
    /h1 \(10\.77\.0\.1:9000\) is inviting machines; members can read each other’s sources\ncode shown on h1/,
  )
  const ownKey = await keysOf([lab.host(2)])
  second.type(code.slice(1))
  await second.shows(/the code has a typo[\s\S]*code shown on/)
  second.type(WRONG_CODE)
  await second.shows(/refused the code: it is wrong[\s\S]*code shown on/)
  assert.deepEqual(await keysOf([lab.host(2)]), ownKey)
  second.type(code.toLowerCase().replaceAll('-', ' '))
  await second.shows(/node h2 has joined the mesh of h1/)

  const third = typeCommand(lab.host(3), 'exec hg node start --detach')
  await third.shows(PROMPT)
  third.type(code.replaceAll('-', ''))
  assert.equal((await third.ended).exitCode, 0, third.screen())

  const fourth = typeCommand(lab.host(4), 'exec hg node start --detach')
  await fourth.shows(PROMPT)
  fourth.type('')
  assert.equal((await fourth.ended).exitCode, 0, fourth.screen())
  assert.match(fourth.screen(), /it is alone in its mesh/)

  const members = lab.hosts.slice(0, 3)
  await meshComplete(members, NOTICED_MS)
  assert.equal((await keysOf(members)).length, 1)
  assert.deepEqual(first.screen().match(/\S+ \S+ has joined/g), [
    'h2 (10.77.0.2) has joined',
    'h3 (10.77.0.3) has joined',
  ])
  const outsiders = (workers: readonly WorkerStatus[]) =>
    workers.flatMap(({ name, joined, slots, hint }) => (joined ? [] : `${name} ${slots} ${hint}`))
  const listed = ['h4 0 to add it, run `hg mesh invite` here and `hg mesh join CODE` there']
  assert.deepEqual(outsiders(await workersSeenBy(lab.host(1))), listed)
  assert.deepEqual(outsiders(await listedOn(lab.host(1))), listed)
  assert.match(await succeeds(lab.host(1), 'hg peers'), /^h4 .* not joined/m)
  assert.deepEqual(
    (await listedOn(lab.host(4))).map(({ name }) => name),
    ['h4', 'h1', 'h2', 'h3'],
  )

  const again = typeCommand(lab.host(3), 'hg node stop; exec hg node start --detach')
  assert.equal((await again.ended).exitCode, 0, again.screen())
  assert.doesNotMatch(again.screen(), /code|alone/, 'a member neither asks nor invites')
})

test('of three machines that start together, one shows a code and the others ask for it', { skip }, async (t) => {
  const lab = newMachines(t, 3)
  const terminals = lab.hosts.map((host) => typeCommand(host, 'exec hg node start --detach'))
  await Promise.all(terminals.map((terminal) => terminal.shows(/code shown on|and enter /)))
  const codes = terminals.flatMap((terminal) => terminal.screen().match(CODE) ?? [])
  assert.equal(codes.length, 1, terminals.map((terminal) => terminal.screen()).join('\n'))
  for (const terminal of terminals) terminal.type(codes[0] ?? '')
  for (const terminal of terminals) assert.equal((await terminal.ended).exitCode, 0, terminal.screen())
  await meshComplete(lab.hosts, NOTICED_MS)
})

test('two meshes that invite at once stay apart, and a member leaves one only with --replace', { skip }, async (t) => {
  const lab = newMachines(t, 3)
  const [one, other, joiner] = [lab.host(1), lab.host(2), lab.host(3)]
  assert.match(await fails(joiner, `hg mesh join ${WRONG_CODE}`), /no machine .* has an invitation/)
  await succeeds(other, 'hg mesh key new')
  const [automatic, supplied] = await Promise.all(
    [one, other].map((host) => succeeds(host, 'hg mesh invite 2>/dev/null')),
  )
  assert.match(await fails(joiner, `hg mesh join ${WRONG_CODE}`), /refused the code: it is wrong/)
  assert.match(await fails(joiner, 'hg node status'), /no node is running/)

  await succeeds(joiner, `hg mesh join ${automatic}`)
  await meshComplete([one, joiner], NOTICED_MS)
  assert.ok(!existsSync(join(joiner.home, 'mesh.key')), 'storage does not demand an automatic key')
  assert.match(await fails(joiner, `hg mesh join ${supplied}`), /already in a mesh with other machines\n.*--replace/)
  assert.match(await fails(one, `hg mesh join ${supplied}`), /already in a mesh/)
  assert.match(await fails(other, `hg mesh join ${automatic}`), /already has a mesh key/)
  assert.equal((await keysOf([one, joiner])).length, 1)

  await succeeds(joiner, `hg mesh join ${supplied} --replace`)
  await meshComplete([other, joiner], NOTICED_MS)
  assert.deepEqual(
    ['mesh.key', 'auto-mesh.key'].map((name) => existsSync(join(joiner.home, name))),
    [true, false],
  )
})

test('a join that is interrupted changes nothing, and the same code works afterwards', { skip }, async (t) => {
  const lab = newMachines(t, 2)
  const [inviter, joiner] = [lab.host(1), lab.host(2)]
  const code = await succeeds(inviter, 'hg mesh invite 2>/dev/null')
  await succeeds(joiner, 'hg node start --detach')
  const ownKey = await keysOf([joiner])
  const { pid } = await nodeListens(inviter.home)
  process.kill(pid, 'SIGSTOP')
  const joining = typeCommand(joiner, `exec hg mesh join ${code} --peer ${inviter.address}`)
  await eventually('the joiner connects', NOTICED_MS, async () => (await succeeds(joiner, 'ss -Htn dport 9000')) !== '')
  joining.type('\x03')
  assert.equal((await joining.ended).exitCode, 1, joining.screen())
  assert.match(joining.screen(), /interrupted\n.*run the command again/)
  process.kill(pid, 'SIGCONT')
  assert.deepEqual(await keysOf([joiner]), ownKey)
  await succeeds(joiner, `hg mesh join ${code}`)
  await meshComplete(lab.hosts, NOTICED_MS)
})

test('a lone node that a build starts stays off the network, and names a nearby machine once', { skip }, async (t) => {
  const lab = newMachines(t, 2)
  const [builder, nearby] = [lab.host(1), lab.host(2)]
  await succeeds(nearby, 'hg node start --detach')
  writeFileSync(join(builder.folder, 'Makefile'), 'all: a.o\n\t@sleep 2\na.c:\n\techo "int a;" > $@\n')
  const build = typeCommand(builder, 'exec hgbuild make -s')
  assert.equal((await build.ended).exitCode, 0, build.screen())
  assert.match(build.screen(), /^hybridgrid: nearby, but not in this mesh: h2;/m)
  assert.doesNotMatch(await succeeds(builder, 'hg node stop; hgbuild make -sB'), /nearby/)
  assert.match(await succeeds(builder, 'hg peers'), /^h2 .* not joined/m)
  await eventually('the node listens only on loopback', NOTICED_MS, async () => {
    const open = (await succeeds(builder, 'ss -Hltun')).split('\n').filter((line) => !line.includes('127.0.0.1:'))
    return open.length === 0 || new NotYet(open)
  })
  assert.deepEqual(
    (await listedOn(nearby)).map(({ name }) => name),
    ['h2'],
  )

  const before = await nodeListens(builder.home)
  await succeeds(builder, `hg mesh join ${await succeeds(nearby, 'hg mesh invite 2>/dev/null')}`)
  assert.equal((await nodeListens(builder.home)).pid, before.pid)
  await meshComplete(lab.hosts, NOTICED_MS)
  assert.match(await succeeds(nearby, 'hgbuild true'), /^hybridgrid: h1 \(10\.77\.0\.1\) has joined the mesh$/m)
  await succeeds(builder, 'hg node stop; hgbuild true; hg jobs')
  await meshComplete(lab.hosts, NOTICED_MS)
})

test('`hg node start` takes the place of such a node, and asks for the code of its --peer', { skip }, async (t) => {
  const lab = newMachines(t, 2)
  const [inviter, joiner] = [lab.host(1), lab.host(2)]
  const code = await succeeds(inviter, 'HG_MDNS=off hg mesh invite 2>/dev/null')
  await succeeds(joiner, 'hgbuild true')
  const start = typeCommand(joiner, `exec hg node start --detach --no-mdns --peer ${inviter.address}:9000`)
  await start.shows(/code shown on 10\.77\.0\.1:9000/)
  await eventually('the way to join is shown', NOTICED_MS, async () =>
    (await succeeds(joiner, 'hg peers')).includes('`hg mesh join CODE --peer 10.77.0.1:9000`'),
  )
  start.type(code)
  assert.equal((await start.ended).exitCode, 0, start.screen())
  await meshComplete(lab.hosts, NOTICED_MS)
})

async function listedOn(host: Host): Promise<readonly WorkerStatus[]> {
  return JSON.parse(await succeeds(host, 'hg peers --json')).peers
}
