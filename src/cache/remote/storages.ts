import { sha256 } from '../../base/digest.ts'
import { RunningTasks } from '../../base/running-tasks.ts'
import { SavedState, type SavedStateComponents } from '../../base/saved-state.ts'
import type { ActionKey } from '../digest.ts'
import type { Storage } from '../sharing.ts'
import type { RemoteCache } from './remote-cache.ts'
import { SERVER_VARIABLES, type StorageSettings } from './storage-choice.ts'
import { decodeUnsent, encodeUnsent, UNSENT_LISTS_MAX, type UnsentUploads } from './unsent-uploads.ts'

export interface StoragesComponents extends SavedStateComponents {
  readonly connect: (settings: StorageSettings) => RemoteCache
  /** The results of projects that have been marked local-only since they were compiled. */
  readonly markedKeys: () => ReadonlySet<string>
}

/** A bucket with one mode and one set of credentials. It is connected on demand. */
export interface BuildStorage extends Storage {
  readonly settings: StorageSettings
  /** Identifies the bucket and the mode, but not the credentials. */
  readonly label: string
  /** Connects if need be, and takes over the uploads to the same bucket that have failed with other settings. */
  prepare(): RemoteCache
}

export interface Connection {
  readonly storage: BuildStorage
  readonly remote: RemoteCache
  readonly place: string
  usedAt: number
}

/** Each connection has a thread, and each CI job may bring new credentials. So a new one closes those unused for this long. */
const UNUSED_MS = 60_000
/** More unlike jobs than one runner has at a time. */
const CONNECTIONS_MAX = 16

/** The remote storages of all builds on this machine. */
export class Storages {
  readonly #components: StoragesComponents
  readonly #meshKeyDigest: string | undefined
  /** By their settings. */
  readonly #connections = new Map<string, Connection>()
  readonly #closing = new RunningTasks()
  readonly #saved: SavedState
  /** Those of closed connections and earlier nodes. */
  #unsent: readonly UnsentUploads[]
  #isStopped = false

  constructor(components: StoragesComponents, { meshKeyDigest }: { readonly meshKeyDigest: string | undefined }) {
    this.#components = components
    this.#meshKeyDigest = meshKeyDigest
    this.#unsent = decodeUnsent(components.file.read())
    this.#saved = new SavedState(components, () =>
      encodeUnsent([...this.#unsent, ...this.connections().flatMap(unsentOf)]),
    )
  }

  of(settings: StorageSettings): BuildStorage {
    const { url, mode, env } = settings
    const id = JSON.stringify([url, mode, env])
    const known = this.#connections.get(id)
    if (known !== undefined) return known.storage
    const place = sha256(JSON.stringify([url, this.#meshKeyDigest, SERVER_VARIABLES.map((name) => env[name])]))
    const use = () => {
      const connection = this.#connections.get(id) ?? this.#connect(id, storage, place)
      connection.usedAt = this.#components.clock.now()
      return connection
    }
    const storage: BuildStorage = {
      settings,
      label: `${mode}:${place}`,
      isWritable: mode === 'read-write',
      fetch: (key, signal) => use().remote.fetch(key, signal),
      noteLocalHit: (key, costMs) => use().remote.noteLocalHit(key, costMs),
      upload: (key) => use().remote.upload(key),
      withdraw: (key) => use().remote.withdraw(key),
      prepare: () => {
        this.#takeOverUploads(use())
        return use().remote
      },
    }
    return storage
  }

  /** The storage with this label that was used last, if it is still connected. */
  recall(label: string | undefined): BuildStorage | undefined {
    return this.connections().find(({ storage }) => storage.label === label)?.storage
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

  #connect(id: string, storage: BuildStorage, place: string): Connection {
    const { clock, connect } = this.#components
    for (const [rank, other] of this.connections().entries()) {
      const isUnused = clock.now() - other.usedAt > UNUSED_MS && !isUploading(other)
      if (isUnused || rank >= CONNECTIONS_MAX - 1) this.#close(other)
    }
    const connection = { storage, place, remote: connect(storage.settings), usedAt: clock.now() }
    this.#connections.set(id, connection)
    void (this.#isStopped ? connection.remote.stop() : connection.remote.probe())
    this.#takeOverUploads(connection)
    return connection
  }

  #close(connection: Connection): void {
    for (const [id, each] of this.#connections) if (each === connection) this.#connections.delete(id)
    this.#unsent = [...this.#unsent, ...unsentOf(connection)].slice(-UNSENT_LISTS_MAX)
    this.#closing.track(connection.remote.stop())
    this.#saved.changed()
  }

  #takeOverUploads(heir: Connection): void {
    const { place, remote } = heir
    if (!remote.isWritable || this.#isStopped) return
    this.#saved.changed()
    if (isFailing(heir)) return
    const failing = this.connections().filter((other) => other.place === place && isFailing(other))
    const lists = [...this.#unsent.filter((each) => each.place === place), ...failing.flatMap(unsentOf)]
    const keys: readonly ActionKey[] = lists.flatMap((each) => each.keys)
    if (keys.length === 0) return
    this.#unsent = this.#unsent.filter((each) => each.place !== place)
    for (const other of failing) if (unsentOf(other).length > 0) other.remote.cancelUploads()
    const marked = this.#components.markedKeys()
    for (const key of keys) if (!marked.has(key)) remote.upload(key)
  }
}

/** Whether it has uploads that are getting on. */
export function isUploading(connection: Connection): boolean {
  return connection.remote.status().pending > 0 && !isFailing(connection)
}

function isFailing({ remote }: Connection): boolean {
  return remote.uploadFailure !== undefined
}

/** What a job had no permission to upload is not made up, or it would get another job's permission. */
function unsentOf({ remote, place }: Connection): readonly UnsentUploads[] {
  const keys = remote.uploadFailure?.startsWith('AccessDenied') ? [] : remote.unsentKeys()
  return keys.length === 0 ? [] : [{ place, keys }]
}
