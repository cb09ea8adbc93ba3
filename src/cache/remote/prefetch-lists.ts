import { SHA256_BYTES } from '../../base/data/digest.ts'
import { PREFETCH_LIST_EVERY, PREFETCH_LIST_KEYS } from '../../base/limits/storage-limits.ts'
import type { ActionKey } from '../digest.ts'

// A prefetch list names the results that a build used after a certain one. The next build that finds that result
// downloads them before it asks for them. Lists are named by keys alone, so they need no notion of a project, and builds
// with different compilers do not overwrite each other's. A wrong list costs only downloads.

export const PREFETCH_LIST_MAX_BYTES = PREFETCH_LIST_KEYS * SHA256_BYTES

/** Whether a key is one of those that get a list. */
export function hasPrefetchList(key: ActionKey): boolean {
  return Number.parseInt(key.slice(-2), 16) % PREFETCH_LIST_EVERY === 0
}

/** Records the order in which stored results are used, and writes the lists that a new result changes. */
export class PrefetchListWriter {
  readonly #write: (key: ActionKey, list: Uint8Array) => void
  /** The uses whose lists are not complete yet, oldest first. */
  readonly #uses: { readonly key: ActionKey; readonly isNew: boolean }[] = []

  constructor(write: (key: ActionKey, list: Uint8Array) => void) {
    this.#write = write
  }

  add(key: ActionKey, how: 'downloaded' | 'uploaded'): void {
    this.#uses.push({ key, isNew: how === 'uploaded' })
    if (this.#uses.length > PREFETCH_LIST_KEYS) this.#finishOldest()
  }

  /** Writes the remaining lists, as at the end of a build. */
  flush(): void {
    while (this.#uses.length > 0) this.#finishOldest()
  }

  #finishOldest(): void {
    const isChanged = this.#uses.some(({ isNew }) => isNew)
    const oldest = this.#uses.shift()
    if (oldest === undefined || !hasPrefetchList(oldest.key) || !isChanged || this.#uses.length === 0) return
    this.#write(oldest.key, Buffer.from(this.#uses.map(({ key }) => key).join(''), 'hex'))
  }
}
