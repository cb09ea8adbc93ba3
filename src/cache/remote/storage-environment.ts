import { resolve } from 'node:path'

/** The variables that say who makes the requests. */
export const CREDENTIAL_VARIABLES: readonly string[] = [
  'AWS_ACCESS_KEY_ID',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  'AWS_CREDENTIAL_EXPIRATION',
  'AWS_ROLE_ARN',
  'AWS_ROLE_SESSION_NAME',
  'AWS_WEB_IDENTITY_TOKEN_FILE',
  'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI',
  'AWS_CONTAINER_CREDENTIALS_FULL_URI',
  'AWS_CONTAINER_AUTHORIZATION_TOKEN',
  'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE',
]

/** Every variable that decides which server has a bucket, how it is reached, and with which credentials. */
export const STORAGE_VARIABLES: readonly string[] = [
  ...CREDENTIAL_VARIABLES,
  // A profile can name both a server and credentials. Its files are in the home directory by default.
  'AWS_PROFILE',
  'AWS_CONFIG_FILE',
  'AWS_SHARED_CREDENTIALS_FILE',
  'HOME',
  'USERPROFILE',

  'AWS_ENDPOINT_URL',
  'AWS_ENDPOINT_URL_S3',
  'AWS_ENDPOINT_URL_STS',
  'AWS_IGNORE_CONFIGURED_ENDPOINT_URLS',
  'AWS_REGION',
  'AWS_DEFAULT_REGION',
  'AWS_S3_ADDRESSING_STYLE',
  'AWS_USE_DUALSTACK_ENDPOINT',
  'AWS_USE_FIPS_ENDPOINT',
  'AWS_EC2_METADATA_DISABLED',
  'AWS_EC2_METADATA_SERVICE_ENDPOINT',
  'AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE',

  'AWS_CA_BUNDLE',
  'NODE_EXTRA_CA_CERTS',
  'SSL_CERT_FILE',

  'HTTPS_PROXY',
  'https_proxy',
  'HTTP_PROXY',
  'http_proxy',
  'NO_PROXY',
  'no_proxy',
]

/** The values of `STORAGE_VARIABLES`. It holds secrets, also in the URLs of proxies. */
export type StorageEnvironment = Readonly<Record<string, string>>

/** Whether one of these variables has a path as its value. */
export function namesFile(variable: string): boolean {
  return /_(?:FILE|BUNDLE|CERTS)$/.test(variable)
}

/** Picks the storage's variables in a fixed order. Empty ones count as unset, and files get absolute paths. */
export function storageEnvironment(env: Readonly<Record<string, string | undefined>>, cwd: string): StorageEnvironment {
  return Object.fromEntries(
    STORAGE_VARIABLES.flatMap((name) => {
      const value = env[name]
      if (!value) return []
      const isPath = namesFile(name) && !value.startsWith('~/') // The library expands that.
      return [[name, isPath ? resolve(cwd, value) : value]]
    }),
  )
}
