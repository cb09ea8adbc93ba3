import type { ToolchainId } from '../../toolchain/toolchain.ts'

/** The toolchains that a peer offers. */
export interface PeerToolchains {
  readonly toolchains: ReadonlySet<ToolchainId>
  /** Those of them that cannot serve as compatible compilers, such as equivalent ones. */
  readonly exactOnly?: ReadonlySet<ToolchainId> | undefined
}

/** On what terms a job may go to a peer that has only a compatible compiler. */
export interface CompatibleTerms {
  readonly toolchains: readonly ToolchainId[]
  /** The CPU time that the client spends on such a job, mostly to preprocess it. */
  readonly clientMs: number
  /** The same for a guess in a batch, without the preprocessing that a local compile would do too. */
  readonly batchedMs?: number | undefined
  /** How much longer than a local compile it may take. */
  readonly slackMs: number
}

/** A job must cost this many times what the client spends on sending it. */
const GAIN_MIN = 1.25

/** Whether a peer has one of the compatible compilers. */
export function hasCompatible({ toolchains, exactOnly }: PeerToolchains, terms: CompatibleTerms | undefined): boolean {
  return terms?.toolchains.some((id) => toolchains.has(id) && !exactOnly?.has(id)) === true
}

/** Whether sending a job saves the client enough, and the peer finishes it in time. Speeds are relative ones. */
export function paysOff(
  { clientMs, slackMs }: CompatibleTerms,
  costMs: number,
  speeds: { readonly peer: number; readonly local: number },
): boolean {
  const lateMs = costMs / speeds.peer - (costMs - clientMs) / speeds.local
  return costMs >= GAIN_MIN * clientMs && lateMs <= slackMs
}
