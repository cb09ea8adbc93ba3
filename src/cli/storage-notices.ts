import type { StorageProblem } from '../cache/remote/watched-bucket.ts'
import type { StorageStatus } from '../status/storage-listing.ts'
import { causeOf, type Wording } from './storage-causes.ts'
import { counted } from './terminal/wording.ts'

/** What is wrong with the storage now, or was within the last `withinMs`. */
export function storageNotices(
  { url, problems }: Pick<StorageStatus, 'url' | 'problems'>,
  withinMs: number,
): readonly { readonly problem: string; readonly hint: string }[] {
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
