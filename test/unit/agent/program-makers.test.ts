import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { readTarget } from '../../../src/toolchain/targets.ts'
import type { ToolchainId } from '../../../src/toolchain/toolchain.ts'
import { type AnnouncedPeer, chooseMakers } from '../../../src/tools/cc/plans/target-peers.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'

/** A node that makes programs, and announces a compiler for each of these targets. */
function peer(name: string, [arch, os]: readonly [string, string], targets: readonly string[]): AnnouncedPeer {
  const toolchains = targets.map((target) => ({ id: sha256(target) as ToolchainId, version: 'clang 19.1.7', target }))
  return { id: name as PeerId, announcement: announcementOf({ name, arch, os, toolchains, makesPrograms: true }) }
}

const ARM64 = 'aarch64-unknown-linux-gnu'
const AMD64 = 'x86_64-pc-linux-gnu'
const WINDOWS = 'x86_64-w64-mingw32'
/** Their clang stands in for the Pi's, and is announced as that: for objects. */
const DESKS = ['one', 'two', 'three', 'four'].map((name) => peer(name, ['x64', 'linux'], [AMD64, ARM64]))
const PI = peer('pi', ['arm64', 'linux'], [ARM64, AMD64])
const PC = peer('pc', ['x64', 'win32'], [WINDOWS])

function chosen(peers: readonly AnnouncedPeer[], word: string): readonly string[] | undefined {
  const target = readTarget(word)
  assert.ok(target)
  const choice = chooseMakers(peers, target)
  return choice && [choice.toolchain.target, ...choice.makers.map(({ id }) => id)]
}

test('a program is made where it runs, however many others compile for that machine', () => {
  assert.deepEqual(chosen([...DESKS, PI, PC], 'arm64'), [ARM64, 'pi'])
  assert.deepEqual(chosen([...DESKS, PI, PC], 'windows'), [WINDOWS, 'pc'])
})

test('`amd64` is Linux where there is one, else whatever is there', () => {
  assert.deepEqual(chosen([PC, ...DESKS, PI], 'amd64'), [AMD64, 'one', 'two', 'three', 'four'])
  assert.deepEqual(chosen([PC, peer('pi', ['arm64', 'linux'], [ARM64])], 'amd64'), [WINDOWS, 'pc'])
})

test('without a machine of that kind, those with a compiler for it are asked', () => {
  assert.deepEqual(chosen([...DESKS.slice(0, 1), PC], 'arm64'), [ARM64, 'one'])
  assert.equal(chosen([PC], 'arm64'), undefined)
})

test('`arm64` never yields a Mac program, even if a Mac is the only arm64 peer', () => {
  const mac = peer('mac', ['arm64', 'darwin'], ['arm64-apple-darwin24.5.0'])
  assert.deepEqual(
    [chosen([mac, PC], 'arm64'), chosen([mac, PC], 'macos')],
    [undefined, ['arm64-apple-darwin24.5.0', 'mac']],
  )
})
