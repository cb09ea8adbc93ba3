import type { CompileCache } from '../../cache/compile-cache.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { totalBytes } from '../../cache/mesh/cache-entry.ts'
import { BATCH_KEYS_MAX, type ResultBatches } from '../../cache/mesh/result-batches.ts'
import type { ResultRules } from '../../cache/result-rules.ts'
import type { Sharing } from '../../cache/sharing.ts'
import type { Call } from '../../execution/calls/call.ts'
import { unnoted } from '../../inputs/dependencies.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import { inside } from '../../inputs/routes.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { OptionSet } from './option-set.ts'
import { idOf, type Pack, type Part } from './pack.ts'
import type { Packs } from './packs.ts'
import { otherFilesOf } from './part-paths.ts'
import { type LocalSectionComponents, localSection, statesOfPart } from './write-part.ts'

export type PackUseComponents = LocalSectionComponents & {
  readonly rules: Pick<ResultRules, 'allows' | 'trusts'>
  readonly table: PathTable
  readonly packs: Pick<Packs, 'find' | 'save'>
  readonly cache: Pick<CompileCache, 'prefetch'>
  readonly batches: Pick<ResultBatches, 'fetch'>
  readonly stopping: AbortSignal
  readonly track: (work: Promise<void>) => Promise<void>
  readonly onFetched: (key: ActionKey, from: PeerId) => void
}

export interface PackUseInit {
  readonly set: OptionSet
  /** The call that began it. The other calls of the set have the same destinations. */
  readonly call: Call
  readonly sharing: Sharing
  /** The innermost directories of the pack's inputs. */
  readonly folders: readonly string[]
  /** The names of the parts whose calls are to go through the node. */
  readonly sampled: ReadonlySet<string>
}

/** A build may want only one of a directory's sources, so at first only this many results are fetched ahead. */
const FIRST_CREDIT = 24
/** With several small batches, the peer compresses one while this machine decompresses another and launchers use a third. */
const BATCHES_MAX = 4
const BATCH_BYTES = 3 * 1024 * 1024
/** For each batch, the lookups of single results at a time, as in a storage. */
const SINGLES_MAX = 8

/** One build's use of a pack's imported parts. It fetches their results, and makes them ready. */
export class PackUse {
  readonly init: PackUseInit
  readonly #components: PackUseComponents
  /** The names of the parts whose results have not been asked for, in the order in which the signer built them. */
  #wanted: string[] = []
  readonly #fetching = new Map<ActionKey, Promise<void>>()
  /** How many results may be fetched in all before a call asks for one of the others. */
  #credit = FIRST_CREDIT
  #asked = 0
  #batches = 0

  constructor(components: PackUseComponents, init: PackUseInit) {
    this.#components = components
    this.init = init
  }

  /** Makes the pending parts ready whose results are here, and begins to fetch the others, starting with the set's own call. */
  begin(): void {
    const { set, sampled } = this.init
    const pending = this.#components.packs.find(set.pack)?.parts() ?? []
    const missing = this.#makeReady(pending.filter(({ name, state }) => state === 'pending' && !sampled.has(name)))
    const names = [...new Set(missing.map(({ name }) => name))]
    const at = Math.max(0, names.indexOf(set.part))
    this.#wanted = [...names.slice(at), ...names.slice(0, at)]
    this.#prefetch()
  }

  /** For a pending part that a launcher has found to hold. Resolves when it is ready, or cannot become so. */
  async need(part: Part): Promise<void> {
    const { key } = part.details
    if (!this.#fetching.has(key) && this.#makeReady([part]).length > 0) {
      // The build has got here, and will probably go on from here.
      const at = this.#wanted.indexOf(part.name)
      if (at >= 0) this.#wanted = [...this.#wanted.slice(at + 1), ...this.#wanted.slice(0, at)]
      this.#credit = Math.max(this.#credit, 3 * this.#asked)
      this.#fetch(this.#nextBatch([part]))
    }
    this.#credit = Math.max(this.#credit, this.#asked + FIRST_CREDIT)
    this.#prefetch()
    await this.#fetching.get(key)
  }

