import { existsSync, readFileSync, statSync } from 'node:fs'
import { devNull, homedir } from 'node:os'
import { isAbsolute, join, resolve, sep } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { parseBucketUrl } from './bucket.ts'
import {
  CREDENTIAL_VARIABLES,
  namesFile,
  STORAGE_VARIABLES,
  type StorageEnvironment,
  storageEnvironment,
} from './storage-environment.ts'

export interface StorageSettings {
  readonly url: string
  readonly mode: 'read-write' | 'read-only'
  readonly env: StorageEnvironment
  /** If set, only the variables and this file's default profile give credentials. Other profiles give only the server. */
  readonly credentialsFile?: string
}

/** A build's variables, not yet validated. */
export interface NamedStorage {
  readonly url?: string | undefined
  readonly mode?: string | undefined
  readonly env: StorageEnvironment
}

/** What config.toml, `hg node start` or the service says. */
export interface OwnersStorage {
  readonly url: string | undefined
  readonly mode: StorageSettings['mode']
  /** Undefined if a build has started the node, so that its environment is not the owner's. */
  readonly env: StorageEnvironment | undefined
}

/** The variables that can give a bucket's name another meaning. */
export const SERVER_VARIABLES: readonly string[] = [
  'AWS_ENDPOINT_URL',
  'AWS_ENDPOINT_URL_S3',
  'AWS_PROFILE',
  'AWS_CONFIG_FILE',
]

/** A build's storage; undefined if it has none, or names one wrongly. Spec: docs/storage.md */
export function chooseStorage(named: NamedStorage, owners: OwnersStorage): StorageSettings | undefined {
  const { url = owners.url, mode = owners.mode, env } = named
  if (url === undefined || !isMode(mode) || whyInvalid(named) !== undefined) return undefined
  // A shell may have an endpoint or a profile for other work, so these count only together with a bucket.
  const namesServer = named.url !== undefined && SERVER_VARIABLES.some((name) => name in env)
  if (owners.env === undefined || url !== owners.url || namesServer) return { url, mode, ...accessWith(env) }
  const file = named.url === undefined ? undefined : env.AWS_SHARED_CREDENTIALS_FILE
  const ownFile = file === owners.env.AWS_SHARED_CREDENTIALS_FILE ? undefined : file
  const credentialsFile = hasKeys(env) || hasRole(env) ? devNull : ownFile
  if (credentialsFile === undefined) return { url, mode, ...accessWith(owners.env) }
  const credentials = Object.entries(env).filter(isCredential)
  const server = Object.entries(owners.env).filter((variable) => !isCredential(variable))
  return { url, mode, env: Object.fromEntries([...credentials, ...server]), credentialsFile }
}

/** Credentials in variables win over profiles. A named profile wins over a role, which it may use to assume another. */
export function accessWith(env: StorageEnvironment): Pick<StorageSettings, 'env' | 'credentialsFile'> {
  return hasKeys(env) || (hasRole(env) && !env.AWS_PROFILE) ? { env, credentialsFile: devNull } : { env }
}

function hasKeys(env: StorageEnvironment): boolean {
  return Boolean(env.AWS_ACCESS_KEY_ID ?? env.AWS_SECRET_ACCESS_KEY ?? env.AWS_SESSION_TOKEN)
}

function hasRole(env: StorageEnvironment): boolean {
  return Boolean(
    env.AWS_WEB_IDENTITY_TOKEN_FILE ??
      env.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI ??
      env.AWS_CONTAINER_CREDENTIALS_FULL_URI,
  )
}

/** A call has its build's storage, unless it names another bucket, or the same with AWS settings of its own. */
export function storageWithinBuild(
  build: NamedStorage,
  variables: ReadonlyMap<string, string>,
  cwd: string,
): NamedStorage {
  const url = variables.get('HG_CACHE_REMOTE') || undefined
  const isChanged = (name: string) => {
    const [value, outer] = [variables.get(name), build.env[name]]
    if (!value || value === outer) return false
    if (!namesFile(name)) return true
    // An inherited relative path was meant for the build's directory.
    return isAbsolute(value) ? resolve(value) !== outer : !outer?.endsWith(join(sep, value))
  }
  // Scripts change HOME and the proxy for other reasons, so another home counts only if it has AWS files.
  const isSetting = (name: string) =>
    name.startsWith('AWS_') ||
    (['HOME', 'USERPROFILE'].includes(name) && existsSync(resolve(cwd, variables.get(name) ?? '', '.aws')))
  const isOwn =
    url === build.url ? STORAGE_VARIABLES.some((name) => isChanged(name) && isSetting(name)) : url !== undefined
  if (!isOwn) return build
  const inherited = Object.entries(build.env).filter(([name]) => variables.get(name) && !isChanged(name))
  const own = STORAGE_VARIABLES.map((name) => [name, variables.get(name)])
  return { url, env: storageEnvironment(Object.fromEntries([...own, ...inherited]), cwd) }
}

/** It never repeats a value, which may contain a login. */
export function whyInvalid({ url, mode }: Omit<NamedStorage, 'env'>): string | undefined {
  if (url !== undefined && parseBucketUrl(url) === undefined)
    return 'HG_CACHE_REMOTE takes s3://BUCKET or s3://BUCKET/PREFIX'
  return mode === undefined || isMode(mode) ? undefined : 'HG_CACHE_REMOTE_MODE takes read-write or read-only'
}

function isMode(mode: string): mode is StorageSettings['mode'] {
  return mode === 'read-write' || mode === 'read-only'
}

function isCredential([name]: readonly [string, string]): boolean {
  return CREDENTIAL_VARIABLES.includes(name)
}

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
