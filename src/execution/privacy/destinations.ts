import { dirname } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { DESTINATION_VARIABLES, RESTORED_VARIABLE } from '../../base/launcher/build-variables.ts'
import { chooseStorage, type OwnersStorage, readStorageFiles } from '../../cache/remote/storage-choice.ts'
import type { BuildStorage, Storages } from '../../cache/remote/storages.ts'
import type { Sharing } from '../../cache/sharing.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Call } from '../calls/call.ts'
import { withAncestors } from './marker.ts'
import { type NamedDestinations, namedByCall, namedKey, withinBuild } from './named-destinations.ts'
import { hasLostSettings } from './sudo.ts'

/** Where the sources, keys and results of a job that is not private may go. */
export interface Destinations extends Sharing {
  /** The only peer that may get anything, if one is named. */
  readonly peer: PeerId | undefined
  /** `NAME=value` without secrets. They give a compile ahead the same destinations. */
  readonly variables: readonly string[]
}

export interface BuildDestinationsComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly storages: Pick<Storages, 'of' | 'recall'>
}

export interface BuildDestinationsInit {
  /** The key that the node runs with. */
  readonly meshKey: { readonly file: string; readonly digest: string } | undefined
  /** Where the machine's own key would be now. Undefined if that is where the node has its key from. */
  readonly ownersKeyFile: () => string | undefined
  readonly ownersStorage: OwnersStorage
}

/** A build's record outlives it, because samples of its compiles are checked later. */
const BUILDS_MAX = 256
/** How long the node counts as used after a sign of a build that it does not follow. */
const QUIET_MS = 10_000
/** Names a past compile's storage. */
const STORAGE_LABEL = 'HG_RECIPE_STORAGE'

/** Gives each call the destinations that its build has named, and the owner's for those that it has not. */
export class BuildDestinations {
  readonly #components: BuildDestinationsComponents
  readonly #init: BuildDestinationsInit
  readonly #builds = lruCache<string, NamedDestinations>(BUILDS_MAX)
  readonly #running = lruCache<string, { readonly cwd: string; readonly named: NamedDestinations }>(BUILDS_MAX)
  readonly #ofCalls = new WeakMap<Call['env'], Destinations | 'other-mesh'>()
  /** The storages that a build and its calls have named, by their settings. Each was resolved at its first use. */
  readonly #resolved = new WeakMap<NamedDestinations, Map<string, BuildStorage>>()
  #expectedAt = Number.NEGATIVE_INFINITY
  #calledAt = Number.NEGATIVE_INFINITY

  constructor(components: BuildDestinationsComponents, init: BuildDestinationsInit) {
    this.#components = components
    this.#init = init
  }

  /** Whether no build is using the node, or is about to. */
  get isIdle(): boolean {
    const quietMs = this.#components.clock.now() - Math.max(this.#expectedAt, this.#calledAt)
    return [...this.#running.values()].length === 0 && quietMs >= QUIET_MS
  }

  expectBuild(): void {
    this.#expectedAt = this.#components.clock.now()
  }

  buildBegins(build: string, cwd: string, named: NamedDestinations): void {
    this.#expectedAt = Number.NEGATIVE_INFINITY
    this.#builds.set(build, named)
    this.#resolved.set(named, new Map())
    this.storageOf(named)
    this.#running.set(build, { cwd, named })
  }

  buildEnded(build: string): void {
    this.#running.delete(build)
  }

  /** `other-mesh` if the call is meant for another mesh than the node's. */
  ofCall(call: Call): Destinations | 'other-mesh' {
    return this.#ofCalls.getOrInsertComputed(call.env, () => this.#decide(call))
  }

  /** Whether the node runs with the key that is named, or else with the owner's. */
  isInMesh({ meshKey: named }: Pick<NamedDestinations, 'meshKey'>): boolean {
    const { meshKey } = this.#init
    const ownersKeyFile = this.#init.ownersKeyFile()
    const wanted = named ?? (ownersKeyFile === undefined ? undefined : namedKey(ownersKeyFile, '/'))
    if (wanted === undefined) return true
    // The node's own key may have come from a pipe or a removable disk.
    return wanted.digest === undefined ? wanted.file === meshKey?.file : wanted.digest === meshKey?.digest
  }

  /** Within a build, the same settings give the same storage, whatever happens to their files meanwhile. */
  storageOf(named: NamedDestinations, build = named): BuildStorage | undefined {
    const settings = chooseStorage(named.storage, this.#init.ownersStorage)
    if (settings === undefined) return undefined
    const [resolved, id] = [this.#resolved.get(build), JSON.stringify(settings)]
    const storage =
      resolved?.get(id) ?? this.#components.storages.of({ ...settings, files: readStorageFiles(settings) })
    if (resolved !== undefined && resolved.size < BUILDS_MAX) resolved.set(id, storage)
    return storage
  }

  /** The labels of a build's storages, its own first. `named` counts if the node has started after the build. */
  storagesOfBuild(build: string, named: NamedDestinations): readonly string[] {
    const storages = this.#resolved.get(this.#builds.get(build) ?? named)?.values() ?? [this.storageOf(named)]
    return [...storages].flatMap((storage) => storage?.label ?? [])
  }

  #decide(call: Call): Destinations | 'other-mesh' {
    const { clock, storages } = this.#components
    const { env, hello, launcher } = call
    const build = this.#buildOf(call)
    const named = build ? withinBuild(build, env, hello.cwd) : namedByCall(env, hello.cwd)
    if (!this.isInMesh(named) || (build === undefined && hasLostSettings((name) => env.get(name)))) return 'other-mesh'
    if (build === undefined && launcher !== undefined) this.#calledAt = clock.now()
    const isPastCompile = call.guess !== undefined && call.options.build === undefined
    // The build may have named another bucket than the owner's, which neither the node nor the call knows any longer.
    const hasLostStorage = build === undefined && env.has(RESTORED_VARIABLE)
    const ofBuild = () => (hasLostStorage ? undefined : this.storageOf(named, build))
    const storage = isPastCompile ? storages.recall(env.get(STORAGE_LABEL)) : ofBuild()
    const variables = [
      ...(named.meshKey ? [`${DESTINATION_VARIABLES.meshKey}=${named.meshKey.file}`] : []),
      ...(storage ? [`${STORAGE_LABEL}=${storage.label}`] : []),
    ]
    return { peer: named.peer as PeerId | undefined, replicas: named.peer === undefined, storage, variables }
  }

  /** A call whose environment a script has cleared belongs to the build in whose directory it runs. */
  #buildOf({ options, hello, launcher }: Call): NamedDestinations | undefined {
    if (options.build !== undefined) return this.#builds.get(options.build)
    const running = launcher === undefined ? [] : [...this.#running.values()]
    const folders = [...withAncestors([hello.cwd])].filter((folder) => dirname(folder) !== folder)
    return folders.flatMap((folder) => running.filter(({ cwd }) => cwd === folder))[0]?.named
  }
}
