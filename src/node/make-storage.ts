import { withDeadline } from '../base/deadline.ts'
import { STORAGE_FLUSH_STOP_MS } from '../base/storage-limits.ts'
import type { LocalStore } from '../cache/mesh/cache-entry.ts'
import { parseBucketUrl } from '../cache/remote/bucket.ts'
import { RemoteCache } from '../cache/remote/remote-cache.ts'
import { openS3Bucket } from '../cache/remote/s3-bucket.ts'
import { storageEnvironment } from '../cache/remote/storage-environment.ts'
import type { ResultRules } from '../cache/result-rules.ts'
import { signatureChecks } from './libp2p/peer-signatures.ts'
import type { NodeBasics } from './node-basics.ts'

export interface StorageParts {
  readonly localStore: LocalStore
  readonly rules: ResultRules
  readonly self: string
  readonly meshKey: Uint8Array | undefined
}

/** Connects to the remote storage in the background. Undefined if none is configured. */
export function openStorage({ clock, log, settings, stops }: NodeBasics, parts: StorageParts): RemoteCache | undefined {
  const place = parseBucketUrl(settings.cacheRemote ?? '')
  if (place === undefined) return undefined
  const isWritable = settings.cacheRemoteMode === 'read-write'
  const env = storageEnvironment(process.env, '.')
  const open = () => openS3Bucket({ ...place, env, allowsAnonymous: !isWritable })
  // Not the mesh's checks, which refuse strangers on an untrusted network: the user has chosen this bucket.
  const signatures = signatureChecks()
  const remote = new RemoteCache({ ...parts, clock, log, open, signatures }, { isWritable })
  void remote.probe()
  stops.add(async () => {
    await withDeadline(clock, STORAGE_FLUSH_STOP_MS, undefined, () => remote.flush()).catch(() => undefined) // Logged below.
    const { pending } = remote.status()
    if (pending > 0) log.warn('the node stops before all uploads are done', { pending })
    await remote.stop()
  })
  return remote
}
