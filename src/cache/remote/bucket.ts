import { HybridgridError } from '../../base/errors.ts'

/** Objects in remote storage, by their names below the configured prefix. Failures are `StorageError`s. */
export interface Bucket {
  /** Finds the server, and asks for the credentials again. It makes no request to the bucket. */
  resolve(signal: AbortSignal): Promise<ResolvedAccess>
  /** Resolves to undefined if there is no such object, and to `too-large` as soon as it exceeds `maxBytes`. */
  get(name: string, maxBytes: number, signal: AbortSignal): Promise<Uint8Array | 'too-large' | undefined>
  /** The same, with the version that `put` can be told to replace. */
  getVersion(name: string, maxBytes: number, signal: AbortSignal): Promise<ObjectVersion>
  /**
   * Creates or replaces an object. Readers see the whole of one version. With `replaces`, it resolves to `changed` if the
   * server finds that the object is no longer that version.
   */
  put(name: string, bytes: Uint8Array, signal: AbortSignal, replaces?: Replaced): Promise<'changed' | undefined>
  /** Closes the connections. Requests in flight fail. */
  close(): void
}

export interface ObjectVersion {
  readonly content: Uint8Array | 'too-large' | undefined
  /** Null if there is no such object, and undefined if the server names none. */
  readonly etag: string | null | undefined
}

export type Replaced = ObjectVersion['etag']

export interface ResolvedAccess {
  /** An endpoint's URL, or the part of AWS within which a bucket's name is unique. */
  readonly server: string
  readonly hasCredentials: boolean
}

export const STORAGE_FAILURES = ['no-credentials', 'denied', 'no-bucket', 'throttled', 'full', 'failed'] as const
export type StorageFailure = (typeof STORAGE_FAILURES)[number]

/** A request failed. The message is only an error's name, because a server's own text may repeat the credentials. */
export class StorageError extends HybridgridError<{ readonly code: StorageFailure }> {}

/** Whether an error's name says that the credentials were valid once. */
export function isExpiry(name: string): boolean {
  return /^(?:ExpiredToken|TokenRefreshRequired)/.test(name)
}

/** Splits `s3://BUCKET/PREFIX`. The prefix is empty or ends with a slash. Undefined for any other text. */
export function parseBucketUrl(url: string): { readonly bucket: string; readonly prefix: string } | undefined {
  const [, bucket, path = ''] = /^s3:\/\/([a-z\d][\w.-]{1,254})((?:\/[\w.=+@-]+)*)\/?$/i.exec(url) ?? []
  if (bucket === undefined || path.length > PREFIX_MAX_LENGTH || /\/\.\.?(?:\/|$)/.test(path)) return undefined
  return { bucket, prefix: `${path}/`.slice(1) }
}

/** S3 allows 1,024 bytes for a whole name. */
const PREFIX_MAX_LENGTH = 900
