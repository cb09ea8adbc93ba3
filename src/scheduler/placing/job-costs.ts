import type { InputTree } from '../../action/input-tree.ts'
import type { Resources } from '../../action/resources.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { oncePerObject } from '../../base/collections/memoize.ts'
import { COMPILE_CPU_MAX_SECONDS, COMPILE_MEMORY_MAX_BYTES } from '../../base/limits/limits.ts'

/** Sources whose cost and memory are remembered; a large project has some ten thousand. */
const SOURCES_MAX = 16_384
/**
 * A byte of a header costs this share of a byte of the source, as it is mostly declarations. Measured: 1/20 for redis
 * without optimization, about 1/80 for curl and 1/240 for tmux.
 */
const HEADER_SHARE = 1 / 80
/** The prior: roughly gcc at -O2 on C, with the weight of a few sources. */
const FIRST = { cpuMs: 1_000, bytes: 250_000, compiles: 5 }
/** The decay of the moving average per compile. About the last twenty count. */
const DECAY = 0.95

/** The total CPU time and size of some compiles. */
export type CostSample = Readonly<typeof FIRST>

/** What is known of a compile before it is run. */
export interface CompileSize {
  /** Absolute path of the source. */
  readonly source: string
  /** The result of `sizeOf`, or 0 if the inputs are unknown. */
  readonly bytes: number
  /** Set where a byte costs more or less than in a compile of C. Sizes with the same object are averaged together. */
  readonly prior?: CostSample
  readonly resources?: Resources
}

/** How much work an input tree is for a compiler, in bytes of source. */
export const sizeOf = oncePerObject(({ files }: InputTree): number =>
  files.reduce((total, { bytes }, index) => total + (index === 0 ? bytes : bytes * HEADER_SHARE), 0),
)

/** Estimates the CPU time of compiles from their last run, or else from their size. Good only for comparing them. */
export class JobCosts {
  readonly #known = lruCache<string, number>(SOURCES_MAX)
  /** Sums over recent compiles, so that one small but slow source does not skew the estimates of large ones. */
  readonly #latest = new Map<CostSample, CostSample>()

  /** CPU time in ms. */
  estimate({ source, bytes, prior = FIRST }: CompileSize): number {
    const latest = this.#latest.get(prior) ?? prior
    const bySize = bytes > 0 ? (bytes * latest.cpuMs) / latest.bytes : this.typicalMs
    return this.#known.get(source) ?? bySize
  }

  /** The estimate for a compile of unknown size. */
  get typicalMs(): number {
    const { cpuMs, compiles } = this.#latest.get(FIRST) ?? FIRST
    return cpuMs / compiles
  }

  /** Records the CPU time of a compile, on this machine or as a peer reported it. */
  learn({ source, bytes, prior = FIRST, resources }: CompileSize, cpuMs: number): void {
    const maxSeconds = resources?.limits.cpuSeconds ?? COMPILE_CPU_MAX_SECONDS
    if (!(cpuMs >= 0 && cpuMs <= 1000 * maxSeconds)) return // No honest worker reports this.
    this.#known.set(source, cpuMs)
    if (!(bytes > 0)) return
    const latest = this.#latest.get(prior) ?? prior
    this.#latest.set(prior, {
      cpuMs: DECAY * latest.cpuMs + cpuMs,
      bytes: DECAY * latest.bytes + bytes,
      compiles: DECAY * latest.compiles + 1,
    })
  }
}

/** The prior: cc1plus on ordinary sources. */
const FIRST_BYTES = 256 * 1024 ** 2
/** The decay of the moving average per compile. About the last ten count. */
const MEMORY_DECAY = 0.9

/** Estimates the memory of compiles from their last run, or else from other recent compiles. */
export class JobMemory {
  readonly #known = lruCache<string, number>(SOURCES_MAX)
  #typicalBytes = FIRST_BYTES
  /** Heavy jobs differ tenfold, so this follows their recent maximum instead of their average. */
  readonly #heavy = oncePerObject(({ expectedMemoryBytes }: Resources) => ({ bytes: expectedMemoryBytes }))

  estimate({ source, resources }: Pick<CompileSize, 'source' | 'resources'>): number {
    return this.#known.get(source) ?? (resources ? this.#heavy(resources).bytes : this.#typicalBytes)
  }

  /** Records the peak memory of the largest process of a compile. */
  learn({ source, resources }: Pick<CompileSize, 'source' | 'resources'>, bytes: number): void {
    const maxBytes = resources?.limits.memoryBytes ?? COMPILE_MEMORY_MAX_BYTES
    if (!(bytes > 0 && bytes <= maxBytes)) return // Not reported, or not plausible.
    this.#known.set(source, bytes)
    const averaged = (before: number) => MEMORY_DECAY * before + (1 - MEMORY_DECAY) * bytes
    if (resources) this.#heavy(resources).bytes = Math.max(bytes, averaged(this.#heavy(resources).bytes))
    else this.#typicalBytes = averaged(this.#typicalBytes)
  }
}
