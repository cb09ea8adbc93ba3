import { existsSync, lstatSync, mkdirSync, rmSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { errnoOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { replaceFile } from '../../base/files/replace-file.ts'
import { SettingsError } from '../../node/settings/settings-error.ts'
import { ENCODING_HINT } from '../../node/settings/text-file.ts'
import { asDirectoryOwner } from './directory-owner.ts'

/** An edit takes milliseconds, so an older lock is that of a killed process. */
const LOCK_STALE_MS = 20_000
const LOCK_POLL_MS = 20

/** Runs `edit`, which reads and writes config.toml, as the directory's owner and while no other command does. */
export function withConfigLock<T>(clock: Clock, path: string, edit: () => Promise<T>): Promise<T> {
  const lock = `${path}.lock`
  const unlock = () => rmSync(lock, { recursive: true, force: true })
  return asDirectoryOwner(dirname(path), async () => {
    makeFolder(dirname(path), 0o700)
    while (!tryLock(lock)) {
      const stat = ifThere(() => lstatSync(lock))
      if (stat && Math.abs(clock.wallTime() - stat.mtimeMs) > LOCK_STALE_MS) unlock()
      else await clock.sleep(LOCK_POLL_MS)
    }
    return edit().finally(unlock)
  })
}

function tryLock(lock: string): boolean {
  try {
    mkdirSync(lock)
    return true
  } catch (error) {
    return errnoOf(error) !== 'EEXIST' // A read-only directory may still hold a writable file.
  }
}

/** Writes config.toml as UTF-8. An existing file is changed in place, which keeps its owner, permissions, links and mounts. */
export async function writeConfig(path: string, text: string): Promise<void> {
  if (text.includes('\ufffd')) {
    const message = `${path} has characters that would be lost`
    throw new SettingsError('SETTINGS_FILE_BAD', message, ENCODING_HINT)
  }
  if (!existsSync(path)) return replaceFile(path, text)
  const file = await open(path, 'r+')
  try {
    const before = await file.readFile()
    const after = Buffer.from(before.includes('\r') ? text.replaceAll('\n', '\r\n') : text)
    // The file is never empty or cut short, which would lose a mesh key: it grows first, and shrinks last.
    const padded = Buffer.alloc(Math.max(before.length, after.length), ' ')
    await file.writeFile(padded.subarray(before.length))
    after.copy(padded)
    await file.write(padded, 0, padded.length, 0)
    await file.truncate(after.length)
    await file.sync()
  } finally {
    await file.close()
  }
}
