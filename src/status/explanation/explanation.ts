import { added, fields, flag, list, nullable, number, type Shaped, text } from '../../base/data/shape.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import { isBuildCommands } from '../command-listing.ts'
import { isBuildStatus } from '../history/builds.ts'

/** More than there are reason codes. */
const GROUPS_MAX = 256
/** A cause can name a file, so a build may have as many causes as compiles. */
export const CAUSES_MAX = 4

/** The compiles that share a reason to run locally or to miss the cache. */
const isReasonGroup = fields({
  code: text,
  count: number,
  why: text,
  remedy: text,
  /** The most frequent causes, if the compiles have different ones. */
  causes: added(list(fields({ count: number, why: text }), CAUSES_MAX)),
})
export type ReasonGroup = Shaped<typeof isReasonGroup>

const isMachineUse = fields({
  name: text,
  self: flag,
  /** For the build's own machine, its cores. */
  slots: number,
  compiles: number,
  /** The share of its slots' time that this build used, from 0 to 1. */
  busy: number,
  /** The main reason for the rest. Null if it was busy. */
  whyIdle: nullable(text),
})
export type MachineUse = Shaped<typeof isMachineUse>

/** A build uses all cores of its own machine, however few slots that machine offers to others. */
export function slotsText({ self, slots }: Pick<MachineUse, 'self' | 'slots'>): string {
  return self ? `${slots} ${slots === 1 ? 'core' : 'cores'}` : String(slots)
}

/** A change to a build or the mesh. `gainMs` estimates how much it can save at best. */
const isChange = fields({ code: text, gainMs: number, why: text, remedy: text })
export type Change = Shaped<typeof isChange>

const isLookAhead = fields({
  /** The compiles that were not cached, and those of them that began before the build asked for them. */
  compiles: number,
  startedEarly: number,
  /** How much less the build's jobs waited for these, added up. */
  sparedMs: number,
  /** Why none began early. */
  obstacle: nullable(text),
  /** Why many did not, if some did. */
  limit: added(text),
})
export type LookAhead = Shaped<typeof isLookAhead>

/** What looking ahead did for a build, in words. */
export function lookAheadText(
  { compiles, startedEarly, sparedMs, obstacle, limit }: LookAhead,
  span: (ms: number) => string,
): string {
  if (obstacle !== null) return `Nothing was compiled ahead, because ${obstacle}.`
  const gain = `${startedEarly} of ${compiles} compiles began before the build asked for them, which spared its jobs ${span(sparedMs)} of waiting.`
  return limit === undefined ? gain : `${gain} Many did not, because ${limit}.`
}

/** Why a build took as long as it did. */
export const isExplanation = fields({
  /** Parts that add up to the build's duration. Each moment counts for the first part that was under way. */
  time: fields({ compilesMs: number, linksMs: number, otherCallsMs: number, noCompilerMs: number }),
  machines: list(isMachineUse, 2 * PEERS_MAX + 1),
  local: list(isReasonGroup, GROUPS_MAX),
  misses: list(isReasonGroup, GROUPS_MAX),
  /** Absent if no peer could have taken a guess. */
  lookAhead: added(isLookAhead),
  /** Null if no change would gain much. */
  bestChange: nullable(isChange),
})
export type Explanation = Shaped<typeof isExplanation>

/** What `hg why` prints without a file. */
export const isExplainedBuild = fields({
  build: isBuildStatus,
  explanation: isExplanation,
  /** Only with `--cache-commands`. */
  commands: added(isBuildCommands),
})
export type ExplainedBuild = Shaped<typeof isExplainedBuild>

export const TIME_PARTS = [
  ['compilesMs', 'compiles'],
  ['linksMs', 'links'],
  ['otherCallsMs', 'other compiler calls'],
  ['noCompilerMs', 'no compiler ran'],
] as const

export const NO_CHANGE = 'No single change would make this build much faster.'

export function percent(share: number): string {
  return `${Math.round(100 * share)} %`
}
