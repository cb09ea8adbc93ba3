import { isOtherTool, toolOf } from '../base/programs/tool-names.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import type { Announcement, ToolOffers } from './announcement.ts'
import type { CompileRequest } from './compile.ts'

// Versions before 0.4 know only the default tool. Version 0.4 also knows clang-tidy, which it announces as `analyzers`.
// None of them names the tool of a request.

/** Whether a peer knows the tool of a program. One that does not would fetch it, and then fail to use it as a C compiler. */
export function knowsToolOf({ tools }: Pick<Announcement, 'tools'>, driver: string): boolean {
  return !isOtherTool(driver) || tools?.[toolOf(driver)] !== undefined
}

export function toAnalyzers(tools: ToolOffers): readonly ToolchainId[] | undefined {
  return tools['clang-tidy']
}

/** The field `tools` that a later version would have sent, still unchecked. */
export function fromAnalyzers(analyzers: unknown): ReadonlyMap<string, unknown> {
  return new Map([['clang-tidy', analyzers]])
}

/** The tool of a request whose toolchain has this driver. */
export function requestedTool({ tool }: Pick<CompileRequest, 'tool'>, driver: string): string {
  return tool ?? toolOf(driver)
}
