import { link, readFile, rename, rm, writeFile } from 'node:fs/promises'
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
    await writeFile(temporary, content, NEW_SECRET)
      .then(() => link(temporary, file)) // Unlike rename, link never overwrites.
      .catch((error: unknown) => {
        if (!NO_HARD_LINKS.has(errnoOf(error))) throw error
        return writeFile(file, content, NEW_SECRET)
      })
    return true
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return false
    throw error
  } finally {
    await rm(temporary, { force: true })
  }
}

/** Atomically replaces a secret, so that the file is never missing or empty. */
export async function replaceSecretFile(random: Random, file: string, content: Uint8Array | string): Promise<void> {
  makeFolder(dirname(file), 0o700)
  const temporary = `${file}.${random.hex(8)}.tmp`
  try {
    await writeFile(temporary, content, NEW_SECRET)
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

/** Without `flush`, a power failure could leave an empty key. */
const NEW_SECRET = { flag: 'wx', mode: 0o600, flush: true } as const
