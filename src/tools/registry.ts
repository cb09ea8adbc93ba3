import type { ToolName } from '../base/tool-names.ts'
import { toolOf } from '../base/tool-names.ts'
import type { Call } from '../scheduler/calls/call.ts'
import type { Described, Tool } from '../scheduler/planning/tool.ts'
import type { WorkerRules } from '../scheduler/worker/worker-rules.ts'
import type { ToolchainKind } from '../toolchain/toolchain-kind.ts'
import type { CcClientComponents } from './cc/definition.ts'
import { CC } from './cc/definition.ts'
import type { TidyClientComponents } from './clang-tidy/definition.ts'
import { CLANG_TIDY } from './clang-tidy/definition.ts'
import type { RustcClientComponents } from './rustc/components.ts'
import { RUSTC } from './rustc/definition.ts'

/** After a change here or to a tool's `programs`, run scripts/write-tool-programs.ts. */
export const TOOLS = { cc: CC, 'clang-tidy': CLANG_TIDY, rustc: RUSTC } as const

/** Creates the client's half of every tool. Returns the function that picks one for a call. */
export function createTools(
  components: CcClientComponents & TidyClientComponents & RustcClientComponents,
): (call: Call) => Tool {
  const clients: Partial<Record<ToolName, (call: Call) => Tool>> = {}
  return (call) => {
    const name = toolOf(call.hello.compiler)
    clients[name] ??= TOOLS[name].client(components)
    return clients[name](call)
  }
}

export function describeCall(call: Call): Described {
  return TOOLS[toolOf(call.hello.compiler)].describe(call)
}

export function kindOf(driver: string): ToolchainKind {
  return TOOLS[toolOf(driver)].toolchains
}

export function rulesOf(driver: string): WorkerRules {
  return TOOLS[toolOf(driver)].worker
}
