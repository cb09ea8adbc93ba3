import type { StorageProblem } from '../cache/remote/watched-bucket.ts'
import type { StorageStatus } from '../status/storage-listing.ts'
import { counted, type Notice } from './terminal/wording.ts'

/** What is wrong with the storage now, or was within the last `withinMs`. */
export function storageNotices(
  { url, problems }: Pick<StorageStatus, 'url' | 'problems'>,
  withinMs: number,
): readonly Notice[] {
  return problems
    .filter(({ agoMs }) => agoMs <= withinMs)
    .map(({ code, detail, isUpload }) => {
      const [what, hint] = causeOf({ detail, isUpload }) ?? STORAGE_PROBLEMS[code]
      return { problem: `${url} ${what}${detail === '' ? '' : ` (${detail})`}`, hint }
    })
}

export function unfinishedUploads({ url, pending }: Pick<StorageStatus, 'url' | 'pending'>): string {
  return `${counted(pending, 'upload')} to ${url} did not finish`
}

/** The words for a problem whose cause is not known. */
export const STORAGE_PROBLEMS: Readonly<Record<StorageProblem['code'], Wording>> = {
  'no-credentials': [
    'cannot be used without credentials',
    'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE',
  ],
  denied: ['refuses access', 'check the credentials, and that they belong to the server in AWS_ENDPOINT_URL'],
  'no-bucket': ['does not exist', 'create the bucket, or check its name and AWS_ENDPOINT_URL'],
  throttled: ['is overloaded', 'if this lasts, give each project its own prefix'],
  full: ['is full', 'give the bucket a rule that expires old objects'],
  failed: ['does not work', 'check AWS_ENDPOINT_URL, AWS_REGION and the network'],
  silent: ['does not answer', 'check AWS_ENDPOINT_URL and the network; behind a proxy, set HTTPS_PROXY'],
  slow: ['answered too slowly for some results', 'use storage that is closer to this machine'],
  'slow-credentials': [
    'was not used for the first compiles, because getting its credentials took too long',
    'get them before the build, and set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
  ],
  damaged: ['had damaged results', 'they are replaced when a node that may write compiles them again'],
  'other-key': [
    'had results that were not stored with this mesh key',
    'this is normal after the key has changed; otherwise give each mesh its own prefix',
  ],
}

type Wording = readonly [what: string, hint: string]

/** What to say about a problem whose error is more specific than its code. */
export function causeOf({ detail, isUpload }: Pick<StorageProblem, 'detail' | 'isUpload'>): Wording | undefined {
  if (/^AccessDenied\b/.test(detail)) return isUpload ? NO_UPLOADS : NO_DOWNLOADS
  return Object.values(STORAGE_CAUSES).find(([pattern]) => pattern.test(detail))?.[1]
}

/** For AccessDenied. */
export const NO_UPLOADS: Wording = ['refuses uploads', 'allow s3:PutObject, or set HG_CACHE_REMOTE_MODE=read-only']
export const NO_DOWNLOADS: Wording = [
  'refuses downloads, or has none of the results',
  'allow s3:GetObject, and s3:ListBucket so that a miss does not look like a refusal',
]

/** By the names of errors from S3, OpenSSL, the system and src/cache/remote/s3. The first match counts. */
export const STORAGE_CAUSES: Readonly<Record<string, readonly [RegExp, Wording]>> = {
  'proxy-login': [
    /^proxy: .*HTTP 40[17]/,
    ['is behind a proxy that needs a login', 'set HTTPS_PROXY to http://USER:PASSWORD@HOST:PORT'],
  ],
  proxy: [
    /^proxy: |^InvalidProxy/,
    ['cannot be reached through the proxy', 'check HTTPS_PROXY and HTTP_PROXY, or add the server to NO_PROXY'],
  ],
  'ca-bundle': [
    /^InvalidCaBundle/,
    ['cannot be used with these certificates', 'AWS_CA_BUNDLE must name a readable PEM file'],
  ],
  endpoint: [/^InvalidEndpoint/, ['has no valid server', 'AWS_ENDPOINT_URL must be a URL such as https://HOST:PORT']],
  'addressing-style': [
    /^InvalidAddressingStyle/,
    ['has no valid addressing style', 'set AWS_S3_ADDRESSING_STYLE to auto, path or virtual'],
  ],
  'certificate-name': [
    /^ERR_TLS_CERT_ALTNAME/,
    ['has a certificate for another name', 'use that name in AWS_ENDPOINT_URL'],
  ],
  'certificate-time': [
    /^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)/,
    ['has a certificate that is not valid now', 'renew it, or correct this machine’s clock'],
  ],
  'certificate-authority': [
    /SELF_SIGNED|^UNABLE_TO_(?:GET_ISSUER|VERIFY)|^CERT_/,
    [
      'has a certificate that this machine does not trust',
      'set AWS_CA_BUNDLE to its authority’s PEM file, or add that to the system’s store',
    ],
  ],
  handshake: [/^EPROTO|^ERR_SSL/, ['fails the TLS handshake', 'check the scheme and port in AWS_ENDPOINT_URL']],
  'host-name': [
    /^ENOTFOUND|^EAI_/,
    [
      'is on a server whose name does not resolve',
      'check AWS_ENDPOINT_URL and AWS_REGION; behind a proxy, set HTTPS_PROXY',
    ],
  ],
  'connection-refused': [
    /^ECONNREFUSED/,
    ['refuses connections', 'check that the server runs, and its port in AWS_ENDPOINT_URL'],
  ],
  unreachable: [
    /^E(?:NET|HOST)UNREACH|^ETIMEDOUT|^timeout/,
    ['does not answer', 'check AWS_ENDPOINT_URL and the network; behind a proxy, set HTTPS_PROXY'],
  ],
  'web-page': [
    /^WebPage|HTTP 30[23]/,
    [
      'answers with a web page',
      'sign in to the network or proxy, or set AWS_ENDPOINT_URL to the S3 API instead of its console',
    ],
  ],
  'expired-credentials': [
    /^ExpiredToken|^TokenRefreshRequired/,
    ['refuses expired credentials', 'renew them, and build again'],
  ],
  clock: [/^RequestTimeTooSkewed/, ['refuses the time of the requests', 'correct this machine’s clock']],
  // Alibaba OSS and Tencent COS.
  'virtual-host': [
    /^SecondLevelDomainForbidden|^PathStyleDomainForbidden/,
    ['needs the bucket in the host name', 'set AWS_S3_ADDRESSING_STYLE=virtual'],
  ],
  region: [
    /Redirect\b|^AuthorizationHeaderMalformed|^IllegalLocationConstraint|^InvalidRegion/,
    ['is in another region', 'set AWS_REGION, and AWS_ENDPOINT_URL if that names a region'],
  ],
  'client-stopped': [
    /^ClientStopped/,
    ['cannot be used, because hybridgrid’s S3 client has stopped', 'run `hg node restart`'],
  ],
}
