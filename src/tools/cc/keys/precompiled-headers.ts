import type { InputTree, TreeFile } from '../../../action/input-tree.ts'
import { Tree } from '../../../action/tree.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { isSha256, type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { parseJson } from '../../../base/data/json.ts'
import { listOf } from '../../../base/data/list-of.ts'
import { fields, list, type Shaped, text } from '../../../base/data/shape.ts'
import { PRECOMPILED_KNOWN_MAX } from '../../../base/limits/cache-limits.ts'
import { INCLUDE_CLOSURE_FILES_MAX } from '../../../base/limits/limits.ts'
import { isPrecompiledName } from '../../../base/paths/file-name.ts'
import type { CompileCache } from '../../../cache/compile-cache.ts'
import { outputsOf } from '../../../cache/compile-entry.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import { withLargeDigests } from '../../../cache/large-outputs.ts'
import { findManifest, MANIFEST_MAX_BYTES, manifestResult } from '../../../cache/manifests.ts'
import { NOT_SHARED } from '../../../cache/sharing.ts'
import { noting } from '../../../inputs/dependencies.ts'
import { disk } from '../../../inputs/reads.ts'
import { isLanguage } from '../calls/source-language.ts'
import type { PrecompiledSource } from '../includes/precompiled-sources.ts'

export interface PrecompiledHeadersComponents {
  readonly cache: Pick<CompileCache, 'look' | 'storeLocally'>
}

/** The compile that produced a precompiled header. */
export interface PrecompiledOrigin {
  /** The compile's action key, which does not depend on file timestamps. */
  readonly key: ActionKey
  /** The files whose timestamps the header embeds. The compiler rejects the header if one has changed. */
  readonly timed: readonly Pick<TreeFile, 'path' | 'mtimeSeconds'>[]
  /** Absent in the records of earlier versions. */
  readonly source?: PrecompiledSource
  /** Stands for `key` where the header's users move to other directories. */
  readonly layout?: Shaped<typeof isLayout> | undefined
}

const texts = list(text, MANIFEST_MAX_BYTES)
const isLayout = fields({ digest: text, cwd: text, directories: texts, naming: texts })

/**
 * Tracks precompiled headers built on this machine, which are too large to replicate. gcc writes different bytes each
 * time and clang embeds timestamps, so a compile that uses one is keyed by the header's inputs, not its bytes.
 */
export class PrecompiledHeaders {
  readonly #cache: PrecompiledHeadersComponents['cache']
  /** Origins by header digest. */
  readonly #origins = lruCache<Sha256Hex, PrecompiledOrigin>(PRECOMPILED_KNOWN_MAX)
  readonly #marked = new WeakMap<InputTree, InputTree>()
  /** Headers that have been written but not yet recorded. */
  readonly #fresh = new Set<Promise<void>>()

  constructor({ cache }: PrecompiledHeadersComponents) {
    this.#cache = cache
  }

  /** Stores a compile whose first output is a precompiled header. Resolves when trees containing it can be marked. */
  async store(key: ActionKey, result: CompileResult, costMs: number, origin: PrecompiledOrigin): Promise<void> {
    const outputs = outputsOf((await withLargeDigests(result)) ?? result)
    const digests = new Map(outputs.map(({ path, digest }) => [path, digest]))
    const [header] = digests.values()
    if (header === undefined) return
    const known = await this.#originOf(header)
    if (known === undefined) this.#origins.set(header, origin)
    // Writing a header is slow, and no caller needs to wait for it.
    void this.#cache.storeLocally(key, { ...result, digests, isPrivate: true }, costMs)
    if (known === undefined) void this.#cache.storeLocally(keyOf(header), toResult(origin), costMs)
  }

  /**
   * Registers a header that was just built. `known` settles once `store` has, or when the header will not be stored.
   */
  expect(known: Promise<unknown>): void {
    const settled = () => void this.#fresh.delete(fresh) // An unstored header is keyed by its bytes.
    const fresh: Promise<void> = known.then(settled, settled)
    this.#fresh.add(fresh)
  }

