import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { EXCLUSIONS } from '../../runner/unit-test-exclusions.ts'

test('every file that a platform leaves out exists', () => {
  const files = Object.values(EXCLUSIONS).flatMap((exclusions) => exclusions.flatMap(({ files = [] }) => files))
  assert.deepEqual(
    files.filter((file) => !existsSync(join(import.meta.dirname, '..', `${file}.test.ts`))),
    [],
  )
})
