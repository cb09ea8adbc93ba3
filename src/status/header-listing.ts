import { fields, list, number, type Shaped, text } from '../base/data/shape.ts'

export const HEADERS_LISTED_MAX = 1_000
export const CHAINS_LISTED_MAX = 100
/** Deeper than any real chain of includes. */
const CHAIN_MAX = 200

/** What a header's changes have cost, and what the next one would. */
export const isHeaderCost = fields({
  path: text,
  /** The builds in which its change caused misses, those compiles, and their time. */
  changes: number,
  compiles: number,
  spentMs: number,
  /** The compiles of recent builds that may read it, and their time. */
  readers: number,
  readersMs: number,
})
export type HeaderCost = Shaped<typeof isHeaderCost>

export const isHeaderCostList = list(isHeaderCost, HEADERS_LISTED_MAX)

/** The sources that reach a header in the same way. */
const isIncludeChain = fields({
  /** The headers in between, beginning with the one that the sources include. Empty if they include it themselves. */
  through: list(text, CHAIN_MAX),
  sources: number,
  costMs: number,
  /** The costliest of them. */
  example: text,
})
export type IncludeChain = Shaped<typeof isIncludeChain>

export const isHeaderDetails = fields({ header: isHeaderCost, chains: list(isIncludeChain, CHAINS_LISTED_MAX) })
export type HeaderDetails = Shaped<typeof isHeaderDetails>
