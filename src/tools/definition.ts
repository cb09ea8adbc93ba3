import type { LocalReason, ReasonText } from '../action/local-reason.ts'
import type { MissReason } from '../cache/miss-reason.ts'
import type { Call } from '../scheduler/calls/call.ts'
import type { Described, Tool } from '../scheduler/planning/tool.ts'
import type { WorkerRules } from '../scheduler/worker/worker-rules.ts'
import type { ToolchainKind } from '../toolchain/toolchain-kind.ts'

/** All that is special about one tool. */
export interface ToolDefinition<Components> {
  readonly programs: {
    readonly names: readonly string[]
    /** A compiler is also caught outside PATH, and `hgbuild NAME …` is a single call instead of a build. */
    readonly isCompiler: boolean
    /** The programs that start it during builds, besides shells, make and the like. */
    readonly startedBy: readonly string[]
  }
  readonly toolchains: ToolchainKind
  /** Called once for each node. Returns what plans a call. */
  client(components: Components): (call: Call) => Tool
  /** Describes a call that ran without a plan, by its command line alone. */
  describe(call: Call): Described
  readonly worker: WorkerRules
}

/** A tool's explanations. Labels are the same for all tools, because a summary counts them together. */
export interface ToolReasons {
  /** The reasons for a local run that only this tool has. */
  readonly own: Readonly<Record<string, ReasonText>>
  /** Its own words for common reasons, and for cache misses. */
  readonly reworded: Rewording<LocalReason>
  readonly misses: Rewording<MissReason['code']>
}

type Rewording<Code extends string> = { readonly [Each in Code]?: Partial<Pick<ReasonText, 'why' | 'remedy'>> }
