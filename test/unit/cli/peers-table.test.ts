import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { peersTable } from '../../../src/cli/commands/peers.ts'
import { workerList } from '../../../src/status/snapshot.ts'
import type { ToolchainId } from '../../../src/toolchain/toolchain.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'

const gcc = (build: string) => ({ id: sha256(build) as ToolchainId, version: 'gcc 12.2.0', target: 'x86_64-linux-gnu' })
const clang = { id: sha256('clang') as ToolchainId, version: 'clang 14.0.6', target: 'x86_64-pc-linux-gnu' }

test('a peer whose compiler is a different build of the same version is marked', () => {
  const node = (name: string, version: string, toolchains: readonly ReturnType<typeof gcc>[]) => ({
    id: name,
    announcement: announcementOf({ name, version, toolchains }),
    latencyMs: undefined,
  })
  const self = node('me', '0.2.0', [gcc('here'), gcc('here, for C++')])
  const peers = [
    node('other', '0.2.1', [gcc('elsewhere'), clang]),
    node('same', '0.2.0', [gcc('here'), gcc('elsewhere')]),
  ]
  const lines = peersTable(workerList({ self, peers, coordinator: undefined }))
    .trimEnd()
    .split('\n')
  assert.deepEqual(
    lines
      .slice(1)
      .map((line) => line.split(/ {2,}/))
      .map((cells) => [cells[0], cells[1], cells.at(-1)]),
    [
      ['me *', '0.2.0', 'gcc 12.2.0 (x86_64-linux-gnu)'],
      ['other', '0.2.1', 'gcc 12.2.0 (x86_64-linux-gnu, different build), clang 14.0.6 (x86_64-pc-linux-gnu)'],
      ['same', '0.2.0', 'gcc 12.2.0 (x86_64-linux-gnu)'],
    ],
  )
})

test('a peer that cannot compile for others says so where its slots would be', () => {
  const node = (name: string, failing: boolean) => ({
    id: name,
    announcement: announcementOf({ name, slots: 0, running: 0, failing }),
    latencyMs: undefined,
  })
  const mesh = { self: node('me', false), peers: [node('other', true)], coordinator: undefined }
  const [, own, other] = peersTable(workerList(mesh)).split('\n')
  assert.match(own ?? '', / 0\/0 /)
  assert.match(other ?? '', / failing /)
})

test('a terminal that is too narrow has the compilers below their machine', () => {
  const node = (name: string) => {
    return { id: name, announcement: announcementOf({ name, toolchains: [gcc('here'), clang] }), latencyMs: 12.3 }
  }
  const workers = workerList({ self: node('desk'), peers: [node('attic')], coordinator: undefined })
  const lines = peersTable(workers, 80).split('\n')
  assert.ok(lines.every((line) => line.length <= 80))
  assert.match(lines[1] ?? '', /^desk \* /)
  assert.equal(lines[2], '    gcc 12.2.0 (x86_64-linux-gnu), clang 14.0.6 (x86_64-pc-linux-gnu)')
  assert.match(lines[3] ?? '', /^attic /)
  assert.equal(peersTable(workers, 400), peersTable(workers))
})
