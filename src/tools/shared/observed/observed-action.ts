import { dirname } from 'node:path'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { oncePerObject } from '../../../base/collections/memoize.ts'
import { InputCheck, type InputPath, pathsIn } from '../../../cache/inputs/input-check.ts'
import { findManifest } from '../../../cache/manifests.ts'
import { NOT_SHARED } from '../../../cache/sharing.ts'
import { UNPROVEN, type Uncached, uncachedFor } from '../../../cache/uncached.ts'
import type { CachingPlan } from '../../../contract/action.ts'
import { noting, waitUnnoted } from '../../../inputs/dependencies.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { Access } from '../../../observer/observer-log.ts'
import {
  decodeInputs,
  LISTED_INPUTS_MAX,
  type ListedInput,
  type ListedKey,
  listAt,
  namesAmong,
} from '../input-lists.ts'
import type { ObservedCode } from './observed-code.ts'
import type { KeyComponents, ObservedCommand } from './observed-command.ts'
import { observedKey } from './observed-key.ts'
import { foundAt, type InputAccess, listedPaths } from './observed-paths.ts'

// The inputs of an observed command are known only after it has run. So the cache holds their list under the key of what
// was known before, and the result under a key that also covers the listed inputs. If a later run needs inputs that the list
// lacks, its own list is stored under the key at which its lookup ended. No entry ever has to be replaced.
//
// A list is never trusted: it only leads to a key, which covers all that it names as that is now. A result gets a key only
// if every path is still as the observer saw it, and no input has changed since the call began. Every access counts, unless
// a rule of the tool says otherwise. Spec: docs/development/observed-compiles.md

/** All that a compiler's run took in. */
export interface Observation extends ObservedCode {
  readonly accesses: readonly Access[]
}

const LISTS_MAX = 4

/** Follows the cache's lists of inputs to the key under which an observed command's result would be. */
export async function lookUpObserved(
  components: KeyComponents,
  command: ObservedCommand,
  signal: AbortSignal,
): Promise<ObservedAction> {
  const { table, cache, privacy } = components
  const { call, relocation, originsOf = (inputs) => namesAmong(inputs, 'file') } = command
  const findList = (at: ListedKey) => {
    const action = { command: call.hello, inputs: undefined, origins: originsOf(at.inputs) }
    const allowed = privacy.destinationsOf({ call, action })
    return findManifest(cache, listAt(at), at.isLocal || typeof allowed === 'string' ? NOT_SHARED : allowed, signal)
  }
  const pass = table.passes.begin()
  let looked = await observedKey(components, command, [], pass)
  for (let lists = 0; lists < LISTS_MAX && !cache.has(looked.key); lists += 1) {
    const inputs = decodeInputs(await waitUnnoted(() => findList(looked)))
    if (inputs === undefined) break
    noting()?.results.set(listAt(looked).key, !looked.isLocal) // The result is of no use to others without it.
    looked = await observedKey(components, command, relocation ? inputs.map(relocation.restored) : inputs, pass)
  }
  return new ObservedAction(components, command, looked)
}

/** Finds the key of an observed command's result, once it has run. */
export class ObservedAction {
  readonly #components: KeyComponents
  readonly #check: InputCheck
  readonly command: ObservedCommand
  /** Where its lookup has ended. */
  readonly looked: ListedKey
  /** `identify` has checked the inputs of every result that has an identity. */
  readonly caching: CachingPlan = {
    watchInputs: () => this.watchInputs(),
    objection: async ({ identity }) => (identity ? undefined : UNPROVEN),
  }

  constructor(components: KeyComponents, command: ObservedCommand, looked: ListedKey) {
    this.#components = components
    this.#check = new InputCheck(components, command.call.began)
    this.command = command
    this.looked = looked
  }

