import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import type { Random } from '../../base/random.ts'
import { replaceSecretFile } from './secret-file.ts'

const FILE = 'http.token'

/** The token that identifies a node's user on its HTTP port. Undefined if the file is missing or damaged. */
export function readHttpToken(stateDirectory: string): string | undefined {
  return ifThere(() => /^[\da-f]{32}$/.exec(readFileSync(join(stateDirectory, FILE), 'latin1').trim())?.[0])
}

/** Creates the token if there is none. It outlives the node, as bookmarks do. Undefined if it cannot be written. */
export async function ensureHttpToken(random: Random, stateDirectory: string): Promise<string | undefined> {
  const known = readHttpToken(stateDirectory)
  if (known !== undefined) return known
  // A node also starts on a full disk.
  await replaceSecretFile(random, join(stateDirectory, FILE), `${random.hex(16)}\n`).catch(() => undefined)
  return readHttpToken(stateDirectory)
}
