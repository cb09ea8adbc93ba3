import { withDeadline } from '../../base/async/deadline.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { isSha256, type Sha256Hex } from '../../base/data/digest.ts'
import { count, fields, text } from '../../base/data/shape.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Planned } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'
import { RepeatedBatch } from '../../execution/privacy/privacy.ts'
import { unnoted } from '../../inputs/dependencies.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { LocalAnswerComponents } from '../local-answer.ts'
import { folderStamper } from './folder-stamps.ts'
import type { OptionSet } from './option-set.ts'
import type { Pack } from './pack.ts'
import type { PackExchange } from './pack-exchange.ts'
import { PackUse, type PackUseComponents } from './pack-use.ts'
import { PartSamples, type PartSamplesComponents } from './part-samples.ts'
import { surveyOf } from './survey.ts'

export type ImportedPartsComponents = LocalAnswerComponents &
  Omit<PackUseComponents, 'stopping' | 'track' | 'onFetched'> &
  PartSamplesComponents & {
    readonly exchange: Pick<PackExchange, 'fetch'>
    /** Extra time for each lookup. */
    readonly lookupGraceMs?: number
  }

const isQuery = fields({ pack: isSha256, part: text, id: count, build: text })

const USES_MAX = 128
/** Calls outside `hgbuild` do not tell where a build begins. */
const USE_OUTSIDE_BUILD_MS = 60_000
/** The call then goes through the node, which decides how much longer to wait. */
const QUERY_MAX_MS = 1_000
const SOURCES_MAX = 4_096

/** Lets launchers use the parts that other machines have made, and brings their results here. */
export class ImportedParts {
  readonly #components: ImportedPartsComponents
  readonly #uses = lruCache<Sha256Hex, PackUse>(USES_MAX)
  /** The packs that were asked for, each with the call and the hit that led to that. */
  readonly #asked = lruCache<Sha256Hex, { readonly call: Call; readonly key: ActionKey }>(USES_MAX)
  #hasFetched = false
  readonly #samples: PartSamples
  /** Where the results came from that no call has used yet. */
  readonly #sources = lruCache<ActionKey, PeerId>(SOURCES_MAX)
  readonly #tasks = new RunningTasks()
  readonly #stopping = new AbortController()

  constructor(components: ImportedPartsComponents) {
    this.#components = components
    this.#samples = new PartSamples(components)
  }

  /** Whether a peer or a storage has sent a pack since the node started. */
  get hasFetched(): boolean {
    return this.#hasFetched
  }

  /** Takes each call of a set that the node has served. */
  compare(set: OptionSet, call: Call, planned: Planned): void {
    this.#tasks.track(this.#samples.compare(set, call, planned))
  }

  /** Fetches a pack once in each build, after the hit with `key`. Resolves to whether it has arrived just now. Never rejects. */
  async fetchPack(name: Sha256Hex, call: Call, key: ActionKey): Promise<boolean> {
    const { exchange, privacy } = this.#components
    if (this.#isCurrent(this.#asked.get(name)?.call, call.options.build)) return false
    this.#asked.set(name, { call, key })
    const isFound = await exchange.fetch(name, key, privacy.destinationsOf({ call }))
    this.#hasFetched ||= isFound
    return isFound && !this.#stopping.signal.aborted
  }

  /** Lets a build's launchers use the imported parts of a set. */
  open(set: OptionSet, call: Call): void {
    const pack = this.#components.packs.find(set.pack)
    const known = this.#useIn(set.pack, call.options.build)
    if (pack === undefined || (known !== undefined && pack.parts().every(({ state }) => state !== 'unchecked'))) return
    if (pack.parts().some(({ state }) => state !== 'ready')) this.#begin(set, call, pack)
    // The build will probably go on as the signer's did.
    const asked = this.#asked.get(set.pack)
    if (asked !== undefined && this.#isCurrent(asked.call, call.options.build))
      for (const next of pack.next) this.#tasks.track(this.fetchPack(next, call, asked.key))
  }

  /** Answers a launcher that has found a pending part to hold, with the part's local section in hexadecimal. */
  async answer(query: unknown): Promise<string | null> {
    if (!isQuery(query)) return null
    const { packs, clock, lookupGraceMs = 0 } = this.#components
    const use = this.#useIn(query.pack, query.build || undefined)
    const find = () => packs.find(query.pack)?.find(query.part, query.id)
    const part = find()
    if (use === undefined || part === undefined || part.state === 'unchecked') return null
    if (part.state === 'pending' && use.init.sampled.has(part.name)) return this.#samples.expect(query.pack, part)
    if (part.state === 'pending')
      await withDeadline(clock, QUERY_MAX_MS + lookupGraceMs, undefined, () => use.need(part)).catch(() => undefined)
    const { state, local } = find() ?? part
    return state === 'ready' ? Buffer.from(local).toString('hex') : null
  }

  /** Where a result came from, if this is its first use. */
  takeSource(key: ActionKey): PeerId | undefined {
    const source = this.#sources.get(key)
    this.#sources.delete(key)
    return source
  }

  /** Resolves when the downloads so far have ended. */
  flush(): Promise<void> {
    return this.#tasks.ended()
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    await this.#tasks.ended()
  }

  #useIn(pack: Sha256Hex, build: string | undefined): PackUse | undefined {
    const use = this.#uses.get(pack)
    return this.#isCurrent(use?.init.call, build) ? use : undefined
  }

  #isCurrent(earlier: Call | undefined, build: string | undefined): boolean {
    if (earlier === undefined || earlier.options.build !== build) return false
    return build !== undefined || this.#components.clock.now() - earlier.began.now < USE_OUTSIDE_BUILD_MS
  }

  #begin(set: OptionSet, call: Call, pack: Pack): void {
    const { packs, privacy, table } = this.#components
    const imported = pack.parts().filter(({ state }) => state !== 'ready')
    const survey = surveyOf(pack, imported, this.#rootsOf(set))
    const inputs = { folders: survey.folders, files: [], headers: () => [] }
    const sharing = privacy.noteRepeated({ ...call, times: {} }, inputs, [], new RepeatedBatch())
    // If some of these directories are private here, the node has to decide for each call.
    const isPrivate = typeof sharing === 'string'
    const withStamps = folderStamper(table, pack)
    for (const part of imported) {
      const { local, checks, state } = part
      if (isPrivate || survey.refused.has(part)) pack.update(part, { state: 'unchecked', local })
      else pack.update(part, { state: 'pending', local, checks: state === 'unchecked' ? withStamps(part) : checks })
    }
    pack.remove(({ state }) => state === 'unchecked')
    packs.save(pack, 'now')
    if (isPrivate) return
    const parts = {
      ...this.#components,
      stopping: this.#stopping.signal,
      track: (work: Promise<void>) => this.#tasks.track(work),
      onFetched: (key: ActionKey, from: PeerId) => this.#sources.set(key, from),
    }
    const sampled = this.#samples.draw([...new Set(imported.map(({ name }) => name))])
    const use = new PackUse(parts, { set, call, sharing, folders: survey.folders, sampled })
    this.#uses.set(set.pack, use)
    use.begin()
  }

  /** The real paths of the search path and of the project. */
  #rootsOf({ sourceFolder, shared }: OptionSet): readonly string[] {
    const { privacy, table } = this.#components
    const own = [shared.command.cwd, sourceFolder].flatMap((folder) => [folder, privacy.projectOf(folder)])
    return [...new Set([...shared.directories, ...own])].flatMap(
      (folder) => unnoted(() => table.realPath(folder)) ?? [],
    )
  }
}
