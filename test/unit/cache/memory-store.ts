import { sha256 } from '../../../src/base/data/digest.ts'
import type { StateFile } from '../../../src/base/state/saved-state.ts'
import type { ActionResult, ActionResults } from '../../../src/cache/action-result.ts'
import { type ActionKey, type BlobDigest, blobDigest } from '../../../src/cache/digest.ts'
import { supersedes } from '../../../src/cache/entry.ts'
import type { CacheEntry, LocalStore } from '../../../src/cache/mesh/cache-entry.ts'
import { type Signatures, signedResult } from '../../../src/cache/mesh/signatures.ts'

/** An in-memory local store that tests can inspect. */
export class MemoryStore implements LocalStore {
  readonly known = new Map<ActionKey, ActionResult>()
  readonly stored = new Map<BlobDigest, Uint8Array>()
  /** The files of its node's state directory. */
  readonly stateFiles = new Map<string, Uint8Array>()
  full = false

  readonly stateFile = (name: string): StateFile => ({
    read: () => this.stateFiles.get(name),
    write: async (bytes) => void this.stateFiles.set(name, bytes),
  })

  readonly results: ActionResults = {
    find: (key) => this.known.get(key),
    discard: (key) => void this.known.delete(key),
    store: async (key, result) => {
      const known = this.known.get(key)
      if (known === undefined || supersedes(key, result, known)) this.known.set(key, result)
      return true
    },
  }

  readonly blobs: LocalStore['blobs'] = {
    has: (digest) => this.stored.has(digest),
    read: async (digest) => this.stored.get(digest),
    write: async (digest, bytes) => {
      if (!this.full) this.stored.set(digest, bytes)
      return !this.full
    },
    hold: () => () => undefined,
    content: () => undefined,
    checkable: () => undefined,
    recheck: () => undefined,
  }
}

/** Signatures that anybody could make, for those who trust each other: tests. */
export function fakeSignatures(name: string): Signatures {
  const signature = (node: string, bytes: Uint8Array) => Buffer.from(sha256(`${node} ${sha256(bytes)}`), 'hex')
  return {
    sign: async (bytes) => signature(name, bytes),
    verify: async (node, bytes, given) => Buffer.compare(signature(node, bytes), given) === 0,
  }
}

/** What `producer` made of an action: `main.o` with this content. */
export async function entryOf(key: ActionKey, content: string | Uint8Array, producer: string): Promise<CacheEntry> {
  const bytes = Buffer.from(content)
  const result = {
    outputs: [{ path: 'main.o', digest: blobDigest(bytes), bytes: bytes.length }],
    stdout: new Uint8Array(),
    stderr: Buffer.from('warning'),
    producer,
    costMs: 500,
    createdAt: 1_700_000_000_000,
  }
  return { result: await signedResult(fakeSignatures(producer), key, result), contents: [bytes] }
}
