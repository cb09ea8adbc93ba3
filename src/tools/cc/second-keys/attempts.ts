import { Slots } from '../../../base/async/slots.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../../base/collections/memoize.ts'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import { LookupThrottle } from '../../../execution/serving/lookup-throttle.ts'
import { EarlierCompiles } from './earlier-compiles.ts'
import { LikelyEffects } from './likely-effects.ts'
import type { SecondManifest } from './manifest.ts'

/** What a run of the preprocessor has shown of a compile. */
export interface PreprocessedCompile {
  /** Of its text, with the numbers of the lines. Undefined if the object cannot have any. */
  readonly exact: Sha256Hex | undefined
  /** Without them. Undefined if they may have any effect. */
  readonly movable: Sha256Hex | undefined
  readonly positions: ReadonlyMap<string, Sha256Hex>
  readonly macros: Sha256Hex
  readonly dependencies: Uint8Array | undefined
  /** Leads to an earlier compile that would have had the same text. */
  readonly earlier: SecondManifest | undefined
}

export const FIRST_COMPILES_MAX = 4
const BUILDS_MAX = 64
/** More than are looked up or compiled at one time. */
const TEXTS_MAX = 512

/** What a node remembers of its attempts to find results by their second keys. */
export class SecondKeyAttempts {
  /** A call decides whether to preprocess when its turn has come, and so knows how those before it have fared. */
  readonly turns: Slots
  /** A guess and the build's own call share one run of the preprocessor. */
  readonly texts = lruCache<string, PreprocessedCompile>(TEXTS_MAX)
  readonly earlier = new EarlierCompiles()
  readonly effects = new LikelyEffects()
  readonly #builds = lruCache<string, BuildAttempts>(BUILDS_MAX)

  constructor(cores: number) {
    this.turns = new Slots(cores)
  }

  /** The calls outside of builds count as one. */
  of(build: string | undefined): BuildAttempts {
    return getOrInsert(this.#builds, build ?? '', () => new BuildAttempts())
  }
}

/** Whether second keys have been worth their cost in one build. */
class BuildAttempts {
  /** For asking other machines whether a source has an earlier result. */
  readonly sources = new LookupThrottle()
  /** For trying the keys of a compile that a peer could begin at once. */
  readonly keys = new LookupThrottle()
  /** For deriving them right after a source's first compile. That serves small builds, whose files may be edited at once. */
  firstCompiles = FIRST_COMPILES_MAX
}
