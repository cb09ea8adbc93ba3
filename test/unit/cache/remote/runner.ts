import type { Clock } from '../../../../src/base/clock.ts'
import { bytesOf } from '../../../../src/base/data/content.ts'
import { sha256 } from '../../../../src/base/data/digest.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { CompileCache } from '../../../../src/cache/compile-cache.ts'
import type { CompileResult } from '../../../../src/cache/compile-result.ts'
import type { ActionKey } from '../../../../src/cache/digest.ts'
import { encodePackEntry } from '../../../../src/cache/pack-entry.ts'
import type { Bucket } from '../../../../src/cache/remote/bucket.ts'
import { RemoteCache, type RemoteCacheComponents } from '../../../../src/cache/remote/remote-cache.ts'
import { allowedResults, ResultRules } from '../../../../src/cache/result-rules.ts'
import type { Sharing } from '../../../../src/cache/sharing.ts'
import { QuietTimes } from '../../../../src/cache/store/quiet-times.ts'
import { fakeSignatures, MemoryStore } from '../memory-store.ts'

export interface RunnerInit extends Partial<Pick<RemoteCacheComponents, 'isMarked' | 'onSettled' | 'hasAccessKey'>> {
  readonly store?: MemoryStore
  readonly meshKey?: Uint8Array
  /** What its lookups expect a compile to cost. */
  readonly expectedMs?: number
  readonly isWritable?: boolean
}

export const COST_MS = 400
export const NEVER = new AbortController().signal

/** What a bucket without settings or connections has. */
export const PLAIN_BUCKET: Pick<Bucket, 'resolve' | 'getVersion' | 'close'> = {
  getVersion: async () => ({ content: undefined, etag: null }),
  resolve: async () => ({ server: 'memory', hasCredentials: true }),
  close: () => undefined,
}

export function keyOf(source: string): ActionKey {
  return sha256(source) as ActionKey
}

export function objectOf(text: string): CompileResult {
  return { outputs: new Map([['main.o', Buffer.from(text)]]), stdout: new Uint8Array(), stderr: new Uint8Array() }
}

/** The cache of a node with an empty disk and no peers. */
export class Runner {
  readonly cache: CompileCache
  readonly remote: RemoteCache
  readonly sharing: Sharing
  readonly rules: ResultRules

  constructor(
    clock: Clock,
    open: () => Promise<Bucket>,
    self: string,
    {
      meshKey,
      expectedMs = 0,
      isWritable = true,
      hasAccessKey = false,
      store = new MemoryStore(),
      isMarked = () => false,
      onSettled = () => undefined,
    }: RunnerInit = {},
  ) {
    const rules = new ResultRules({ clock, log: silentLog, file: store.stateFile('rules') })
    const localStore = { blobs: store.blobs, results: allowedResults(store.results, rules) }
    const parts = { clock, log: silentLog, localStore, rules, signatures: fakeSignatures(self) }
    const nothing = () => undefined
    this.rules = rules
    const signer = { ...parts, producer: { id: self, name: self } }
    const encodePack: RemoteCacheComponents['encodePack'] = (pack) => encodePackEntry(signer, meshKey, pack)
    this.remote = new RemoteCache(
      { ...parts, open, hasAccessKey, self, meshKey, isMarked, onSettled, encodePack },
      { isWritable },
    )
    this.sharing = { replicas: true, storage: this.remote, costMs: expectedMs }
    this.cache = new CompileCache({
      ...parts,
      mesh: {
        find: async () => ({ kind: 'miss' }),
        look: async () => undefined,
        share: nothing,
        repair: nothing,
        end: nothing,
        soleReplica: nothing,
      },
      quiet: new QuietTimes({ clock }),
      laterMaxBytes: 1024,
      producer: { id: self, name: self },
      provenance: { announce: nothing, noteProducer: nothing },
    })
  }

  /** Looks a source up, and stores `object` after a miss. Resolves to `OBJECT from SOURCE`, or to `compiled`. */
  async build(source: string, object = `object of ${source}`): Promise<string> {
    const found = await this.cache.lookUpAndClaim(keyOf(source), ['main.o'], NEVER, { sharing: this.sharing })
    if (found.kind === 'hit')
      return `${Buffer.from(bytesOf(found.result.outputs.get('main.o')) ?? [])} from ${found.from ?? 'here'}`
    await this.cache.store(keyOf(source), objectOf(object), COST_MS, undefined, this.sharing)
    found.end()
    return 'compiled'
  }

  get problems(): readonly string[] {
    return this.remote.status().problems.map(({ code }) => code)
  }
}
