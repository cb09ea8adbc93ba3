import { rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { makeFolder } from './make-folder.ts'

/** Atomically replaces a file with one that only this user can read, creating its directory if necessary. */
export async function replaceFile(file: string, content: string | Uint8Array): Promise<void> {
  makeFolder(dirname(file), 0o700)
  const temporary = `${file}.${process.pid}.tmp`
  try {
    // Without `flush`, a power cut can keep the rename and lose the content.
    await writeFile(temporary, content, { mode: 0o600, flush: true })
    await rename(temporary, file)
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined) // The first error is the one to report.
    throw error
  }
}
