import { asBuffer } from '../../../base/data/bytes.ts'
import { sha256 } from '../../../base/data/digest.ts'
import type { ActionResults } from '../../../cache/action-result.ts'
import type { CompileCache } from '../../../cache/compile-cache.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey, BlobDigest } from '../../../cache/digest.ts'
import { findManifest, manifestResult } from '../../../cache/manifests.ts'
import { NOT_SHARED } from '../../../cache/sharing.ts'
import type { BlobStore } from '../../../cache/store/blob-store.ts'

export interface LinkResultsComponents {
  readonly cache: Pick<CompileCache, 'look' | 'storeLocally'>
  readonly results: Pick<ActionResults, 'find' | 'discard'>
  readonly blobs: Pick<BlobStore, 'discard'>
}

/** The keys of one link. */
export interface LinkKeys {
  /** Covers everything that its outputs depend on. */
  readonly inputs: ActionKey
  /** Set if it printed something. This key also covers the locale and the sources that its messages quote. */
  readonly messages?: { readonly key: ActionKey; readonly quoted: readonly string[] }
  /** Set if its linker reported the inputs. This key covers what was known before it ran. */
  readonly report?: { readonly key: ActionKey; readonly paths: readonly string[] }
}

/** An output is in memory while it is stored or delivered. */
const OUTPUT_MAX_BYTES = 128 * 1024 * 1024
/** The shares of the cache that one output, and all that were used since the node started, may take. */
const OUTPUT_SHARE = 1 / 8
const TOTAL_SHARE = 1 / 4
/** More than a readable list of warnings names. */
export const QUOTED_SOURCES_MAX = 1_024

/** Stores the results of links on this machine only, and keeps them from pushing objects out of the cache. */
export class LinkResults {
  readonly outputMaxBytes: number
  readonly #components: LinkResultsComponents
  readonly #totalMaxBytes: number
  /** The sizes of outputs, the least recently used first. */
  readonly #used = new Map<BlobDigest, number>()
  #usedBytes = 0
  readonly #storing = new Map<ActionKey, Promise<void>>()

  constructor(components: LinkResultsComponents, { cacheBytes }: { readonly cacheBytes: number }) {
    this.#components = components
    this.outputMaxBytes = Math.floor(Math.min(OUTPUT_MAX_BYTES, OUTPUT_SHARE * cacheBytes))
    this.#totalMaxBytes = TOTAL_SHARE * cacheBytes
  }

  /** The sources that a link's messages named last time; undefined if it printed nothing or is not known. */
  quotedBy(inputs: ActionKey, signal: AbortSignal): Promise<readonly string[] | undefined> {
    return this.#names(QUOTED, inputs, signal)
  }

  /** The paths that a Mach-O linker reported last time; undefined if the link is not known. */
  reportedBy(key: ActionKey, signal: AbortSignal): Promise<readonly string[] | undefined> {
    return this.#names(REPORTED, key, signal)
  }

  store(keys: LinkKeys, result: CompileResult, costMs: number): Promise<void> {
    const first = keys.report?.key ?? keys.inputs
    const storing = this.#store(keys, result, costMs).finally(() => this.#storing.delete(first))
    this.#storing.set(first, storing)
    return storing
  }

  /** Notes that a result was used, and discards the least recently used outputs beyond the links' share. */
  noteUse(key: ActionKey): void {
    for (const { digest, bytes } of this.#components.results.find(key)?.outputs ?? []) {
      if (!this.#used.delete(digest)) this.#usedBytes += Math.max(bytes, COUNTED_MIN_BYTES)
      this.#used.set(digest, Math.max(bytes, COUNTED_MIN_BYTES))
    }
    for (const [digest, bytes] of this.#used) {
      if (this.#usedBytes <= this.#totalMaxBytes) break
      this.#used.delete(digest)
      this.#usedBytes -= bytes
      this.#components.blobs.discard(digest)
    }
  }

  async #names(list: NameList, link: ActionKey, signal: AbortSignal): Promise<readonly string[] | undefined> {
    await this.#storing.get(link)
    const key = listKey(list, link)
    if (this.#components.results.find(key) === undefined) return undefined
    const bytes = await findManifest(this.#components.cache, { key, name: list.file }, NOT_SHARED, signal)
    const names = bytes && asBuffer(bytes).toString().split('\0').slice(1)
    return names && names.length <= list.namesMax ? names : undefined
  }

  async #store({ inputs, messages, report }: LinkKeys, result: CompileResult, costMs: number): Promise<void> {
    const { cache, results } = this.#components
    const storeNames = (list: NameList, link: ActionKey, names: readonly string[]) => {
      const bytes = Buffer.from([list.file, ...names].join('\0'))
      const key = listKey(list, link)
      results.discard(key) // The list may have changed.
      return cache.storeLocally(key, manifestResult({ name: list.file, bytes }, { isPrivate: true }), costMs)
    }
    const key = messages?.key ?? inputs
    await Promise.all([
      cache.storeLocally(key, { ...result, isPrivate: true }, costMs),
      messages && storeNames(QUOTED, inputs, messages.quoted),
      report && storeNames(REPORTED, report.key, report.paths),
    ])
    this.noteUse(key)
  }
}

/** A file takes at least one block of the disk. */
const COUNTED_MIN_BYTES = 4_096

/** A kind of manifest that lists paths. */
interface NameList {
  readonly title: string
  readonly file: string
  readonly namesMax: number
}

const QUOTED: NameList = { title: 'quoted sources', file: 'quoted-sources', namesMax: QUOTED_SOURCES_MAX }
/** Each library is tried under four names in each directory. */
const REPORTED: NameList = { title: 'reported paths', file: 'reported-paths', namesMax: 262_144 }

function listKey({ title }: NameList, link: ActionKey): ActionKey {
  return sha256(`hybridgrid ${title} 1 ${link}`) as ActionKey
}
