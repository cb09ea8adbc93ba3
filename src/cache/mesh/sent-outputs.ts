import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { checksums } from '../../base/data/checksums.ts'
import { CACHE_RELAY_KEPT_MS } from '../../base/limits/cache-limits.ts'
import { OUTPUTS_IN_HEADER_MAX_BYTES } from '../../base/limits/limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { ActionResult } from '../action-result.ts'
import type { CacheEntry } from './cache-entry.ts'

/** Whether outputs of this total size are worth a request that has their worker send them to the replicas. */
export function isRelayed(bytes: number): boolean {
  return bytes > OUTPUTS_IN_HEADER_MAX_BYTES
}

interface Sent {
  readonly client: PeerId
  readonly files: readonly { readonly content: Uint8Array; digest?: Promise<string> }[]
  readonly bytes: number
  readonly expiry: AbortController
}

const FORGOTTEN = new Error('forgotten')

/** The outputs that a worker has just sent, kept in memory until their client has them relayed to the replicas. */
export class SentOutputs {
  readonly #clock: Clock
  readonly #maxBytes: number
  /** Oldest first. */
  readonly #sent = new Set<Sent>()
  #bytes = 0

  constructor({ clock }: { readonly clock: Clock }, { maxBytes }: { readonly maxBytes: number }) {
    this.#clock = clock
    this.#maxBytes = maxBytes
  }

  add(client: PeerId, contents: readonly Uint8Array[]): void {
    const bytes = contents.reduce((sum, { length }) => sum + length, 0)
    if (!isRelayed(bytes) || bytes > this.#maxBytes) return
    const sent = { client, files: contents.map((content) => ({ content })), bytes, expiry: new AbortController() }
    this.#sent.add(sent)
    this.#bytes += bytes
    void pause(this.#clock, CACHE_RELAY_KEPT_MS, sent.expiry.signal).then(() => this.#forget(sent))
    for (const oldest of this.#sent) {
      if (this.#bytes <= this.#maxBytes) break
      this.#forget(oldest)
    }
  }

  /** Removes and returns the contents of a result, if one reply to this client had all of them. */
  async take(client: PeerId, result: ActionResult): Promise<CacheEntry | undefined> {
    for (const sent of [...this.#sent].filter((each) => each.client === client).reverse()) {
      const contents = await contentsOf(sent, result)
      if (contents === undefined) continue
      this.#forget(sent)
      return { result, contents }
    }
    return undefined
  }

  clear(): void {
    for (const sent of this.#sent) this.#forget(sent)
  }

  #forget(sent: Sent): void {
    if (this.#sent.delete(sent)) this.#bytes -= sent.bytes
    sent.expiry.abort(FORGOTTEN)
  }
}

async function contentsOf({ files }: Sent, { outputs }: ActionResult): Promise<Uint8Array[] | undefined> {
  const contents: Uint8Array[] = []
  for (const { bytes, digest } of outputs) {
    const candidates = files.filter(({ content }) => content.length === bytes)
    for (const file of candidates) file.digest ??= checksums(file.content).then((sums) => sums.digest)
    const found = candidates[(await Promise.all(candidates.map((file) => file.digest))).indexOf(digest)]
    if (found === undefined) return undefined
    contents.push(found.content)
  }
  return contents
}
