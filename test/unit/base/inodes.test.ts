import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { inodeOf, lowerHalf, upperHalf } from '../../../src/base/files/inodes.ts'

/** Near each power of two, where a representation may change. */
const numbers = fc
  .tuple(fc.bigInt(0n, 64n), fc.bigInt(-1024n, 1024n))
  .map(([bits, offset]) => BigInt.asUintN(64, 2n ** bits + offset))
const SEEDED = { seed: 1, numRuns: 2_000 }

test('an inode number equals itself with either sign, and never its neighbour', () => {
  const property = fc.property(numbers, (number) => {
    assert.equal(inodeOf(BigInt.asIntN(64, number)), inodeOf(number))
    assert.notEqual(inodeOf(number + 1n), inodeOf(number))
  })
  fc.assert(property, SEEDED)
})

test('the two halves of an inode number hold all its bits', () => {
  const property = fc.property(numbers, (number) => {
    const inode = inodeOf(number)
    assert.equal((BigInt(upperHalf(inode)) << 32n) | BigInt(lowerHalf(inode)), number)
  })
  fc.assert(property, SEEDED)
})
