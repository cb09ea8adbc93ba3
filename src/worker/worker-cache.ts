import { formatName, PLAIN_FORMAT } from '../action/diagnostic-format.ts'
import type { RunResult } from '../action/runner.ts'
import { withDeadline } from '../base/async/deadline.ts'
import type { Clock } from '../base/clock.ts'
import { loaded } from '../base/data/content.ts'
import { ifThere } from '../base/files/if-there.ts'
import { CACHE_REPLICAS_TOLERATED, CACHE_WAIT_MS } from '../base/limits/cache-limits.ts'
import { whyNothingToStore } from '../cache/cacheable.ts'
import type { CompileCache } from '../cache/compile-cache.ts'
import type { CompileResult } from '../cache/compile-result.ts'
import type { Lookup } from '../cache/lookup.ts'
import type { Claims } from '../cache/mesh/claims.ts'
import { type Member, replicas } from '../cache/mesh/rendezvous.ts'
import { NOT_SHARED } from '../cache/sharing.ts'
import { diagnosticsIn, withDiagnosticsIn } from '../cache/stored-diagnostics.ts'
import type { WorkerRules } from '../contract/worker-rules.ts'
import type { CacheMode, CompileRequest } from '../protocols/compile.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { Producer } from '../protocols/producer.ts'
import type { ReceivedTree } from '../protocols/tree-dictionary.ts'
import { isDamaged } from '../toolchain/formats/outputs.ts'

export interface WorkerCacheComponents {
  readonly clock: Clock
  readonly self: PeerId
  /** All nodes of the mesh, including this one. */
  readonly members: () => readonly Member<PeerId>[]
  /** Claims on the keys that this node is a replica of. */
  readonly claims: Claims
  readonly cache: Pick<CompileCache, 'look' | 'storeLocally'>
}

/**
 * Lets a worker that is also a replica of the key look up and store the result itself, which saves the client a lookup
 * and an upload. The tool computes the key from what is compiled; a client's key is never trusted.
 */
export class WorkerCache {
  readonly #components: WorkerCacheComponents

  constructor(components: WorkerCacheComponents) {
    this.#components = components
  }

  /** The cache's part in one request. Undefined if this node is not a replica of its key. */
  job(peer: PeerId, request: CompileRequest, tree: ReceivedTree, rules: WorkerRules): WorkerCacheJob | undefined {
    const { cache: mode, input, outputs, format = PLAIN_FORMAT } = request
    if (mode === undefined || input.kind !== 'tree') return undefined
    const members = this.#components.members()
    if (!members.some(({ id }) => id === peer)) return undefined
    const lookup = rules.lookup?.(request, input, tree)
    if (!lookup || !replicas(lookup.key, members, CACHE_REPLICAS_TOLERATED).includes(this.#components.self))
      return undefined
    const init = { ...lookup, peer, mode, outputs, format: formatName(format) }
    return new WorkerCacheJob(this.#components, init)
  }
}

interface WorkerCacheJobInit extends Lookup {
  readonly peer: PeerId
  readonly mode: CacheMode
  readonly outputs: readonly string[]
  /** The name of the requested diagnostics format. */
  readonly format: string
}

/** A cached result in place of a run. */
export type CachedRun = RunResult & { readonly producer?: Producer }

/** The lookup and store for one compile. `end` must always be called. */
export class WorkerCacheJob {
  readonly #components: WorkerCacheComponents
  readonly #init: WorkerCacheJobInit
  #claimed = false

  constructor(components: WorkerCacheComponents, init: WorkerCacheJobInit) {
    this.#components = components
    this.#init = init
  }

  /**
   * The cached result, if the client asked for a lookup. After a miss, other lookups of the key wait for this compile.
   */
  async find(signal: AbortSignal): Promise<CachedRun | undefined> {
    const { clock, claims, cache } = this.#components
    const { key, peer, mode, names, fromStored, format } = this.#init
    if (mode !== 'find') return undefined
    const claim = claims.claim(key, peer)
    this.#claimed = claim.kind === 'yours'
    if (claim.kind === 'running') {
      await withDeadline(clock, CACHE_WAIT_MS, signal, () => claim.ended).catch(() => signal.throwIfAborted())
    }
    const known = await cache.look(key, names, 'here', signal, NOT_SHARED)
    const outputs = known && ifThere(() => loaded(known.result.outputs))
    known?.result.stored?.release() // The bytes in memory are sent, not the files.
    const result = known && outputs && !known.result.isPrivate ? fromStored({ ...known.result, outputs }) : undefined
    const stderr = result && diagnosticsIn(result, format)
    return stderr && asRun({ ...result, stderr })
  }

  /** Whether the result may be stored. */
  mayStore(run: RunResult): boolean {
    const { exitCode, stdout, outputs } = run
    const [main] = this.#init.outputs
    return (
      whyNothingToStore({ exitCode, stdoutBytes: stdout.length }) === undefined &&
      this.#toStored(run) !== undefined &&
      outputs.some(({ path, bytes }) => path === main && !isDamaged(bytes))
    )
  }

  /** Stores the result after the reply has been sent. */
  store(run: RunResult): void {
    const { clock, cache, claims } = this.#components
    const { key, format } = this.#init
    const result = this.#toStored(run)
    if (result === undefined) return
    this.#claimed = false // Others wait until it can be found.
    void clock.sleep(0).then(async () => {
      await cache.storeLocally(key, withDiagnosticsIn(result, format), run.usage.userMs + run.usage.systemMs)
      claims.settle(key)
    })
  }

  #toStored({ outputs, stdout, stderr }: RunResult): CompileResult | undefined {
    return this.#init.toStored({ outputs: new Map(outputs.map(({ path, bytes }) => [path, bytes])), stdout, stderr })
  }

  end(): void {
    const { key, peer } = this.#init
    if (this.#claimed) this.#components.claims.end(key, peer)
    this.#claimed = false
  }
}

/** Presents a cached result as the run that produced it. */
function asRun({ outputs, stdout, stderr, costMs = 0, producer }: CompileResult): CachedRun {
  return {
    ...(producer && { producer }),
    exitCode: 0,
    signal: undefined,
    stdout,
    stderr,
    outputs: [...loaded(outputs)].map(([path, bytes]) => ({ path, bytes })),
    usage: { wallMs: 0, userMs: costMs, systemMs: 0, maxRssBytes: 0 },
  }
}
