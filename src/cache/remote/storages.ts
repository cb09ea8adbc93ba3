import { RunningTasks } from '../../base/async/running-tasks.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { sha256 } from '../../base/data/digest.ts'
import { STORAGE_KEYS_MAX } from '../../base/limits/storage-limits.ts'
import { SavedState, type SavedStateComponents } from '../../base/state/saved-state.ts'
import type { ActionKey } from '../digest.ts'
import type { Storage } from '../sharing.ts'
import type { RemoteCache, RemoteCacheComponents } from './remote-cache.ts'
import { SERVER_VARIABLES, type StorageFiles, type StorageSettings } from './storage-choice.ts'
import { decodeUnsent, encodeUnsent, mergeUnsent, type UnsentUploads } from './unsent-uploads.ts'

export interface StoragesComponents extends SavedStateComponents, Pick<RemoteCacheComponents, 'isMarked'> {
  /** Whether `isMarked` knows the answer. An upload that it has stopped without knowing is still owed. */
  readonly knowsMarkers?: () => boolean
  readonly connect: (settings: ResolvedSettings, onSettled: RemoteCacheComponents['onSettled']) => RemoteCache
}

/** A build's settings, with what their files contained when it began. */
export interface ResolvedSettings extends StorageSettings {
  readonly files: StorageFiles
}

/** A bucket with one mode and one set of credentials. It is connected on demand. */
export interface BuildStorage extends Storage {
  readonly settings: ResolvedSettings
  /** A digest of the settings. */
  readonly label: string
  connect(): Connection
  /** Connects for a new build: asks for its credentials, and retries the postponed uploads to its place. */
  prepare(): void
}

export interface Connection {
  readonly storage: BuildStorage
  readonly remote: RemoteCache
  usedAt: number
  /** Resolves once the next two fields are known. */
  resolved: Promise<void>
  /** A digest of the resolved server, the bucket's URL and the mesh key. */
  place?: string
  hasCredentials?: boolean
}

/** Each connection has a thread, and each CI job may bring new credentials. So a new one closes those unused for this long. */
const UNUSED_MS = 60_000
/** More unlike jobs than one runner has at a time. */
const CONNECTIONS_MAX = 16

/** The remote storages of all builds on this machine. */
export class Storages {
  readonly #components: StoragesComponents
  readonly #meshKeyDigest: string | undefined
  /** By their labels. */
  readonly #connections = new Map<string, Connection>()
  readonly #closing = new RunningTasks()
  readonly #saved: SavedState
  /** Those of closed or failing connections and of earlier nodes. A key stays listed until it is settled. */
  #unsent: readonly UnsentUploads[]
  /** Each place with a key that needs no upload to it, so that repeated hits cost no requests. */
  readonly #settled = lruCache<string, true>(STORAGE_KEYS_MAX)
  #isStopped = false

  constructor(components: StoragesComponents, { meshKeyDigest }: { readonly meshKeyDigest: string | undefined }) {
    this.#components = components
    this.#meshKeyDigest = meshKeyDigest
    this.#unsent = decodeUnsent(components.file.read(), components.clock.wallTime())
    this.#saved = new SavedState(components, () => encodeUnsent(this.#unsentWith(this.connections())))
  }

