import { Slots } from '../../../base/async/slots.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../../base/collections/memoize.ts'
import { LookupThrottle } from '../../../execution/serving/lookup-throttle.ts'
import type { PreprocessedCompile } from './text-keys.ts'

/** Whether second keys have been worth their cost in one build. */
export interface BuildAttempts {
  /** For asking other machines whether a source has an earlier result. */
  readonly sources: LookupThrottle
  /** For trying the keys of a compile that a peer could begin at once. */
  readonly keys: LookupThrottle
  /** For deriving them before a source's first compile. That serves small builds, whose files may be edited at once. */
  firstCompiles: number
}

const FIRST_COMPILES_MAX = 4
const BUILDS_MAX = 64
/** More than are looked up or compiled at one time. */
const TEXTS_MAX = 512

/** What a node remembers of its attempts to find results by their second keys. */
export class SecondKeyAttempts {
  /** A call decides whether to preprocess when its turn has come, and so knows how those before it have fared. */
  readonly turns: Slots
  /** A guess and the build's own call share one run of the preprocessor. */
  readonly texts = lruCache<string, { readonly text: PreprocessedCompile | undefined }>(TEXTS_MAX)
  readonly #builds = lruCache<string, BuildAttempts>(BUILDS_MAX)

  constructor(cores: number) {
    this.turns = new Slots(cores)
  }

  /** The calls outside of builds count as one. */
  of(build: string | undefined): BuildAttempts {
    const make = () => ({
      sources: new LookupThrottle(),
      keys: new LookupThrottle(),
      firstCompiles: FIRST_COMPILES_MAX,
    })
    return getOrInsert(this.#builds, build ?? '', make)
  }
}
