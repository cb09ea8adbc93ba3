import { existsSync } from 'node:fs'
import { namesFile, type StorageEnvironment, storageEnvironment } from '../../cache/remote/storage-environment.ts'
import type { Context } from '../command.ts'
import { CommandError } from '../command-error.ts'
import { EXIT } from '../exit-codes.ts'
import { closedToOthers } from './node-program.ts'

/** The variables that a service needs to reach its bucket as this shell does. Undefined if there are none. */
export function serviceStorage(
  { env, cwd }: Pick<Context, 'env' | 'cwd'>,
  scope: 'user' | 'system',
): StorageEnvironment | undefined {
  const kept = storageEnvironment({ ...env, HOME: undefined, USERPROFILE: undefined }, cwd) // A service has its own.
  const unusable = scope === 'system' ? unusableByOthers(kept) : undefined
  if (unusable !== undefined) {
    throw new CommandError(
      EXIT.failed,
      `the system service runs as another user, who cannot read what ${unusable} names`,
      'give the server and credentials in variables instead, and put certificates where all users can read them',
    )
  }
  return Object.keys(kept).length > 0 ? kept : undefined
}

/** Names the variables, without their values. */
export function keptStorageNotice(kept: StorageEnvironment, file: string): string {
  const expiry =
    'warning: credentials with AWS_SESSION_TOKEN expire\n  hint: give the service a profile or lasting keys\n'
  return `for its storage, it keeps ${Object.keys(kept).join(', ')} in ${file}\n${kept.AWS_SESSION_TOKEN ? expiry : ''}`
}

function unusableByOthers(kept: StorageEnvironment): string | undefined {
  if (kept.AWS_PROFILE && !kept.AWS_CONFIG_FILE && !kept.AWS_SHARED_CREDENTIALS_FILE) return 'AWS_PROFILE'
  return Object.entries(kept).find(([name, path]) => namesFile(name) && existsSync(path) && closedToOthers([path]))?.[0]
}