  /** Like `marked`, but waits for headers that were just built to be recorded. */
  async markedInTime(tree: InputTree): Promise<InputTree> {
    const wasExpecting = this.#fresh.size > 0 // The header may be recorded while the tree is being marked.
    const marked = await this.marked(tree)
    if (!(wasExpecting || this.#fresh.size > 0) || !marked.files.some(isPrecompiled)) return marked
    await Promise.all(this.#fresh)
    return this.marked(tree)
  }

  /**
   * Marks each precompiled header in a tree with its origin, if that is known and the compiler will accept the header.
   */
  marked(tree: InputTree): InputTree | Promise<InputTree> {
    const headers = Tree.of(tree).nonHeaders.filter(isPrecompiled)
    if (headers.length === 0) return tree
    return Promise.resolve(this.#marked.get(tree) ?? this.#mark(tree)).finally(() => this.#noteTimes(headers))
  }

  /** The header's own time does not count, so that its users still hit after it was written again. */
  #noteTimes(headers: readonly TreeFile[]): void {
    const dependencies = noting()
    if (dependencies === undefined) return
    for (const { digest } of headers) {
      const timed = this.#origins.get(digest)?.timed
      dependencies.readsTimes ||= timed === undefined
      for (const { path } of timed ?? []) disk.stat(path)
    }
  }

  /** What the precompiled header with this digest was made from, even if that was before a restart. */
  async sourceOf(digest: Sha256Hex): Promise<PrecompiledSource | undefined> {
    return (await this.#originOf(digest))?.source
  }

  /** Known for the headers of a tree that has just been marked. */
  layoutOf(digest: Sha256Hex): PrecompiledOrigin['layout'] {
    return this.#origins.get(digest)?.layout
  }

  async #mark(tree: InputTree): Promise<InputTree> {
    const times = new Map(tree.files.map(({ path, mtimeSeconds }) => [path, mtimeSeconds]))
    const holds = ({ timed }: PrecompiledOrigin) =>
      timed.every(({ path, mtimeSeconds }) => (times.get(path) ?? mtimeSeconds) === mtimeSeconds)
    const markedFile = async (file: TreeFile): Promise<TreeFile> => {
      const origin = isPrecompiled(file) ? await this.#originOf(file.digest) : undefined
      return origin !== undefined && holds(origin) ? { ...file, madeBy: origin.key } : file
    }
    const files = await Promise.all(tree.files.map(markedFile))
    // If any header's origin is unknown, all timestamps count, since it may embed those of another header.
    if (files.some(isPrecompiled)) return tree
    const marked = Tree.of({ ...tree, files })
    this.#marked.set(tree, marked)
    return marked
  }

  async #originOf(digest: Sha256Hex): Promise<PrecompiledOrigin | undefined> {
    const known = this.#origins.get(digest)
    if (known !== undefined) return known
    const bytes = await findManifest(this.#cache, { key: keyOf(digest), name: RECORD }, NOT_SHARED, NEVER)
    const origin = bytes && decodeOrigin(bytes)
    if (origin !== undefined) this.#origins.set(digest, origin)
    return origin
  }
}

function isPrecompiled({ path, madeBy }: TreeFile): boolean {
  return madeBy === undefined && isPrecompiledName(path)
}

/** The key of the manifest that holds a header's origin. */
function keyOf(header: Sha256Hex): ActionKey {
  return sha256(`hybridgrid precompiled 1 ${header}`) as ActionKey
}

const RECORD = 'making.json'

function toResult({ key, timed, source, layout }: PrecompiledOrigin): CompileResult {
  const row = [key, timed.map(({ path, mtimeSeconds }) => [path, mtimeSeconds]), source?.path, source?.language, layout]
  return manifestResult({ name: RECORD, bytes: Buffer.from(JSON.stringify(row)) }, { isPrivate: true })
}

function decodeOrigin(bytes: Uint8Array): PrecompiledOrigin | undefined {
  const row = parseJson(asBuffer(bytes).toString())
  if (!Array.isArray(row) || !isSha256(row[0])) return undefined
  const timed = listOf(row[1], INCLUDE_CLOSURE_FILES_MAX, (file: unknown) => {
    const [path, mtimeSeconds]: readonly unknown[] = Array.isArray(file) ? file : []
    return typeof path === 'string' && typeof mtimeSeconds === 'number' ? { path, mtimeSeconds } : undefined
  })
  const [, , path, language, layout]: readonly unknown[] = row
  const hasSource = typeof path === 'string' && typeof language === 'string' && isLanguage(language)
  const optional = { ...(hasSource && { source: { path, language } }), ...(isLayout(layout) && { layout }) }
  return timed && { key: row[0] as ActionKey, timed, ...optional }
}

const NEVER = new AbortController().signal
