import assert from 'node:assert'
import { chmodSync, copyFileSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { withDeadline } from '../base/async/deadline.ts'
import type { Sha256Hex } from '../base/data/digest.ts'
import { makeFolder } from '../base/files/make-folder.ts'
import { CACHE_RELAY_MAX_BYTES, CACHE_RELAY_MEMORY_SHARE } from '../base/limits/cache-limits.ts'
import { DEFERRED_STORES_MAX_BYTES, DEFERRED_STORES_MEMORY_SHARE } from '../base/limits/limits.ts'
import { STORAGE_FLUSH_STOP_MS } from '../base/limits/storage-limits.ts'
import { type StateFileName, stateFile } from '../base/state/state-files.ts'
import { type Cache, createCache } from '../cache/cache.ts'
import { CompileCache } from '../cache/compile-cache.ts'
import type { ActionKey } from '../cache/digest.ts'
import { localEntries } from '../cache/gateway-store.ts'
import { RECENT_MANIFESTS_FILE, RecentManifests } from '../cache/manifests.ts'
import type { LocalStore } from '../cache/mesh/cache-entry.ts'
import { Claims } from '../cache/mesh/claims.ts'
import { MeshCache } from '../cache/mesh/mesh-cache.ts'
import { MeshEntries } from '../cache/mesh/mesh-entries.ts'
import { packsInMesh } from '../cache/mesh/mesh-packs.ts'
import { serveCache } from '../cache/mesh/replica.ts'
import { resultBatches } from '../cache/mesh/result-batches.ts'
import { SentOutputs } from '../cache/mesh/sent-outputs.ts'
import { type ArchivedPacks, encodePackEntry, type PackSigner } from '../cache/pack-entry.ts'
import { parseBucketUrl } from '../cache/remote/bucket.ts'
import { RemoteCache, type RemoteCacheComponents } from '../cache/remote/remote-cache.ts'
import { openS3Bucket } from '../cache/remote/s3-bucket.ts'
import { Storages, type StoragesComponents } from '../cache/remote/storages.ts'
import { ResultMemory } from '../cache/result-memory.ts'
import { allowedResults, RESULT_RULES_FILE, ResultRules } from '../cache/result-rules.ts'
import { QuietTimes } from '../cache/store/quiet-times.ts'
import { systemDisk } from '../cache/store/system-disk.ts'
import { WaitBudget } from '../cache/wait-budget.ts'
import { listedMarkerFiles } from '../execution/privacy/marker.ts'
import { ResultFolders } from '../execution/privacy/result-folders.ts'
import { cacheMembers } from '../scheduler/peers/cache-members.ts'
import { createProvenance } from '../scheduler/peers/provenance.ts'
import type { MeshParts } from './join-mesh.ts'
import { signatureChecks } from './libp2p/peer-signatures.ts'
import { memoryBytes } from './machine/machine-memory.ts'
import { bufferCollector, ownBuffers } from './machine/spare-memory.ts'
import { digestOfKey, makeDestinations } from './make-destinations.ts'
import type { NodeBasics } from './node-basics.ts'
import { upgradeOpenMesh } from './open-mesh-upgrade.ts'

/** The local store, which holds only what its rules allow. */
export type RuledCache = Cache & { readonly rules: ResultRules }

/** Opens the local store. */
export async function openCache(basics: NodeBasics): Promise<RuledCache> {
  const { clock, random, log, settings, stateDirectory, nodeState, stops } = basics
  const init = { folder: join(stateDirectory, 'cache'), maxBytes: settings.cacheSize }
  const rules = new ResultRules({ clock, log, nodeState, file: stateFile(log, stateDirectory, RESULT_RULES_FILE) })
  stops.add(() => rules.flush())
  const cache = createCache({ clock, random, log, disk: systemDisk, beforeClear: (keys) => rules.clear(keys) }, init)
  makeContentFolder(cache.blobs.folder)
  await cache.start()
  stops.add(() => cache.stop())
  await upgradeOpenMesh({ log, cache, rules }, stateDirectory)
  return { ...cache, results: allowedResults(cache.results, rules), rules }
}

/** Sandboxed compiles read blobs as another user, so the umask is overridden. The directory above is private. */
function makeContentFolder(folder: string): void {
  makeFolder(folder, 0o700)
  chmodSync(folder, 0o755)
}

export interface SharedCacheComponents extends MeshParts {
  readonly cache: RuledCache
  readonly isBuilding: () => boolean
  readonly freeCores: () => number
}

interface SharedPacks {
  readonly signer: PackSigner
  /** Set when the agent starts. */
  ofAgent?: ArchivedPacks & { forPeer(name: Sha256Hex): Uint8Array | undefined }
}

export type SharedCache = ReturnType<typeof shareCache>

/** Connects the local store to the mesh cache, as both server and client. */
export function shareCache(basics: NodeBasics, components: SharedCacheComponents) {
  const { clock, log, settings, stateDirectory, stops } = basics
  const { cache, mesh, sessions, peers, membership, isBuilding, freeCores } = components
  const { meshKey, storageKey } = membership
  const { self, signatures } = mesh
  const { rules } = cache
  const fileNamed = (name: StateFileName) => stateFile(log, stateDirectory, name)
  inheritBlockList(basics)
  const provenance = createProvenance({ clock, log, mesh, peers, signatures, rules, stateFile: fileNamed })
  stops.add(() => provenance.stop())
  const members = () => cacheMembers(self, settings.cacheSize, { alive: provenance.trustedPeers })
  const claims = new Claims({ clock })
  const isMarked = (key: string, unmarked?: Set<string>): boolean => outside.resultFolders.isMarked(key, unmarked)
  const outbound = outboundStore(cache, isMarked)
  const producer = { id: self, name: settings.name }
  const signer = { clock, producer, signatures, rules }
  const encodePack: StorageParts['encodePack'] = (pack) => encodePackEntry(signer, storageKey, pack)
  const outside = openStorages(basics, { localStore: outbound, rules, self, meshKey: storageKey, encodePack })
  const packs: SharedPacks = { signer }
  const own = (name: Sha256Hex) => packs.ofAgent?.forPeer(name)
  const exchanged = { clock, log, mesh, sessions, meshKey, members, signatures, rules }
  const meshPacks = packsInMesh({ ...exchanged, producer, records: cache.records, own })
  const batches = resultBatches({ ...exchanged, store: cache, isMarked })
  const parts = { clock, log, self, members, localStore: outbound, claims, signatures, rules }
  const collectGarbage = bufferCollector(ownBuffers)
  const memory = new ResultMemory({ clock, collectGarbage }, { memoryBytes: memoryBytes() })
  const { lookupGraceMs } = settings
  const meshCache = new MeshCache({ ...parts, sessions, memory, waitBudget: new WaitBudget(clock), lookupGraceMs })
  const relayBytes = Math.min(CACHE_RELAY_MAX_BYTES, CACHE_RELAY_MEMORY_SHARE * memoryBytes())
  const sent = new SentOutputs({ clock }, { maxBytes: relayBytes })
  stops.add(() => sent.clear())
  serveCache({ ...parts, mesh, relay: { sent, mesh: meshCache } })
  peers.subscribe({ joined: (peer) => meshCache.greet(peer), left: (peer) => claims.drop(peer) })

  // Replicating costs more than storing, so a backlog from a short pause would compete with the rest of the build.
  const isBuildBusy = () => isBuilding() && (freeCores() < 1 || meshCache.hasBacklog)
  const quiet = new QuietTimes({ clock, isBuildBusy })
  const laterMaxBytes = Math.min(DEFERRED_STORES_MAX_BYTES, DEFERRED_STORES_MEMORY_SHARE * memoryBytes())
  const compiles = new CompileCache({
    ...signer,
    log,
    quiet,
    laterMaxBytes,
    maxBytes: settings.cacheSize,
    memory,
    localStore: cache,
    mesh: meshCache,
    provenance,
  })
  stops.add(() => compiles.stop()) // Runs after the mesh cache stops: pending results go to no replica.
  stops.add(() => meshCache.stop())
  basics.flushes.add(() => compiles.flush().then(() => meshCache.flush()))

  const local = localEntries({ clock, ...cache, signatures, producer: self }, { maxBytes: settings.cacheSize })
  const entries = new MeshEntries({ localStore: cache, local, mesh: meshCache })
  const recentManifests = new RecentManifests({ clock, log, file: fileNamed(RECENT_MANIFESTS_FILE) })
  stops.add(() => recentManifests.flush())
  const forWorker: Pick<CompileCache, 'look' | 'storeLocally'> = {
    look: async (key, ...rest) => (isMarked(key) ? undefined : compiles.look(key, ...rest)),
    storeLocally: (...args) => compiles.storeLocally(...args),
  }
  return {
    ...outside,
    compiles,
    forWorker,
    recentManifests,
    localStore: cache,
    entries,
    quiet,
    members,
    claims,
    memory,
    sent,
    provenance,
    packs,
    meshPacks,
    batches,
  }
}

/** Root's node under `sudo -E` must not work with machines that the user has blocked. */
function inheritBlockList({ settingsDirectory, stateDirectory }: NodeBasics): void {
  const name: StateFileName = 'distrusted-peers.cbor'
  if (process.env['SUDO_UID'] && settingsDirectory !== stateDirectory && existsSync(join(settingsDirectory, name)))
    copyFileSync(join(settingsDirectory, name), join(stateDirectory, name))
}

/** The local store as all that sends results sees it: without those that have become private since they were stored. */
function outboundStore({ results, blobs }: LocalStore, isPrivate: (key: ActionKey) => boolean): LocalStore {
  return {
    blobs,
    results: {
      find(key) {
        const found = results.find(key)
        return found && !isPrivate(key) ? found : undefined
      },
      discard: (key) => results.discard(key),
      store: (key, result) => results.store(key, result),
    },
  }
}

type StorageParts = Pick<RemoteCacheComponents, 'localStore' | 'rules' | 'self' | 'meshKey' | 'encodePack'>

/** Creates the remote storages of builds, and the parts that decide what goes to which. */
function openStorages(basics: NodeBasics, parts: StorageParts) {
  const { clock, log, stateDirectory, stops } = basics
  const { meshKey } = parts
  const { lookupGraceMs } = basics.settings
  const isMarked = (key: string) => resultFolders.isMarked(key)
  const connect: StoragesComponents['connect'] = ({ url, mode, ...access }, onSettled) => {
    const place = parseBucketUrl(url)
    assert(place !== undefined, 'only a valid URL is chosen')
    const isWritable = mode === 'read-write'
    const open = () => openS3Bucket({ ...place, ...access, allowsAnonymous: !isWritable })
    const hasAccessKey = Boolean(access.env.AWS_ACCESS_KEY_ID && !access.env.AWS_PROFILE)
    return new RemoteCache(
      { ...parts, clock, log, open, hasAccessKey, isMarked, onSettled, lookupGraceMs, signatures: signatureChecks() },
      { isWritable },
    )
  }
  const resultFolders = new ResultFolders({ clock, log, files: listedMarkerFiles(basics.table) }, { stateDirectory })
  stops.add(() => resultFolders.stop())
  const file = stateFile(log, stateDirectory, 'unsent-uploads.cbor')
  const storages = new Storages(
    { clock, log, file, connect, isMarked, knowsMarkers: () => resultFolders.isAvailable },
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
