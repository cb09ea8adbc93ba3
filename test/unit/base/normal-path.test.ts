import assert from 'node:assert/strict'
import { posix } from 'node:path'
import { test } from 'node:test'
import { isNormalPath } from '../../../src/base/paths/normal-path.ts'

const spellings = (length: number): readonly string[] =>
  length === 0 ? [''] : ['', ...spellings(length - 1).flatMap((rest) => [...'/.a\n'].map((first) => first + rest))]

test('a path other than the root is normal exactly if resolving leaves it unchanged', () => {
  for (const path of spellings(7))
    assert.equal(isNormalPath(path), path !== '/' && posix.resolve('/elsewhere', path) === path, JSON.stringify(path))
})
