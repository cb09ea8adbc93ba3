import { TOOL_NAMES, type ToolName, toolOf } from '../base/programs/tool-names.ts'
import type { Described } from '../contract/tool.ts'
import type { Call } from '../execution/calls/call.ts'
import type { NamedPathsOf } from '../execution/calls/named-paths.ts'
import type { ToolchainKind } from '../toolchain/toolchain-kind.ts'
import { CC } from './cc/definition.ts'
import { CLANG_TIDY } from './clang-tidy/definition.ts'
import { commandCache } from './commands/definition.ts'
import type { ReadsSecret, ToolClient, ToolDefinition } from './definition.ts'
import type { ClientHost } from './host.ts'
import { NVCC } from './nvcc/definition.ts'
import { RUSTC } from './rustc/definition.ts'

/** After a change here or to a tool's `programs`, run scripts/write-generated-sources.ts. */
export const TOOLS = { cc: CC, 'clang-tidy': CLANG_TIDY, rustc: RUSTC, nvcc: NVCC } as const

/** Creates the client's half of every tool, and combines them. */
export function createClients(host: ClientHost): ToolClient {
  const main = CC.client(host)
  const clients = forEachTool((tool) => (tool === CC ? main : tool.client(host)))
  return { ...main, toolFor: (call) => clients[toolOf(call.hello.compiler)].toolFor(call) }
}

/** Commands are no calls of a known program, so their tool stands apart. */
export const createCommandCache = commandCache

export function forEachTool<T>(create: (tool: ToolDefinition) => T): Readonly<Record<ToolName, T>> {
  return Object.fromEntries(TOOL_NAMES.map((name) => [name, create(TOOLS[name])])) as Record<ToolName, T>
}

export function describeCall(call: Call): Described {
  return TOOLS[toolOf(call.hello.compiler)].describe(call)
}

export const namedPaths: NamedPathsOf = (program, args) => TOOLS[toolOf(program)].namedPaths(args)

export const readsSecret: ReadsSecret = (...question) =>
  TOOL_NAMES.some((name) => TOOLS[name].readsSecret?.(...question))

export function kindOf(driver: string): ToolchainKind {
  return TOOLS[toolOf(driver)].toolchains
}

export function sourcesIn([program = '', ...args]: readonly string[]): readonly string[] {
  return TOOLS[toolOf(program)].sourcesIn?.(args) ?? []
}
