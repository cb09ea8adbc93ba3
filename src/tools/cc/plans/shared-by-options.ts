import { Tree } from '../../../action/tree.ts'
import { isPrecompiledName } from '../../../base/paths/file-name.ts'
import { isProcessPath } from '../../../base/paths/process-path.ts'
import type { SharedByOptions } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { relevantEnvironment } from '../calls/environment.ts'
import { recordsTerminal } from '../calls/recorded-options.ts'
import { vouchedFacts } from '../calls/unlisted-options.ts'
import type { CcComponents } from '../components.ts'
import { SCAN_RULES_VERSION } from '../includes/directive-scan.ts'
import type { SearchPathAnswer } from '../includes/search-paths.ts'
import { usesTemporaryDirectory } from '../keys/temporary-directories.ts'
import { treeArguments } from '../trees/tree-arguments.ts'
import { allowsCompatible } from './compatible-plan.ts'
import { compileTime } from './compile-time.ts'
import { modeOfOutput } from './delivery.ts'
import { compilerOf, type PackedTree, type TreeJob } from './tree-packer.ts'

const NO_MACROS = { usesDate: false, usesTime: false, usesTimestamp: false }

/** Whether a compile's options let it depend on nothing but them and its headers. */
export function mayBelongToSet(components: CcComponents, call: Call, { invocation, toolchain }: TreeJob): boolean {
  const { mode, modules, processor, environment, precompiled, extraInputs, extraOutputs } = invocation
  const { hello, env } = call
  if (mode !== 'object' || (modules ?? processor ?? environment ?? hello.calledAs) !== undefined) return false
  if (precompiled.length + extraInputs.length + extraOutputs.length > 0) return false
  if (recordsTerminal(invocation, toolchain) || usesTemporaryDirectory(hello)) return false
  return !allowsCompatible(components, call) && !isProcessPath(env.get('PWD'))
}

/** The search path of a tree to whose key the source has added only files: neither the time nor a precompiled header. */
export function searchedByPlainTree({ searched, timeMacros, shipment }: PackedTree): SearchPathAnswer | undefined {
  if (timeMacros?.usesDate || timeMacros?.usesTime || timeMacros?.usesTimestamp) return undefined
  const { nonHeaders } = Tree.of(shipment.tree)
  return nonHeaders.some(({ path, madeBy }) => madeBy || isPrecompiledName(path)) ? undefined : searched
}

/** For a compile that may belong to a set. It must cover all that `TreePacker` puts into the key of one with a plain tree. */
export function sharedByOptions(
  components: CcComponents,
  { hello: { env: entries } }: Call,
  job: TreeJob,
  { searchPath, options, implicitInputs, decision }: SearchPathAnswer,
): SharedByOptions {
  const { hello, invocation, toolchain, env } = job
  const { args, outputs } = treeArguments(invocation)
  const { given } = compileTime(components, { ...job, macros: NO_MACROS, recordsTime: false })
  const { key, systemStart, absent, folders } = searchPath
  const ofSearch = [key, systemStart, absent, options.forcedIncludes, implicitInputs, decision?.digest]
  const ofKey = [vouchedFacts(invocation.options), components.treePacker.sharesDebugInfo(env)]
  const dependencyArgs = invocation.dependency?.args ?? []
  return {
    command: { toolchain: toolchain.id, compiler: compilerOf(job), cwd: hello.cwd, args, env: given },
    facts: [SCAN_RULES_VERSION, invocation.language, ofSearch, ofKey],
    directories: folders.map(({ path }) => path),
    source: invocation.source,
    outputs: outputs.map((path) => ({ path, mode: modeOfOutput(invocation, path) })),
    targets: dependencyArgs.filter((_, at) => ['-MT', '-MQ'].includes(dependencyArgs[at - 1] ?? '')),
    rememberedEnv: relevantEnvironment(entries),
  }
}
