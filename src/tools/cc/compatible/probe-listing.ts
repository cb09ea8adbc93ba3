import { added, fields, list, nullable, number, type Shaped, text } from '../../../base/data/shape.ts'
import { COMPATIBLE_VERDICTS_MAX } from '../../../base/limits/limits.ts'

/** One probe of a peer's compiler for `--compatible`. */
const isProbeStatus = fields({
  /** The id of the peer's toolchain. */
  toolchain: text,
  language: text,
  lto: text,
  /** `running`, `passed`, `failed` or `unanswered`. */
  state: text,
  /** `client` or `peer`, and what went wrong; null if nothing did. */
  fault: nullable(text),
  why: nullable(text),
})
export type ProbeStatus = Shaped<typeof isProbeStatus>

/** A clang of this machine. `llvmMajor` is absent if its version of LLVM is not known. */
const isOwnClang = fields({ version: text, llvmMajor: added(number) })
export type OwnClang = Shaped<typeof isOwnClang>

export const isProbeListing = fields({
  /** Null for a build that has not asked for compatible compilers. Some probes have no verdict yet. */
  probes: nullable(list(isProbeStatus, 2 * COMPATIBLE_VERDICTS_MAX)),
  /** The clang that the build used, or that was used last. */
  clang: added(isOwnClang),
})
export type ProbeListing = Shaped<typeof isProbeListing>