  #prefetch(): void {
    while (this.#batches < BATCHES_MAX && !this.#components.stopping.aborted) {
      const parts = this.#nextBatch([])
      if (parts.length === 0) return
      this.#fetch(parts)
    }
  }

  /** Fills a batch with the next wanted parts that are for the sources as they are here. */
  #nextBatch(first: readonly Part[]): readonly Part[] {
    const { packs, table } = this.#components
    const pack = packs.find(this.init.set.pack)
    const parts = [...first]
    const countMax = Math.min(BATCH_KEYS_MAX, this.#credit - this.#asked)
    while (parts.length < countMax && outputBytes(parts) < BATCH_BYTES && this.#wanted.length > 0) {
      const versions = pack?.versionsOf(this.#wanted.shift() ?? '') ?? []
      const part = versions.find(({ details: { source } }) => {
        const entry = unnoted(() => table.file(inside(this.init.set.sourceFolder, source.name)))
        // Its size nearly always tells, and a mistake costs only a download.
        return (
          entry.stat?.size === source.bytes && (versions.length === 1 || table.content(entry)?.digest === source.digest)
        )
      })
      if (part?.state === 'pending' && !this.#fetching.has(part.details.key)) parts.push(part)
    }
    return parts
  }

  #fetch(parts: readonly Part[]): void {
    const { batches, stopping, track, onFetched } = this.#components
    const keys = parts.map(({ details }) => details.key)
    const ends = new Map(keys.map((key) => [key, Promise.withResolvers<void>()]))
    for (const [key, { promise }] of ends) this.#fetching.set(key, promise)
    this.#asked += parts.length
    this.#batches += 1
    const end = (ended: readonly Part[]) => {
      this.#makeReady(ended)
      for (const { details } of ended) {
        this.#fetching.delete(details.key)
        ends.get(details.key)?.resolve()
      }
    }
    const fetch = async () => {
      const sources = this.init.sharing.replicas ? await batches.fetch(keys, stopping) : undefined
      for (const [key, from] of sources ?? []) onFetched(key, from)
      end(parts.filter(({ details }) => sources?.has(details.key)))
      const rest = parts.filter(({ details }) => !sources?.has(details.key))
      const fetchInTurn = async () => {
        for (let part = rest.shift(); part !== undefined; part = rest.shift()) end([await this.#fetchSingle(part)])
      }
      await Promise.all(Array.from({ length: SINGLES_MAX }, fetchInTurn))
      this.#batches -= 1
      this.#prefetch()
    }
    void track(fetch())
  }

  /** Never rejects. */
  async #fetchSingle(part: Part): Promise<Part> {
    const { cache, stopping, onFetched } = this.#components
    const { key, outputs } = part.details
    const digests = outputs.map(({ digest }) => digest)
    const from = await cache.prefetch(key, digests, stopping, this.init.sharing).catch(() => undefined) // The node is stopping.
    if (from !== undefined) onFetched(key, from)
    return part
  }

  /** Returns those of the parts whose results are not here. */
  #makeReady(parts: readonly Part[]): readonly Part[] {
    const { packs, records } = this.#components
    const pack = packs.find(this.init.set.pack)
    const admitted = parts.filter((part) => {
      const current = records.hasResult(part.details.key) ? pack?.find(part.name, idOf(part)) : undefined
      return pack && current?.state === 'pending' && admit(this.#components, pack, current, this.init)
    })
    if (pack !== undefined && admitted.length > 0) packs.save(pack, admitted.length > 1 ? 'now' : 'soon')
    return parts.filter(({ details }) => !records.hasResult(details.key))
  }
}

function outputBytes(parts: readonly Part[]): number {
  return parts.reduce((sum, { details }) => sum + totalBytes(details), 0)
}

/** Makes an imported part ready, provided that this machine holds its result and may use it. Returns whether it did. */
function admit(components: PackUseComponents, pack: Pack, part: Part, { set, folders }: PackUseInit): boolean {
  const { records, rules, nodeState } = components
  const { key, source, outputs, signer = '' } = part.details
  const result = records.peekResult(key)
  if (result === undefined || !rules.allows(key, result) || !rules.trusts(signer)) return false
  const isStored = ({ digest, bytes }: (typeof outputs)[number]) =>
    bytes > 0 && result.outputs.some((output) => output.digest === digest && output.bytes === bytes)
  const prints = result.stdout.length + result.stderr.length > 0
  if (prints || result.outputs.length !== outputs.length || !outputs.every(isStored)) return false
  const path = inside(set.sourceFolder, source.name)
  if (!nodeState.isUnset(path)) return false // This node's scanner may have been found wrong about the source.
  const producer = result.origin && { id: result.origin.id, name: result.origin.name }
  const inputs = { folders, files: otherFilesOf(pack, part.checks) }
  const about = { costMs: result.costMs, producer, inputs }
  const local = localSection(components, part.details, statesOfPart(components, key, path), about)
  return pack.update(part, { state: 'ready', local })
}
