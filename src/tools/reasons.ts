import {
  COMMON_REASONS,
  COUNTED_CAUSES,
  countedCause,
  type LocalReason,
  type ReasonText,
} from '../action/local-reason.ts'
import type { ToolName } from '../base/programs/tool-names.ts'
import { CC_REASONS } from './cc/reasons.ts'
import { TIDY_REASONS } from './clang-tidy/reasons.ts'
import type { ToolReasons } from './definition.ts'
import { NVCC_REASONS } from './nvcc/reasons.ts'
import { RUSTC_REASONS } from './rustc/reasons.ts'

/** Apart from the registry, because the web page loads them too. */
export const TOOL_REASONS: Readonly<Record<ToolName, ToolReasons>> = {
  cc: CC_REASONS,
  'clang-tidy': TIDY_REASONS,
  rustc: RUSTC_REASONS,
  nvcc: NVCC_REASONS,
}

export const LOCAL_REASONS: Readonly<Record<LocalReason, ReasonText>> = {
  ...COMMON_REASONS,
  ...CC_REASONS.own,
  ...TIDY_REASONS.own,
  ...RUSTC_REASONS.own,
  ...NVCC_REASONS.own,
}

/** A reason in the words of a tool for that cause, or else in words that fit all tools. */
export function reasonText(reason: LocalReason, tool?: ToolName, cause?: string): ReasonText {
  const own = tool && TOOL_REASONS[tool]
  const counted = countedCause(cause)
  const ofCause = counted === undefined ? cause && own?.forCause?.(reason, cause) : COUNTED_CAUSES[counted]
  return { ...LOCAL_REASONS[reason], ...own?.reworded[reason], ...ofCause }
}
