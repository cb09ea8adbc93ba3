import { sha256 } from '../base/digest.ts'
import { listOf } from '../base/list-of.ts'
import type { ActionResults } from './action-result.ts'
import type { CompileCache } from './compile-cache.ts'
import type { CompileResult } from './compile-result.ts'
import type { ActionKey, BlobDigest } from './digest.ts'
import type { BlobStore } from './store/blob-store.ts'

export interface LinkResultsComponents {
  readonly cache: Pick<CompileCache, 'look' | 'storeLocally'>
  readonly results: Pick<ActionResults, 'peek'>
  readonly blobs: Pick<BlobStore, 'discard'>
}

/** The keys of one link. They differ only if it printed something. */
export interface LinkKeys {
  /** Covers everything that its outputs depend on. */
  readonly inputs: ActionKey
  /** Also covers the locale and the sources that its messages quote. */
  readonly result: ActionKey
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
  async quotedBy(inputs: ActionKey, signal: AbortSignal): Promise<readonly string[] | undefined> {
    await this.#storing.get(inputs)
    const key = recordKey(inputs)
    if (this.#components.results.peek(key) === undefined) return undefined
    const hit = await this.#components.cache.look(key, [RECORD], 'here', signal)
    hit?.result.stored?.release()
    const [, ...names] = Buffer.from(hit?.result.outputs.get(RECORD) ?? NOTHING)
      .toString()
      .split('\0')
    return hit && listOf(names, QUOTED_SOURCES_MAX, (name) => String(name))
  }

  /** `quoted` is undefined if the link printed nothing. */
  store(keys: LinkKeys, result: CompileResult, costMs: number, quoted?: readonly string[]): Promise<void> {
    const storing = this.#store(keys, result, costMs, quoted).finally(() => this.#storing.delete(keys.inputs))
    this.#storing.set(keys.inputs, storing)
    return storing
  }

  /** Notes that a result was used, and discards the least recently used outputs beyond the links' share. */
  noteUse(key: ActionKey): void {
    for (const { digest, bytes } of this.#components.results.peek(key)?.outputs ?? []) {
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

  async #store(keys: LinkKeys, result: CompileResult, costMs: number, quoted?: readonly string[]): Promise<void> {
    const { cache } = this.#components
    const outputs = quoted && new Map([[RECORD, Buffer.from([RECORD, ...quoted].join('\0'))]])
    const record = outputs && { outputs, stdout: NOTHING, stderr: NOTHING, isPrivate: true }
    await Promise.all([
      cache.storeLocally(keys.result, { ...result, isPrivate: true }, costMs),
      record && cache.storeLocally(recordKey(keys.inputs), record, costMs),
    ])
    this.noteUse(keys.result)
  }
}

/** A file takes at least one block of the disk. */
const COUNTED_MIN_BYTES = 4_096

/** The key under which the names of quoted sources are stored, in the form of a result. */
function recordKey(inputs: ActionKey): ActionKey {
  return sha256(`hybridgrid quoted sources 1 ${inputs}`) as ActionKey
}

const RECORD = 'quoted-sources'
const NOTHING = new Uint8Array()
