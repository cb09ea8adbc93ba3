import type { LocalReason } from '../../../action/local-reason.ts'
import { LAUNCHER_TEMPORARIES_MAX, PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { AheadPlan, Planned, Tool, Untouched } from '../../../contract/tool.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { leaveToCompiler } from '../../../execution/planning/delivery.ts'
import { changingCcacheSetting } from '../../../toolchain/ccache-settings.ts'
import { startedByScript } from '../../../toolchain/forwarding-script.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { findDriver, isNameOf, pathFolders } from '../../../toolchain/toolchain-driver.ts'
import { type CompileInvocation, type Invocation, local } from '../calls/invocation.ts'
import { apparentReason, parseInvocation } from '../calls/parse-invocation.ts'
import { RELATIVE_COMPILER } from '../cause-advice.ts'
import { syntaxCheckArgs } from '../compatible/commands.ts'
import { OPT_IN } from '../compatible/opt-in.ts'
import { compileNeeds } from '../compatible/options.ts'
import type { CcComponents } from '../components.ts'
import { planObserved } from '../observed/observed-plan.ts'
import { isExact, textObjection } from '../preprocessed/preprocess.ts'
import type { OptionsCall } from '../toolchain/config-options.ts'
import { indexOfFlags, type LinkingCall, withFlags } from '../toolchain/linked-compiles.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import { treeArguments } from '../trees/tree-arguments.ts'
import { splitArchitectures } from './architecture-split.ts'
import { allowsCompatible } from './compatible-plan.ts'
import { planCompile, planOptions } from './compile-plan.ts'
import { splitCompiles } from './compiler-splits.ts'
import { concreteArgs, type KnownCall, type QueriedCompile, runsOtherPrograms } from './concrete-call.ts'
import { planLink } from './link-plan.ts'
import { planDependencyLists, planLocalOnly, planPrecompiledHeader } from './local-only-plans.ts'
import { runCompiler } from './local-preprocessor.ts'
import { seenFromElsewhere } from './other-view.ts'
import { untouched } from './parsed-compile.ts'

/** gcc and clang: identifies the compiler, parses the command line, and picks the plan for that kind of call. */
export function compilerTool(components: CcComponents): Tool {
  return {
    plan: (call) => plan(components, call),
    async planOptions(call) {
      const { hello, env } = call
      const toolchain = await components.toolchains.byDriver(hello.compiler, { cwd: hello.cwd, env })
      if (toolchain === undefined) return undefined
      const invocation = await invocationOf(components, { call, toolchain })
      return invocation.kind === 'compile' ? planOptions(components, { call, invocation, toolchain }) : undefined
    },
    giveUp: (launcher, error) => leaveToCompiler(components, launcher, error),
  }
}

async function plan(components: CcComponents, call: Call): Promise<Planned | Untouched> {
  const { env, hello } = call
  const { cwd } = hello
  const isElsewhere = hasOtherView(components, call)
  const toolchain = await components.toolchains.byDriver(hello.compiler, { cwd, env })
  if (toolchain === undefined) {
    const reason = isElsewhere ? 'other-files' : 'unknown-compiler'
    // Its links, queries and configure tests must not count as compiles.
    const apparent = apparentReason(hello) ?? reason
    const failure = isElsewhere ? undefined : failedIdentification(components, call)
    return { ...untouched(call, local(apparent, failure)), isProbe: apparent === 'configure-test', reason }
  }
  const planned = await planListed(components, call, toolchain)
  const isRefused = planned.kind === 'untouched' && planned.split === undefined
  return isRefused ? planObserved(components, call, toolchain, planned) : planned
}

/** Why a call's compiler could not be identified. Behind a symlink or a wrapper, that is recorded for the driver. */
function failedIdentification({ toolchains }: CcComponents, { env, hello }: Call): string | undefined {
  const failures = toolchains.unidentified()
  if (failures.length === 0) return undefined
  const called = startedByScript(hello.compiler) ?? hello.compiler
  const paths = [hello.compiler, called, findDriver(called, pathFolders(env.get('PATH'), hello.cwd))]
  return failures.find(({ path }) => paths.includes(path))?.why
}

/** Parses a call, and adds what its driver takes from elsewhere. */
async function invocationOf(components: CcComponents, { call, toolchain }: KnownCall): Promise<Invocation | Untouched> {
  const { env, hello } = call
  const { tool, cwd } = hello
  const isElsewhere = hasOtherView(components, call)
  const after = call.began.now
  const args = await concreteArgs(components, call, toolchain)
  const common = { family: toolchain.family, toolchain, tool, cwd, env, tolerance: components.vouched }
  const parse = (given: readonly string[]) => parseInvocation({ ...common, args: given }, components.files)
  let parsed = parse(args)
  if (parsed.kind === 'local' && MAY_NAME_ARCHITECTURES.has(parsed.reason) && !isElsewhere) {
    const planPart = (part: Call) => plan(components, part)
    const split = await splitArchitectures(components, call, { toolchain, parse, plan: planPart })
    const cause = parsed.reason === 'several-architectures' ? parsed.cause : undefined
    if (split !== undefined) return { ...untouched(call, local('several-architectures', cause)), split }
  }
  if (parsed.kind === 'local' && parsed.reason === 'host-specific')
    parsed = (await components.nativeTuning.asTyped({ ...hello, toolchain, args, after }, parse)) ?? parsed
  const compiled = parsed.kind === 'compile' ? parsed : (parsed.localOnly ?? parsed.lists?.[0])
  // A call whose PATH leads to another assembler or linker than the toolchain's may do anything.
  if (compiled !== undefined && runsOtherPrograms(components, call, compiled))
    return untouched(call, parsed.kind === 'compile' ? local('other-programs') : parsed)
  const ofCcache = changingCcacheSetting(hello.compiler, env)
  if (ofCcache !== undefined)
    return untouched(call, parsed.kind === 'compile' ? local('host-specific', `ccache's ${ofCcache}`) : parsed)

  const concrete = { ...hello, family: toolchain.family, toolchain, args, env, after }
  const complete = await withDriverInputs(components, concrete, parsed)
  const seen = isElsewhere ? seenFromElsewhere(complete, hello.args) : complete
  const isRelative = hello.calledAs !== undefined
  const allowed = isRelative ? byRelativePath(seen, isNameOf(hello.compiler, toolchain.driver)) : seen
  return withFlagsOfLink(components, concrete, allowed)
}

/** Plans a call by what the allowlist says about its options. */
async function planListed(components: CcComponents, call: Call, toolchain: Toolchain): Promise<Planned | Untouched> {
  const invocation = await invocationOf(components, { call, toolchain })
  if (invocation.kind === 'untouched') return invocation
  const isRelative = call.hello.calledAs !== undefined
  if (invocation.kind === 'compile') {
    const compile = { call, invocation, toolchain }
    const planned = await planCompile(components, compile)
    if (planned.kind === 'untouched' || planned.invocation === undefined) return planned
    const hintFor = (reason: LocalReason) =>
      reason === 'no-toolchain' && needsOptIn(components, compile) ? OPT_IN_HINT : undefined
    return { ...planned, hintFor, ahead: aheadPlan(components, call, invocation) }
  }
  const { localOnly, lists, separate, reason, light } = invocation
  const link =
    reason === 'not-a-compile' && !light && !isRelative ? await planLink(components, { call, toolchain }) : undefined
  if (link !== undefined) return link
  const usesCache = call.options.cache || call.options.recache
  if (usesCache && lists !== undefined)
    return planDependencyLists(components, { call, toolchain, local: invocation }, lists)
  const mayGain = usesCache || localOnly?.modules?.kind === 'scan' // A module scan can also go to a peer.
  if (separate !== undefined && separate.compiles.length > LAUNCHER_TEMPORARIES_MAX)
    return untouched(call, { ...invocation, cause: `more than ${LAUNCHER_TEMPORARIES_MAX} sources` })
  if (!mayGain || localOnly === undefined)
    return { ...untouched(call, invocation), split: separate && splitCompiles(components, call, separate) }
  const planWhole = localOnly.mode === 'precompile' ? planPrecompiledHeader : planLocalOnly
  return planWhole(components, { call, toolchain, local: invocation, invocation: localOnly })
}

/** Configuration files and `-march=native` can be resolved only for one architecture at a time. */
const MAY_NAME_ARCHITECTURES: ReadonlySet<LocalReason> = new Set(['several-architectures', 'host-specific'])

/**
 * Restricts a call whose compiler's relative path may show in its outputs. Only an input tree reproduces that path, and
 * what a wrapper makes of it is unknown.
 */
function byRelativePath(invocation: Invocation, isDriver: boolean): Invocation {
  if (invocation.kind === 'compile') {
    if (!isDriver) return local('host-specific', RELATIVE_COMPILER)
    return invocation.needsTree
      ? invocation
      : { ...invocation, needsTree: 'host-specific', treeCause: RELATIVE_COMPILER }
  }
  const { localOnly, lists: _, ...uncached } = invocation
  return isDriver && localOnly?.mode === 'precompile' ? { ...uncached, localOnly } : uncached
}

function aheadPlan(components: CcComponents, call: Call, invocation: CompileInvocation): AheadPlan {
  return {
    allowsAlternatives: allowsCompatible(components, call),
    isExactAsText: (version) => isExact(invocation) && !(invocation.needsTree ?? textObjection(invocation, version)),
    checkSyntax: async () =>
      invocation.extraOutputs.length > 0
        ? undefined
        : runCompiler(components, call, syntaxCheckArgs(invocation), PRINTED_MAX_BYTES),
  }
}

/** Adds what the driver takes from files and from the environment. If that is unknown, the call is local and uncached. */
async function withDriverInputs(
  { implicitOptions }: CcComponents,
  call: OptionsCall,
  invocation: Invocation,
): Promise<Invocation> {
  const complete = (compile: CompileInvocation) => implicitOptions.withInputs(call, compile)
  if (invocation.kind === 'compile') return complete(invocation)
  const { localOnly: whole, lists: parts, ...uncached } = invocation
  const localOnly = whole && (await complete(whole))
  const lists: CompileInvocation[] = []
  for (const part of parts ?? []) {
    const list = await complete(part)
    if (list.kind === 'local') return uncached
    lists.push(list)
  }
  return { ...uncached, ...(localOnly?.kind === 'compile' && { localOnly }), ...(parts && { lists }) }
}

/** Gives the compiles of a call that also links what the driver adds to them. If that cannot be done, the call is not split. */
async function withFlagsOfLink(
  { linkedCompiles }: CcComponents,
  call: Omit<LinkingCall, 'compiles'>,
  invocation: Invocation,
): Promise<Invocation> {
  if (invocation.kind === 'compile') {
    if (invocation.mode !== 'link') return invocation
    const compiles = [{ source: invocation.source, args: treeArguments(invocation).args }]
    const added = await linkedCompiles.addedFlags({ ...call, compiles })
    if (added === undefined) return local('not-a-compile')
    const { options } = invocation
    const names = options.map(({ args: [name = ''] }) => name)
    const flags = added.flags.map((flag) => ({ args: [flag], stage: 'compile' }) as const)
    return { ...invocation, options: options.toSpliced(indexOfFlags(names, added.before), 0, ...flags) }
  }
  const { separate, ...whole } = invocation
  if (separate?.link === undefined) return invocation
  const compiles = separate.compiles.map((args, at) => ({ source: separate.link?.sources[at] ?? '', args }))
  const added = await linkedCompiles.addedFlags({ ...call, compiles })
  return added
    ? { ...whole, separate: { ...separate, compiles: compiles.map(({ args }) => withFlags(args, added)) } }
    : whole
}

/** The hint for a compile of which `needsOptIn` is true. */
const OPT_IN_HINT = `a peer has a clang that could help; ${OPT_IN}`

/** Whether a peer could take a compile if the setting `compatible` were on. Not if the call itself has decided that. */
function needsOptIn({ compatible, peers }: CcComponents, { call, invocation, toolchain }: QueriedCompile): boolean {
  const { options } = call
  if (compatible?.byDefault !== false || options.compatible !== undefined || options.verify) return false
  const major = llvmMajorOf(toolchain)
  if (major === undefined || compileNeeds(invocation) === undefined) return false
  return peers().some(
    ({ announcement: { slots, toolchains } }) => slots > 0 && toolchains.some((each) => each.llvmMajor === major),
  )
}
