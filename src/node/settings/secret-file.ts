import { link, open, readFile, rename, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { errnoOf } from '../../base/errors.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import type { Random } from '../../base/random.ts'

/**
 * Atomically creates a file that only its owner can read. Resolves to false if the file exists, so that when two
 * processes race, one wins and the other reads its secret.
 */
export async function createSecretFile(random: Random, file: string, content: Uint8Array | string): Promise<boolean> {
  makeFolder(dirname(file), 0o700)
  const temporary = `${file}.${random.hex(8)}.tmp`
  try {
    await writeSynced(temporary, content)
    await link(temporary, file) // Unlike rename, link never overwrites.
    return true
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return false
    if (!NO_HARD_LINKS.has(errnoOf(error) ?? '')) throw error
    return await createInPlace(file, content)
  } finally {
    await rm(temporary, { force: true })
  }
}

/** Atomically replaces a secret, so that the file is never missing or empty. */
export async function replaceSecretFile(random: Random, file: string, content: Uint8Array | string): Promise<void> {
  makeFolder(dirname(file), 0o700)
  const temporary = `${file}.${random.hex(8)}.tmp`
  try {
    await writeSynced(temporary, content)
    await rename(temporary, file)
  } finally {
    await rm(temporary, { force: true })
  }
}

/** Reads a secret; undefined if the file does not exist. */
export async function readSecretFile(file: string): Promise<Uint8Array | undefined> {
  try {
    return await readFile(file)
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return undefined
    throw error
  }
}

/** Errors of `link` on file systems without hard links (FAT, some network shares). */
const NO_HARD_LINKS: ReadonlySet<string> = new Set(['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EMLINK'])

async function createInPlace(file: string, content: Uint8Array | string): Promise<boolean> {
  try {
    await writeSynced(file, content)
    return true
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return false
    throw error
  }
}

async function writeSynced(file: string, content: Uint8Array | string): Promise<void> {
  const handle = await open(file, 'wx', 0o600)
  try {
    await handle.writeFile(content)
    await handle.sync() // A power failure must not leave an empty key.
  } finally {
    await handle.close()
  }
}
