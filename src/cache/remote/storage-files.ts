import { readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import type { StorageSettings } from './storage-choice.ts'

/** The contents of the files that name a server or hold credentials, by path. A missing file is empty. */
export type StorageFiles = Readonly<Record<string, string>>

/** Enough for tens of thousands of profiles. */
const FILE_MAX_BYTES = 8 * 1024 * 1024

/** Reads those files as they are now. The paths are spelled as the AWS SDK spells them. */
export function readStorageFiles({
  env,
  credentialsFile,
}: Pick<StorageSettings, 'env' | 'credentialsFile'>): StorageFiles {
  const home = env.HOME ?? env.USERPROFILE ?? ifThere(homedir) ?? ''
  const names = [
    env.AWS_CONFIG_FILE ?? '~/.aws/config',
    env.AWS_SHARED_CREDENTIALS_FILE ?? '~/.aws/credentials',
    credentialsFile,
    env.AWS_WEB_IDENTITY_TOKEN_FILE,
    env.AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE,
  ]
  const paths = names.flatMap((name) => (name?.startsWith('~/') ? join(home, name.slice(2)) : (name ?? [])))
  return Object.fromEntries(paths.map((path) => [path, ifThere(() => contentOf(path)) ?? '']))
}

/** Reading a pipe would wait for its writer. */
function contentOf(path: string): string {
  const stat = statSync(path)
  return stat.isFile() && stat.size <= FILE_MAX_BYTES ? readFileSync(path, 'utf8') : ''
}
