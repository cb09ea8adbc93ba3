import { errnoOf, messageOf } from '../../../base/errors.ts'
import { StorageError, type StorageFailure } from '../bucket.ts'
import { proxySettings } from './proxy-settings.ts'

/** Classifies an error of the SDK or the network. Its message starts with `proxy` if the proxy is the cause. */
export function storageError(error: unknown, env: NodeJS.ProcessEnv): StorageError {
  // The SDK appends lines of advice to an error that passes through it.
  if (error instanceof StorageError) return new StorageError(error.reason, error.message.replace(/\n.*/s, ''))
  const status = statusOf(error)
  const detail = status >= 300 ? `${nameOf(error)}, HTTP ${status}` : nameOf(error)
  if (isFromProxy(error, env)) return new StorageError({ code: 'failed' }, `proxy: ${detail}`)
  return new StorageError({ code: failureOf(error) }, detail)
}

/** The name of an S3 error or a system error. The server chooses it, so anything but one word is dropped. */
export function nameOf(error: unknown): string {
  const name = errnoOf(error) || (error instanceof Error ? error.name : '')
  return /^[A-Za-z][A-Za-z3_]{0,47}$/.test(name) ? name : 'Error'
}

/** Whether the credentials are missing or invalid, as opposed to lacking a permission. */
export function isAboutCredentials(error: unknown): boolean {
  return ['no-credentials', 'denied'].includes(failureOf(error)) && nameOf(error) !== 'AccessDenied'
}

/** Whether no known authority has signed a server's certificate. Credential providers keep only the message of that error. */
export function isUnknownAuthority(error: unknown): boolean {
  return /self.signed certificate|unable to (?:get|verify) .*certificate/i.test(messageOf(error))
}

/** The bucket's region according to a redirect, or to the refusal of a signature for another region. */
export function regionNamedBy(error: unknown): string | undefined {
  const region = String(Object(error).$response?.headers?.['x-amz-bucket-region'] ?? Object(error).Region ?? '')
  return [301, 307, 400].includes(statusOf(error)) && /^[a-z\d][a-z\d-]{0,62}$/i.test(region) ? region : undefined
}

export function statusOf(error: unknown): number {
  return Number(Object(error).$metadata?.httpStatusCode ?? Object(error).statusCode)
}

function failureOf(error: unknown): StorageFailure {
  return FAILURE_BY_NAME.get(nameOf(error)) ?? FAILURE_BY_STATUS.get(statusOf(error)) ?? 'failed'
}

function isFromProxy(error: unknown, env: NodeJS.ProcessEnv): boolean {
  if (nameOf(error) === 'ERR_PROXY_TUNNEL' || statusOf(error) === 407) return true
  // A failed lookup has the host's name, and a failed connection has its port.
  const { hostname, port } = Object(error instanceof AggregateError ? error.errors[0] : error)
  const { HTTP_PROXY = '', HTTPS_PROXY = '' } = proxySettings(env)
  return [URL.parse(HTTP_PROXY), URL.parse(HTTPS_PROXY)].some(
    (proxy) => proxy !== null && (proxy.hostname === hostname || proxy.port === String(port)),
  )
}

/** Errors that their HTTP status does not identify. */
const FAILURE_BY_NAME = new Map<string, StorageFailure>([
  ['CredentialsProviderError', 'no-credentials'],
  ['NoSuchBucket', 'no-bucket'],
  ['ExpiredToken', 'denied'],
  ['InvalidToken', 'denied'],
  ['TokenRefreshRequired', 'denied'],
  ['XMinioAdminBucketQuotaExceeded', 'full'],
  ['QuotaExceeded', 'full'],
])

const FAILURE_BY_STATUS = new Map<number, StorageFailure>([
  [401, 'denied'],
  [403, 'denied'],
  [429, 'throttled'],
  [503, 'throttled'],
  [507, 'full'],
])
