import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { systemClock } from '../../../../../src/base/clock.ts'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { silentLog } from '../../../../../src/base/log.ts'
import type { Announcement } from '../../../../../src/protocols/announcement.ts'
import type { PeerId } from '../../../../../src/protocols/mesh.ts'
import type { PeerTableListener } from '../../../../../src/scheduler/peers/peer-table.ts'
import type { Toolchain, ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../../../src/toolchain/toolchain-process.ts'
import { behaviourOf } from '../../../../../src/tools/cc/equivalence/equivalence.ts'
import { compileProbe } from '../../../../../src/tools/cc/toolchain/probes.ts'
import { EquivalentToolchains } from '../../../../../src/tools/cc/worker/equivalent-toolchains.ts'
import { announcementOf } from '../../../scheduler/peers/announcements.ts'

/** Compilers whose objects are their arguments. */
const processes: ToolchainProcesses = {
  ask: async ([, ...args], { cwd }) => {
    const output = args.indexOf('-o')
    const said = args.filter((arg) => !arg.startsWith('-fdebug-prefix-map=')).join(' ')
    if (output >= 0) writeFileSync(join(cwd, args[output + 1] ?? ''), said)
    return { exitCode: 0, stdout: '', stderr: '' }
  },
}
const components = { processes, temporaryFolder: tmpdir() }
const VERSION = 'Debian clang version 14.0.6'
const PI_TARGET = 'aarch64-unknown-linux-gnu'

const identityOf = (target: string, files: string, probe: string) =>
  ['clang', 'c', target, VERSION, `driver ${sha256(files)}`, `probe ${probe}`].join('\n')

/** `silent`: so many times the Pi does not answer. */
async function stage(told: Partial<Announcement> = {}, { silent = 0 } = {}) {
  let laterMs = 0
  const driver = '/usr/bin/clang'
  const own: Toolchain = {
    id: sha256(identityOf('x86_64-pc-linux-gnu', 'amd64', '')) as ToolchainId,
    family: 'clang',
    version: 'clang 14.0.6',
    target: 'x86_64-pc-linux-gnu',
    driver,
  }
  const args = [`--target=${PI_TARGET}`]
  const probe = await compileProbe({ ...components, pathFolders: [] }, driver, args)
  const theirs = {
    identity: identityOf(PI_TARGET, 'arm64', probe),
    behaviour: await behaviourOf(components, { ...own, args }),
  }
  const id = sha256(theirs.identity) as ToolchainId
  const toolchains = [{ id, version: own.version, target: PI_TARGET }]
  const pi = { arch: 'arm64', os: 'linux', toolchains, ...told }
  const peer = { id: 'pi' as PeerId, announcement: announcementOf(pi), connected: true, silentMs: 0, failures: 0 }
  const asked: ToolchainId[] = []
  const listeners: PeerTableListener[] = []
  const changed = Promise.withResolvers<void>()
  const equivalents = new EquivalentToolchains({
    ...components,
    clock: { ...systemClock, now: () => systemClock.now() + laterMs },
    log: silentLog,
    machine: { arch: 'x64', os: 'linux' },
    peers: {
      schedulable: () => [peer],
      subscribe: (listener) => {
        listeners.push(listener)
        return () => undefined
      },
    },
    descriptions: {
      ask: async (_peer, wanted) => {
        asked.push(wanted)
        return asked.length > silent ? theirs : undefined
      },
      of: async () => ({ identity: identityOf(own.target, 'amd64', ''), behaviour: '' }),
    },
    toolchains: { all: () => [own], byId: async (wanted) => (wanted === own.id ? own : undefined) },
    changed: changed.resolve,
  })
  await equivalents.start()
  /** The Pi announces itself again after a while. */
  const announce = (afterMs: number) => {
    laterMs += afterMs
    for (const listener of listeners) listener.changed?.(peer.id)
  }
  announce(0)
  return { equivalents, id, own, asked, args, announce, changed: changed.promise }
}

test('a Raspberry Pi’s clang is offered by its own id, and ours is called for it with its target', async () => {
  const { equivalents, id, own, args, changed } = await stage()
  await changed
  assert.deepEqual(equivalents.offered(), [{ id, version: own.version, target: PI_TARGET }])
  assert.deepEqual(await equivalents.byId(id), { ...own, equivalenceArgs: args })
  assert.equal(await equivalents.byId(own.id), undefined, 'what is our own is not in place of anything')
  await equivalents.stop()
})

test('nobody is asked whose compilers are for the same kind of machine', async () => {
  const { equivalents, asked } = await stage({ arch: 'x64' })
  await equivalents.stop()
  assert.deepEqual(asked, [])
  assert.deepEqual(equivalents.offered(), [])
})

test('a Pi that was too busy to answer is soon asked again', async () => {
  const { equivalents, asked, announce, changed } = await stage({}, { silent: 1 })
  await setImmediate()
  announce(10_000)
  await setImmediate()
  assert.equal(asked.length, 1)
  announce(30_000)
  await changed
  assert.equal(asked.length, 2)
  await equivalents.stop()
})
