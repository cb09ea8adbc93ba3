import { Slots } from '../../src/base/async/slots.ts'
import { DEFERRED_STORES_MAX_BYTES } from '../../src/base/limits/limits.ts'
import { silentLog } from '../../src/base/log.ts'
import { CompileCache } from '../../src/cache/compile-cache.ts'
import type { ActionKey } from '../../src/cache/digest.ts'
import type { LocalStore } from '../../src/cache/mesh/cache-entry.ts'
import { Claims } from '../../src/cache/mesh/claims.ts'
import { MeshCache } from '../../src/cache/mesh/mesh-cache.ts'
import { serveCache } from '../../src/cache/mesh/replica.ts'
import { allowedResults, RESULT_RULES_FILE, ResultRules } from '../../src/cache/result-rules.ts'
import { QuietTimes } from '../../src/cache/store/quiet-times.ts'
import { WaitBudget } from '../../src/cache/wait-budget.ts'
import { SessionPool } from '../../src/protocols/session-pool.ts'
import { cacheMembers } from '../../src/scheduler/peers/cache-members.ts'
import { createProvenance, type Provenance } from '../../src/scheduler/peers/provenance.ts'
import { fakeSignatures, MemoryStore } from '../unit/cache/memory-store.ts'
import { SimClient } from './client.ts'
import { type SimNode, TOOLCHAIN } from './node.ts'

/** What a build of one key came to. */
export interface Built {
  readonly key: ActionKey
  readonly object: string
  /** The node that knew it; undefined when it was compiled. */
  readonly from: string | undefined
  readonly tookMs: number
}

/** What compiling a key gives, wherever it runs. */
export function objectOf(key: ActionKey): string {
  return `object of ${key.slice(0, 8)}`
}

/** No compile waits for a core. */
const SLOTS = 10_000

/** A simulated machine with our real cache over an in-memory store; its compiles take time and give `objectOf`. */
export class CachingNode {
  readonly node: SimNode
  readonly localStore: MemoryStore
  /** Keys that were compiled here. */
  readonly compiled: ActionKey[] = []
  /** Whether it shows others something else than it has. */
  lies = false
  readonly provenance: Provenance
  readonly rules: ResultRules
  readonly cache: CompileCache
  readonly #client: SimClient
  readonly #mesh: MeshCache
  readonly #sessions: SessionPool

  /** `localStore` is what a machine that was here before finds on its disk. */
  constructor(node: SimNode, localStore = new MemoryStore()) {
    this.node = node
    this.localStore = localStore
    const { clock, id, mesh, peers } = node
    const claims = new Claims({ clock })
    const signatures = fakeSignatures(id)
    const { stateFile, blobs } = localStore
    const rules = new ResultRules({ clock, log: silentLog, file: stateFile(RESULT_RULES_FILE) })
    this.rules = rules
    this.provenance = createProvenance({ clock, log: silentLog, mesh, peers, signatures, rules, stateFile })
    const members = () => cacheMembers(id, node.cacheBytes, { alive: this.provenance.trustedPeers })
    const allowed = { results: allowedResults(localStore.results, rules), blobs }
    const parts = { clock, log: silentLog, self: id, members, localStore: allowed, claims, signatures, rules }
    serveCache({ ...parts, mesh, localStore: this.#shown(allowed) })
    this.#sessions = new SessionPool({ clock, mesh })
    this.#mesh = new MeshCache({ ...parts, sessions: this.#sessions, waitBudget: new WaitBudget(parts.clock) })
    peers.subscribe({ joined: (peer) => this.#mesh.greet(peer), left: (peer) => claims.drop(peer) })
    const quiet = new QuietTimes({ clock })
    this.cache = new CompileCache({
      ...parts,
      quiet,
      laterMaxBytes: DEFERRED_STORES_MAX_BYTES,
      mesh: this.#mesh,
      producer: { id, name: id },
      provenance: this.provenance,
    })
    this.#client = new SimClient({ clock, cache: this.cache }, { cacheRules: this.cache, localSlots: new Slots(SLOTS) })
  }

  get id(): string {
    return this.node.id
  }

  /** Serves one compile with the code of a real client. After a miss, it runs here. */
  async build(key: ActionKey, compileMs = 300): Promise<Built> {
    const { clock } = this.node
    const began = clock.now()
    const { object, place } = await this.#client.serve({
      name: key,
      toolchain: TOOLCHAIN,
      key,
      policy: { where: 'local', localReason: 'peers-busy', cache: { lookup: 'exclusive', store: 'now' } },
      compileHere: async () => {
        await clock.sleep(compileMs)
        this.compiled.push(key)
        return objectOf(key)
      },
    })
    const from = place.at === 'cache' ? (place.name === 'local' ? this.id : place.name) : undefined
    return { key, object, from, tookMs: clock.now() - began }
  }

  /** Its local store, as others see it. */
  #shown({ results, blobs }: LocalStore): LocalStore {
    const read: LocalStore['blobs']['read'] = async (digest) => {
      const bytes = await blobs.read(digest)
      return this.lies ? bytes?.map((byte) => byte ^ 1) : bytes
    }
    return { results, blobs: { ...blobs, read } }
  }

  /** Leaves in good order. */
  async stop(): Promise<void> {
    await this.provenance.stop()
    await this.#mesh.stop()
    await this.#sessions.stop()
    await this.node.stop()
    await this.cache.stop()
  }
}
