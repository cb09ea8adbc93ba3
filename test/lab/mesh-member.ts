import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { AUTOMATIC_KEY_FILE } from '../../src/node/settings/key-location.ts'

/** The key of the mesh that `makeMember` joins, in hex. */
export const MEMBER_KEY = '5a'.repeat(32)

const FILES = { [AUTOMATIC_KEY_FILE]: `${MEMBER_KEY}\n`, [`${AUTOMATIC_KEY_FILE}.shared`]: '' }

/** Leaves a state directory as `hg mesh join` does, so that the tests' nodes form one mesh. A `mesh.key` takes precedence. */
export function makeMember(home: string): void {
  mkdirSync(home, { recursive: true, mode: 0o700 })
  for (const [name, content] of Object.entries(FILES)) writeFileSync(join(home, name), content, { mode: 0o600 })
}

/** Undoes `makeMember`, for a machine that is to be new. */
export function makeStranger(home: string): void {
  for (const name of Object.keys(FILES)) rmSync(join(home, name), { force: true })
}
