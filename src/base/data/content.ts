import type { Sha256Hex } from './digest.ts'

/** A large file that stays in the cache's store, because every few of them in memory cost a full garbage collection. */
export interface StoredContent {
  readonly length: number
  readonly digest: Sha256Hex
  /** For launchers, which copy and check the file themselves. */
  readonly file: { readonly path: string; readonly crc32: number }
  /** Its first bytes, which tell its format, if they are known. */
  readonly head?: Uint8Array
  /** Reads and verifies it. Undefined if it has been evicted or damaged. */
  read(): Uint8Array | undefined
}

/** What a file holds. Most code only passes it on. */
export type Content = Uint8Array | StoredContent

export function isInStore(content: Content): content is StoredContent {
  return !ArrayBuffer.isView(content)
}

/** Loads content into memory. Throws if it is gone, which leaves the call to the local compiler. */
export function bytesOf(content: Content): Uint8Array
export function bytesOf(content: Content | undefined): Uint8Array | undefined
export function bytesOf(content: Content | undefined): Uint8Array | undefined {
  if (content === undefined || !isInStore(content)) return content
  const bytes = content.read()
  if (bytes === undefined) throw new Error('an output has disappeared from the cache')
  return bytes
}

/** Loads all files into memory. */
export function loaded(files: ReadonlyMap<string, Content>): ReadonlyMap<string, Uint8Array> {
  return new Map(Array.from(files, ([name, content]) => [name, bytesOf(content)]))
}
