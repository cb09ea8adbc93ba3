import type { Sha256Hex } from '../base/data/digest.ts'
import type { ActionResult } from './action-result.ts'
import type { DiskResults } from './action-results.ts'
import type { ActionKey } from './digest.ts'
import { isPackName } from './pack-entry.ts'
import type { StoreArea } from './store/cache-file.ts'
import type { CacheFiles } from './store/cache-files.ts'

/** The files from which launchers repeat hits. They take a bounded share of the cache. */
export class CallRecords {
  readonly #files: CacheFiles
  readonly #results: DiskResults

  constructor({ files, results }: { readonly files: CacheFiles; readonly results: DiskResults }) {
    this.#files = files
    this.#results = results
  }

  /** Whether the cache has ever got results from an archive. */
  get hasImports(): boolean {
    return Number.isFinite(this.#files.imports.last)
  }

  /** The bytes are not verified. */
  read(name: Sha256Hex): Uint8Array | undefined {
    const file = this.#files.get('records', name)
    return file && this.#files.readNow(file)
  }

  has(name: Sha256Hex): boolean {
    return this.#files.get('records', name) !== undefined
  }

  /** Launchers find either the old bytes or the new ones. Never rejects. */
  replace(name: Sha256Hex, bytes: Uint8Array): Promise<void> {
    return this.#files.replace('records', name, bytes)
  }

  /** The names of the packs that were written or used after a wall time. The cache must have been loaded. */
  packsUsedSince(time: number): readonly Sha256Hex[] {
    const files = this.#files.index.all('records')
    return files.flatMap(({ name, usedAt }) => (usedAt > time && isPackName(name) ? name : []))
  }

  hasResult(key: ActionKey): boolean {
    return this.#files.get('results', key) !== undefined
  }

  /** A result on disk, whatever the rules say. This does not count as using it. */
  peekResult(key: ActionKey): ActionResult | undefined {
    return this.#results.peek(key)
  }

  /** The absolute path of a file of the cache. */
  pathOf(area: StoreArea, name: Sha256Hex): string {
    return this.#files.pathOf({ area, name })
  }

  /** Marks a file that a launcher has used as the most recently used. */
  use(area: StoreArea, name: Sha256Hex): void {
    this.#files.getAndUse(area, name)
  }

  /** The same for a result and all its blobs. */
  useResult(key: ActionKey): void {
    for (const { digest } of this.#results.find(key)?.outputs ?? []) this.use('blobs', digest)
  }

  /** The paths of a key's result and its blobs or, if it has none on disk, the path that it would have. */
  resultFiles(key: ActionKey): { readonly paths: readonly string[]; readonly exists: boolean } {
    const result = this.#results.find(key)
    const blobs = (result?.outputs ?? []).map(({ digest }) => this.pathOf('blobs', digest))
    return { paths: [this.pathOf('results', key), ...blobs], exists: result !== undefined }
  }
}
