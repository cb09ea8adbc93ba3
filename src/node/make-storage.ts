import assert from 'node:assert'
import { withDeadline } from '../base/deadline.ts'
import { stateFile } from '../base/state-files.ts'
import { STORAGE_FLUSH_STOP_MS } from '../base/storage-limits.ts'
import type { LocalStore } from '../cache/mesh/cache-entry.ts'
import { parseBucketUrl } from '../cache/remote/bucket.ts'
import { RemoteCache } from '../cache/remote/remote-cache.ts'
import { openS3Bucket } from '../cache/remote/s3-bucket.ts'
import { Storages, type StoragesComponents } from '../cache/remote/storages.ts'
import type { ResultRules } from '../cache/result-rules.ts'
import { systemMarkerFiles } from '../scheduler/privacy/marker.ts'
import { ResultFolders } from '../scheduler/privacy/result-folders.ts'
import { signatureChecks } from './libp2p/peer-signatures.ts'
import { digestOfKey, makeDestinations } from './make-destinations.ts'
import type { NodeBasics } from './node-basics.ts'

export interface StorageParts {
  readonly localStore: LocalStore
  readonly rules: ResultRules
  readonly self: string
  readonly meshKey: Uint8Array | undefined
}

/** Creates the remote storages of builds, and the parts that decide what goes to which. */
export function openStorages(basics: NodeBasics, parts: StorageParts) {
  const { clock, log, stateDirectory, stops } = basics
  const { meshKey } = parts
  const isMarked = (key: string) => resultFolders.isMarked(key)
  const connect: StoragesComponents['connect'] = ({ url, mode, ...access }, onSettled) => {
    const place = parseBucketUrl(url)
    assert(place !== undefined, 'only a valid URL is chosen')
    const isWritable = mode === 'read-write'
    const open = () => openS3Bucket({ ...place, ...access, allowsAnonymous: !isWritable })
    // Not the mesh's checks, which refuse strangers on an untrusted network: the user has chosen this bucket.
    return new RemoteCache(
      { ...parts, clock, log, open, isMarked, onSettled, signatures: signatureChecks() },
      { isWritable },
    )
  }
  const resultFolders = new ResultFolders({ clock, log, files: systemMarkerFiles }, { stateDirectory })
  stops.add(() => resultFolders.stop())
  const file = stateFile(log, stateDirectory, 'unsent-uploads.cbor')
  const storages = new Storages(
    { clock, log, file, connect, isMarked },
    { meshKeyDigest: meshKey && digestOfKey(meshKey) },
  )
  stops.add(async () => {
    const remotes = storages.connections().map(({ remote }) => remote)
    const flush = () => Promise.all(remotes.map((remote) => remote.flush()))
    await withDeadline(clock, STORAGE_FLUSH_STOP_MS, undefined, flush).catch(() => undefined) // Logged below.
    const pending = remotes.reduce((sum, remote) => sum + remote.status().pending, 0)
    if (pending > 0) log.warn('the node stops before all uploads are done', { pending })
    await storages.stop()
  })
  return { storages, resultFolders, ...makeDestinations(basics, storages, meshKey) }
}