  of(settings: ResolvedSettings): BuildStorage {
    const label = sha256(JSON.stringify(settings))
    const connect = () => {
      const connection = this.#connections.get(label) ?? this.#connect(storage)
      connection.usedAt = this.#components.clock.now()
      return connection
    }
    const write = () => {
      this.#changed()
      return connect().remote
    }
    const storage: BuildStorage = this.recall(label) ?? {
      settings,
      label,
      isWritable: settings.mode === 'read-write',
      fetch: (...lookup) => connect().remote.fetch(...lookup),
      noteLocalHit: (key, costMs) => this.#onLocalHit(connect(), key, costMs),
      upload: (key) => write().upload(key),
      withdraw: (key) => write().withdraw(key),
      fetchPack: (name) => connect().remote.fetchPack(name),
      uploadPack: (...upload) => connect().remote.uploadPack(...upload),
      connect,
      prepare: () => void (this.#connections.has(label) ? this.#resolve(connect()) : connect()),
    }
    return storage
  }

  /** The storage with this label, if it is still connected. */
  recall(label: string | undefined): BuildStorage | undefined {
    return this.#connections.get(label ?? '')?.storage
  }

  /** Resolves when a connection's uploads and the postponed ones to its place are done, or keep failing. */
  async flush(connection: Connection): Promise<void> {
    connection.usedAt = this.#components.clock.now()
    await connection.resolved
    this.#retryPostponed(connection)
    await connection.remote.flush()
  }

  /** The number of results that wait for a later connection, for each bucket that has any. */
  postponed(): readonly { readonly url: string; readonly count: number }[] {
    const counts = this.#unsentWith([]).map(({ url, keys }) => ({
      url,
      count: [...keys].filter((key) => !this.#components.isMarked(key)).length,
    }))
    return counts.filter(({ count }) => count > 0)
  }

  /** The most recently used first. */
  connections(): readonly Connection[] {
    return [...this.#connections.values()].reverse().sort((a, b) => b.usedAt - a.usedAt)
  }

  /** Aborts all requests, and saves the uploads that remain for a later node. */
  async stop(): Promise<void> {
    this.#isStopped = true
    for (const connection of this.connections()) this.#close(connection)
    await this.#closing.ended()
    await this.#saved.flush()
  }

  #connect(storage: BuildStorage): Connection {
    const { clock, connect } = this.#components
    for (const [rank, other] of this.connections().entries()) {
      const isUnused = clock.now() - other.usedAt > UNUSED_MS && !isUploading(other)
      if (isUnused || rank >= CONNECTIONS_MAX - 1) this.#close(other)
    }
    const remote = connect(storage.settings, (key) => this.#onSettled(connection, key))
    const connection: Connection = { storage, remote, usedAt: clock.now(), resolved: Promise.resolve() }
    this.#connections.set(storage.label, connection)
    if (this.#isStopped) void remote.stop()
    this.#resolve(connection)
    void remote.probe()
    return connection
  }

  #resolve(connection: Connection): void {
    const { url, env } = connection.storage.settings
    const placeOn = (server: unknown) => sha256(JSON.stringify([url, this.#meshKeyDigest, server]))
    connection.resolved = connection.remote.resolve().then((access) => {
      if (access === undefined) return
      const place = placeOn(access.server)
      connection.place = place
      connection.hasCredentials = access.hasCredentials
      // The server of a list of 0.5.0 is known only if a variable named it.
      const older =
        (env.AWS_ENDPOINT_URL_S3 ?? env.AWS_ENDPOINT_URL) && placeOn(SERVER_VARIABLES.map((name) => env[name]))
      this.#unsent = this.#unsent.map((each) => (each.place === older ? { ...each, place, url } : each))
      this.#retryPostponed(connection)
    })
  }

  #close(connection: Connection): void {
    this.#connections.delete(connection.storage.label)
    this.#unsent = this.#unsentWith([connection])
    this.#closing.track(connection.remote.stop())
    this.#saved.changed()
  }

  #onLocalHit(connection: Connection, key: ActionKey, costMs: number): boolean {
    const { remote, resolved } = connection
    if (remote.noteLocalHit(key, costMs)) return true
    void resolved.then(() => {
      if (connection.hasCredentials && !this.#settled.get(connection.place + key)) remote.uploadIfMissing(key)
    })
    return false
  }

  #onSettled({ place }: Connection, key: ActionKey): void {
    if (place === undefined || this.#components.knowsMarkers?.() === false) return
    this.#settled.set(place + key, true)
    for (const each of this.#unsent) if (each.place === place) each.keys.delete(key)
    for (const { remote } of this.#failingAt(place)) remote.cancelUpload(key)
    this.#changed()
  }

  #retryPostponed(connection: Connection): void {
    const { place, remote } = connection
    if (place === undefined || !remote.isWritable || this.#isStopped) return
    this.#unsent = this.#unsentWith(this.#failingAt(place).filter((other) => other !== connection))
    for (const key of this.#unsent.find((each) => each.place === place)?.keys ?? []) remote.retry(key)
    this.#changed()
  }

  #failingAt(place: string): readonly Connection[] {
    return this.connections().filter((each) => each.place === place && each.remote.isFailing)
  }

  /** What a job had no permission to upload is never listed, or it would get another job's permission. */
  #unsentWith(connections: readonly Connection[]): readonly UnsentUploads[] {
    const at = this.#components.clock.wallTime()
    const added = connections.flatMap(({ storage, remote, place, hasCredentials }) =>
      place && hasCredentials && !remote.isRefused
        ? { place, url: storage.settings.url, at, keys: new Set(remote.unsentKeys()) }
        : [],
    )
    return mergeUnsent([...this.#unsent, ...added], at)
  }

  #changed(): void {
    if (!this.#isStopped) this.#saved.changed()
  }
}

/** Whether it has uploads that are getting on. */
export function isUploading({ remote }: Connection): boolean {
  return remote.status().pending > 0 && !remote.isFailing
}
