import assert from 'node:assert/strict'
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { REPOSITORY } from '../lab/package-copy.ts'

/** Copies the built programs, and inserts `code` into the node at the one position that `place` matches. Returns their `bin`. */
export function damagedPrograms(folder: string, place: RegExp, code: string): string {
  const copy = join(folder, 'package')
  for (const part of ['bin', 'dist', 'package.json'])
    cpSync(join(REPOSITORY, part), join(copy, part), { recursive: true })
  symlinkSync(join(REPOSITORY, 'node_modules'), join(copy, 'node_modules'))
  const bundle = join(copy, 'dist/pieces/hg-node.cjs')
  const parts = readFileSync(bundle, 'utf8').split(place)
  assert.equal(parts.length, 2, `the bundle has ${place} once`)
  writeFileSync(bundle, parts.join(code))
  return join(copy, 'bin')
}
