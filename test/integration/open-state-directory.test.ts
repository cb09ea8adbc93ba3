import assert from 'node:assert/strict'
import { once } from 'node:events'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { makePrivateFolder } from '../../src/base/files/private-folder.ts'
import { agentOf, isAnything } from '../../src/cli/agent-client.ts'
import { makeStateDirectory } from '../../src/cli/nodes/state-directory.ts'
import { undo } from './undo.ts'

// test/lan/access.test.ts checks all files of real nodes.

const modeOf = (...parts: readonly string[]) => statSync(join(...parts)).mode & 0o7777

function directory(t: TestContext, mode: number): string {
  const path = mkdtempSync(join(tmpdir(), 'hg-open-'))
  undo(t, () => rmSync(path, { recursive: true, force: true }))
  chmodSync(path, mode)
  return path
}

function file(path: string, mode: number): string {
  writeFileSync(path, '')
  chmodSync(path, mode)
  return path
}

test('a read-only key stays read-only, and files that are not ours stay as they are', (t) => {
  const state = directory(t, 0o755)
  const [key, notes] = [file(join(state, 'mesh.key'), 0o444), file(join(state, 'notes'), 0o644)]
  makeStateDirectory(state)
  assert.deepEqual([modeOf(state), modeOf(key), modeOf(notes)], [0o755, 0o400, 0o644])
})

test('a cache on another disk is closed, but not a linked config.toml', (t) => {
  const [state, disk, etc] = [directory(t, 0o755), directory(t, 0o755), directory(t, 0o755)]
  symlinkSync(disk, join(state, 'cache'))
  symlinkSync(file(join(etc, 'config.toml'), 0o644), join(state, 'config.toml'))
  makeStateDirectory(state)
  assert.deepEqual([modeOf(state), modeOf(disk), modeOf(etc, 'config.toml')], [0o700, 0o700, 0o644])
})

test('an empty directory for all users, like /tmp, stays open', (t) => {
  const state = directory(t, 0o1777)
  makeStateDirectory(state)
  assert.equal(modeOf(state), 0o1777)
})

test('a fallback directory is closed if others could read it, and refused if they could write to it', (t) => {
  const [readable, writable] = [directory(t, 0o755), directory(t, 0o777)]
  mkdirSync(join(readable, 'state'), { mode: 0o755 })
  assert.equal(makePrivateFolder(join(readable, 'state')), true)
  assert.deepEqual([modeOf(readable), modeOf(readable, 'state')], [0o700, 0o700])
  assert.equal(makePrivateFolder(join(writable, 'state')), false)
})

test('nothing is sent to a socket that another user has put into a state directory', {
  skip: process.getuid?.() !== 0 && 'only root can be somebody else',
}, async (t) => {
  const state = directory(t, 0o777)
  const server = createServer().listen(join(state, 'agent.sock'))
  undo(t, () => void server.close())
  await once(server, 'listening')
  chownSync(join(state, 'agent.sock'), 1_717_183, 1_717_183)
  chmodSync(join(state, 'agent.sock'), 0o666)
  const received = once(server, 'connection').then(([socket]) => socket.toArray())
  await assert.rejects(agentOf(state, systemClock)('status', isAnything), /belongs to another user/)
  assert.deepEqual(await received, [])
})