  /** Call this before it runs. */
  watchInputs(): void {
    const { call, source, outputs, directories, files = [] } = this.command
    const paths = [source, ...outputs, ...files.map(({ path }) => path), ...namesAmong(this.looked.inputs, 'file')]
    const busy = busyDirectories(this.#components.table).values()
    const watched = new Set(['.', ...directories, ...busy, ...paths.map((path) => dirname(path))])
    const entries = Array.from(watched, (directory) => `${directory}/*`)
    this.#check.watch({ files: [], probed: pathsIn(call.hello.cwd, entries) })
  }

  /**
   * The key for the result of a run with these accesses, or a reason if the inputs are no longer as they were. `further`
   * adds the inputs that the tool has learned of in other ways.
   */
  async identify(
    accesses: readonly InputAccess[],
    further: (paths: readonly ListedInput[], pass: number) => readonly ListedInput[],
  ): Promise<ListedKey | Uncached> {
    const { table } = this.#components
    const { call, files = [] } = this.command
    const pass = table.passes.begin()
    const changed = accesses.find(({ found, path }) => found !== foundAt(table, path, pass))
    if (changed !== undefined) return { reason: 'changed', cause: changed.path }
    const paths = listedPaths(table, this.command, accesses, pass)
    const added = further(paths, pass)
    const needed = new Set([...paths, ...added])
    if (needed.size > LISTED_INPUTS_MAX) return { reason: 'inputs-unknown' }
    const key = await this.#keyCovering(needed, pass)
    for (const { path, digest } of files)
      if ((await table.digest(table.file(path)))?.digest !== digest) return { reason: 'changed', cause: path }

    // A path that was absent when the run looked, and is absent now, needs no further proof. But a plugin may read links.
    const links = accesses.filter(
      ({ found, path, isOfPlugin }) => isOfPlugin || (found === 'folder' && table.lstat(path)?.link !== undefined),
    )
    const inCwd = (names: readonly string[]) => pathsIn(call.hello.cwd, names)
    const hashed = inCwd(files.map(({ path }) => path)).map((input) => allowingHardLinks(table, input))
    const doubt = await this.#check.doubt({
      files: [...inCwd([...new Set(namesAmong(needed, 'file', 'times'))]), ...hashed],
      probed: inCwd([...links.map(({ path }) => path), ...namesAmong(added, 'place')]),
      examined: inCwd(namesAmong(needed, 'names', 'entries', 'metadata')),
    })
    if (doubt?.path && table.typeOf(doubt.path) === 'folder') busyDirectories(table).set(doubt.path, doubt.path)
    return uncachedFor(doubt) ?? key
  }

  /** If the lookup has not covered all of `needed`, the key has a manifest that leads later lookups from there to it. */
  async #keyCovering(needed: ReadonlySet<ListedInput>, pass: number): Promise<ListedKey> {
    const { command, looked } = this
    const { relocation } = command
    const covered = new Set(looked.inputs)
    if ([...needed].every((input) => covered.has(input)))
      return observedKey(this.#components, command, looked.inputs, pass)
    const list = Array.from(needed, (input) => relocation?.stored(input) ?? input).sort()
    const key = await observedKey(this.#components, command, relocation ? list.map(relocation.restored) : list, pass)
    return { ...key, manifest: () => ({ ...listAt(looked), bytes: Buffer.from(JSON.stringify(list)) }) }
  }
}

/** A new hard link changes a file's ctime. For a file whose digest was compared too, the mtime is proof enough. */
function allowingHardLinks(table: PathTable, input: InputPath): InputPath {
  const stat = table.stat(input.path)
  if (typeof stat !== 'object') return input
  return { ...input, stat: { ...stat, ctimeMs: Math.min(stat.ctimeMs, stat.mtimeMs) } }
}

/** Directories of generated headers, to which a build writes all the time. Only watching them proves that they stay in place. */
const busyDirectories = oncePerObject((_table: PathTable) => lruCache<string, string>(BUSY_DIRECTORIES_MAX))
const BUSY_DIRECTORIES_MAX = 256
