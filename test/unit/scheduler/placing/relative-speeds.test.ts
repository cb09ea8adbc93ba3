import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { RelativeSpeeds } from '../../../../src/scheduler/placing/relative-speeds.ts'
import { SimClock } from '../../../sim/clock.ts'

const A = 'a' as PeerId
const B = 'b' as PeerId

function rounded(relativeSpeed: number): number {
  return Math.round(1_000 * relativeSpeed) / 1_000
}

test('a peer that has not compiled yet is taken to be fast, and again when it was away', () => {
  const relativeSpeeds = new RelativeSpeeds({ clock: new SimClock() })
  assert.equal(relativeSpeeds.of(A), 1)
  relativeSpeeds.noteAt(A, 300, 1_000)
  assert.ok(relativeSpeeds.of(A) > 0.3 && relativeSpeeds.of(A) < 0.6, `the first says not all: ${relativeSpeeds.of(A)}`)
  for (let compiles = 0; compiles < 20; compiles += 1) relativeSpeeds.noteAt(A, 300, 1_000)
  assert.deepEqual([relativeSpeeds.of(A), relativeSpeeds.of(B)].map(rounded), [0.3, 1])
  relativeSpeeds.forget(A)
  assert.equal(relativeSpeeds.of(A), 1)
})

test('without measuring, only the speed of the cores counts', () => {
  const relativeSpeeds = new RelativeSpeeds({ clock: new SimClock(), speedOf: () => 2 }, { measures: false })
  relativeSpeeds.noteAt(A, 300, 3_000)
  relativeSpeeds.noteLocal(300, 3_000)
  assert.deepEqual([relativeSpeeds.of(A), relativeSpeeds.local], [2, 1])
})

test('a machine that gets busy is noticed within a few compiles', () => {
  const relativeSpeeds = new RelativeSpeeds({ clock: new SimClock() })
  relativeSpeeds.noteAt(A, 1_000, 1_000)
  for (let compiles = 0; compiles < 8; compiles += 1) relativeSpeeds.noteAt(A, 200, 1_000)
  assert.ok(relativeSpeeds.of(A) > 0.2 && relativeSpeeds.of(A) < 0.3, `${relativeSpeeds.of(A)}`)
})

test('a hitch is forgotten within seconds, but not that a machine has been slow for long', async () => {
  const clock = new SimClock()
  const relativeSpeeds = new RelativeSpeeds({ clock })
  relativeSpeeds.noteAt(B, 1_000, 5_000)
  await clock.run(30_000)
  for (const peer of [A, A, A, B]) relativeSpeeds.noteAt(peer, 1_000, 5_000)
  await clock.run(5_000)
  assert.ok(relativeSpeeds.of(A) > 0.8 && relativeSpeeds.of(B) < 0.3)
})

test('long compiles say more of a machine than short ones', () => {
  const relativeSpeeds = new RelativeSpeeds({ clock: new SimClock() })
  relativeSpeeds.noteAt(A, 1_000, 4_000)
  for (let compiles = 0; compiles < 3; compiles += 1) relativeSpeeds.noteAt(A, 30, 30)
  assert.ok(relativeSpeeds.of(A) < 0.4, `${relativeSpeeds.of(A)}`)
})

test('this machine is one by itself', () => {
  const relativeSpeeds = new RelativeSpeeds({ clock: new SimClock() })
  relativeSpeeds.noteLocal(0, 1_000)
  assert.equal(relativeSpeeds.local, 1, 'a compile that took nothing says nothing')
  for (let compiles = 0; compiles < 20; compiles += 1) relativeSpeeds.noteLocal(250, 1_000)
  assert.ok(Math.abs(relativeSpeeds.local - 0.25) < 0.01, `${relativeSpeeds.local}`)
  assert.equal(relativeSpeeds.of(A), 1)
})

test('what a peer claims stays within reason', () => {
  const relativeSpeeds = new RelativeSpeeds({ clock: new SimClock() })
  relativeSpeeds.noteAt(A, 1e9, 1_000)
  relativeSpeeds.noteAt(B, 1_000, Number.MAX_VALUE)
  assert.equal(relativeSpeeds.of(A), 1)
  const before = relativeSpeeds.of(B)
  assert.ok(before > 0 && before < 0.2, `${before}`)
  relativeSpeeds.noteAt(B, Number.NaN, Number.NaN)
  assert.equal(relativeSpeeds.of(B), before)
  for (let compiles = 0; compiles < 8; compiles += 1) relativeSpeeds.noteAt(B, 1_000, 1_000)
  assert.ok(relativeSpeeds.of(B) > 0.6, `one word does not outweigh all that comes after it: ${relativeSpeeds.of(B)}`)
})

test('what was slow is tried again in time', async () => {
  const clock = new SimClock()
  const relativeSpeeds = new RelativeSpeeds({ clock })
  relativeSpeeds.noteAt(A, 100, 1_000)
  relativeSpeeds.noteLocal(100, 1_000)
  const slow = relativeSpeeds.of(A)
  assert.ok(slow < 0.5 && slow === relativeSpeeds.local, `${slow}`)
  await clock.run(60 * 60_000)
  assert.ok(relativeSpeeds.of(A) > 0.99 && relativeSpeeds.local > 0.99, `${relativeSpeeds.of(A)}`)
  relativeSpeeds.noteAt(A, 30, 30)
  assert.ok(relativeSpeeds.of(A) > 0.99, `what is forgiven stays so: ${relativeSpeeds.of(A)}`)
})

test('one compile that was stopped on its way does not undo many good ones', () => {
  const relativeSpeeds = new RelativeSpeeds({ clock: new SimClock() })
  for (let compiles = 0; compiles < 8; compiles += 1) relativeSpeeds.noteAt(A, 1_000, 1_000)
  relativeSpeeds.noteAt(A, 1_000, 60_000)
  for (let compiles = 0; compiles < 4; compiles += 1) relativeSpeeds.noteAt(A, 1_000, 1_000)
  assert.ok(relativeSpeeds.of(A) > 0.67, `${relativeSpeeds.of(A)}`)
})
