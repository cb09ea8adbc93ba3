import { parseBucketUrl } from './bucket.ts'
import { CREDENTIAL_VARIABLES, type StorageEnvironment } from './storage-environment.ts'

export interface StorageSettings {
  readonly url: string
  readonly mode: 'read-write' | 'read-only'
  readonly env: StorageEnvironment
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
  if (owners.env === undefined || url !== owners.url || namesServer) return { url, mode, env }
  const credentials = Object.entries(env).filter(isCredential)
  if (credentials.length === 0) return { url, mode, env: owners.env }
  const server = Object.entries(owners.env).filter((variable) => !isCredential(variable))
  return { url, mode, env: Object.fromEntries([...credentials, ...server]) }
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
