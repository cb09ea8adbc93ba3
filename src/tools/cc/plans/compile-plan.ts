import type { LocalReason } from '../../../action/local-reason.ts'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import { isProcessPath } from '../../../base/paths/process-path.ts'
import type { Policy, RemotePlan } from '../../../contract/action.ts'
import type { Planned, SharedByOptions, Untouched } from '../../../contract/tool.ts'
import { type Call, hasOtherView, isTypedByUser } from '../../../execution/calls/call.ts'
import { printed } from '../../../execution/remote/remote-result.ts'
import type { RemoteRequest } from '../../../execution/remote/shipment.ts'
import { noting } from '../../../inputs/dependencies.ts'
import type { Announcement } from '../../../protocols/announcement.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import { relevantEnvironment } from '../calls/environment.ts'
import { expectedOutputs, lacksOptionalOutput } from '../calls/expected-outputs.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { recordsTerminal } from '../calls/recorded-options.ts'
import { TIME_ERROR, timeCheckVariables } from '../calls/time-macros.ts'
import { treeCauses } from '../calls/tree-needs.ts'
import { unlistedAmong, vouchedFor } from '../calls/unlisted-options.ts'
import type { CcComponents } from '../components.ts'
import { printsAlikeElsewhere } from '../diagnostics/message-locale.ts'
import { FAMILIES } from '../families/families.ts'
import { exchangesInterfaces, importsModules } from '../includes/module-inputs.ts'
import { planIncremental, suitsIncremental } from '../incremental/incremental-compile.ts'
import { usesTemporaryDirectory } from '../keys/temporary-directories.ts'
import { prepareLtoCompiler } from '../lto/lto-compilers.ts'
import { isExact } from '../preprocessed/preprocess.ts'
import { ltoCompilerFor, programsFor } from '../toolchain/needed-programs.ts'
import { treeArguments } from '../trees/tree-arguments.ts'
import { comparisonOf } from './comparison.ts'
import { withCompatible } from './compatible-plan.ts'
import type { QueriedCompile } from './concrete-call.ts'
import { linkObject, writeOutputs } from './delivery.ts'
import { confirmFormat, readerOf } from './diagnostics.ts'
import { mayGroup } from './local-preprocessor.ts'
import { ParsedCompile, untouched } from './parsed-compile.ts'
import { type Preprocessed, preprocess } from './preprocess.ts'
import { mayBelongToSet, searchedByPlainTree, sharedByOptions } from './shared-by-options.ts'
import type { PackedTree, TreeJob } from './tree-packer.ts'
import { refusedByWorkers } from './worker-limits.ts'

/** Plans the compile of one translation unit. If the call also links, that happens locally on delivery. */
export async function planCompile(components: CcComponents, queried: QueriedCompile): Promise<Planned | Untouched> {
  const { call, invocation, toolchain } = queried
  const { hello, options } = call
  const { source, output, mode } = invocation
  if (usesTemporaryDirectory(hello)) noting()?.addObstacle('no other build will have its directories')
  const isTerminalRecorded = recordsTerminal(invocation, toolchain)
  const leave = (reason: LocalReason) => ({ ...untouched(call, { reason, light: false }), subject: source })
  if (isTerminalRecorded && !(await confirmFormat(components, queried)))
    return { ...leave('recorded-command-line'), uncached: { reason: 'terminal' } }
  const reader = readerOf(components, call, toolchain, invocation.args)
  const compile = new ParsedCompile(components, { ...queried, reader, extent: 'compile', hasSecondKeys: true })
  // A build writes a compile's inputs before it calls the compiler, so any check since then has seen them.
  const isWholeCall = call.launcher !== undefined && call.localLimit === undefined
  const tree = await compile.scan({
    after: isWholeCall ? call.began.now : call.guess?.scannedAfter,
    timeSlice: call.timeSlice,
    statBatch: hasOtherView(components, call) ? undefined : call.launcher?.statBatch,
  })
  if (tree === undefined && hasOtherView(components, call)) return leave('other-files')
  if (compile.includesSpecialFile) return leave('extra-input')
  const { reason: noTree, cause } = compile.noTree ?? {}
  if (noTree === 'too-large' || noTree === 'too-many-files') return { ...leave('input-too-large'), cause }
  const scanned = compile.action(tree)
  // A guess could not be matched with its call any sooner than by preprocessing both.
  const { launcher } = call
  const preprocesses = scanned.identity === undefined && launcher !== undefined && !hasOtherView(components, call)
  const { identity, ...action } = preprocesses ? await compile.withPreprocessedKey(scanned, launcher.closed) : scanned
  call.times.treeMs = components.clock.now() - call.began.now
  const knownOutputs = identity?.description.outputs ?? tree?.request.outputs
  const isUnshared = !components
    .peers()
    .some((peer) => peer.announcement.toolchains.some(({ id }) => id === toolchain.id))
  const incremental = identity && (await planIncremental(components, call, compile))
  // If a script edits a source right after it, only a second key can still find the result.
  const checksFirst =
    isUnshared && isTypedByUser(call) && !incremental?.paused && identity?.secondKeys?.() !== undefined
  const policy: Policy = {
    where: 'any',
    priority: 'build',
    retries: true,
    hedges: options.peer === undefined,
    cache: identity && { lookup: 'exclusive', isUnshared, store: 'now', remoteOnly: mode === 'link', checksFirst },
  }
  const timeCheck = compile.check.report.mayCheckTime
    ? { args: [TIME_ERROR], variables: timeCheckVariables(toolchain) }
    : undefined
  const plan: Planned = {
    kind: 'action',
    subject: source,
    isCompile: true,
    isStateless: true,
    terminalAffectsOnlyMessages: !isTerminalRecorded,
    action: {
      ...action,
      identity: identity && { ...identity, step: { cwd: hello.cwd, source, output, advice: identity.advice } },
    },
    policy,
    causes: treeCauses(invocation),
    reader,
    caching: compile.check,
    incremental,
    suitsIncremental: incremental === undefined && suitsIncremental(components, call, invocation),
    noTree: compile.noTree,
    uncached: compile.uncached,
    comparison: identity && comparisonOf(invocation, toolchain, action.command.outputs, timeCheck),
    deliver: (...delivery) => (mode === 'link' ? linkObject : writeOutputs)(components, invocation, ...delivery),
  }
  const bound = refusedByWorkers(call, treeArguments(invocation).outputs, tree?.guardedFile) ?? boundToMachine(queried)
  if (bound !== undefined) return { ...plan, policy: { ...policy, ...bound } }
  const remote = onlyWhereAble(components, invocation, remotePlan(components, call, compile, tree, knownOutputs))
  return withCompatible(components, queried, {
    ...plan,
    caching: compile.check,
    invocation,
    mayAssembleFiles: compile.textObjection === 'assembler-input',
    shared() {
      const searched = tree && scanned.identity && searchedByPlainTree(tree)
      const isShared = searched !== undefined && mayBelongToSet(components, call, compile.job)
      return isShared ? sharedByOptions(components, call, compile.job, searched) : undefined
    },
    listsIncludes: invocation.needsTree === undefined,
    listsAllInputs:
      FAMILIES[invocation.family].dependencies.listsProbedHeaders &&
      !invocation.dependency?.args.includes('-MMD') &&
      invocation.needsTree === undefined,
    rememberedEnv: () =>
      scanned.identity && rememberedEnvironment(invocation, scanned.identity.description.tree.files, hello.env),
    remote: withDecision(components, compile.job, tree, remote),
  })
}

/** Keeps a compile local if its result depends on this machine's processor or on variables that no worker can have. */
function boundToMachine({ call, invocation }: QueriedCompile): Partial<Policy> | undefined {
  const { processor, environment, needsTree, args } = invocation
  const pwd = call.env.get('PWD')
  if (processor !== undefined)
    return { where: 'local', localReason: 'host-specific', localCause: args.find((arg) => arg.includes('=native')) }
  if (environment !== undefined && needsTree !== undefined)
    return { where: 'local', localReason: 'environment', localCause: Object.keys(environment.variables).join(', ') }
  return isProcessPath(pwd) ? { where: 'local', localReason: 'environment', localCause: `PWD=${pwd}` } : undefined
}

/** Plans a compile as far as its options decide. */
export async function planOptions(
  components: CcComponents,
  { call, invocation, toolchain }: QueriedCompile,
): Promise<SharedByOptions | undefined> {
  const reader = readerOf(components, call, toolchain, invocation.args)
  const { job } = new ParsedCompile(components, { call, invocation, toolchain, reader, extent: 'compile' })
  if (!mayBelongToSet(components, call, job)) return undefined
  const searched = await components.treePacker.searchPathOf({ ...job, look: { after: call.began.now } })
  return searched && sharedByOptions(components, call, job, searched)
}

/** Only the build system knows the order of compiles with modules, and a save may change which interfaces they need. */
export function rememberedEnvironment(
  invocation: CompileInvocation,
  files: readonly { readonly path: string }[],
  env: readonly string[],
): readonly string[] | undefined {
  if (exchangesInterfaces(invocation, files)) return undefined
  const effective = Object.entries(invocation.environment?.variables ?? {}).map((variable) => variable.join('='))
  return [...new Set([...relevantEnvironment(env), ...effective])]
}

/** Sends the input tree to peers that take it, and preprocessed source to the others. */
function remotePlan(
  components: CcComponents,
  call: Call,
  compile: ParsedCompile,
  tree: PackedTree | undefined,
  knownOutputs: readonly string[] | undefined,
): RemotePlan {
  const { job } = compile
  const { clock, treePacker } = components
  const { invocation, toolchain, format } = job
  const { peer: only } = call.options
  const { report } = compile.check
  const takesTree = (peer?: PeerId) =>
    tree?.distributable === true &&
    invocation.environment === undefined &&
    (peer === undefined || treePacker.mayGoTo(peer, toolchain))
  /** Between Linux machines, users expect equal objects, and that they are cached. Elsewhere, most would stay local. */
  const expectsExact = (peer: PeerId) => {
    const { os, sandboxed } = components.peers().find(({ id }) => id === peer)?.announcement ?? {}
    const isContainer = process.platform === 'linux' && os === 'linux' && !sandboxed
    return treePacker.mayGoTo(peer, toolchain) || (isContainer && !treePacker.sharesDebugInfo(call.env))
  }
  const printsAlike = () => format !== undefined || printsAlikeElsewhere({ ...call.hello, env: call.env })
  let text: Preprocessed | LocalReason | undefined

  return {
    constraints() {
      components.toolchainsInUse?.note(toolchain, programsFor(invocation))
      return only === undefined ? {} : { only: new Set([only]), remoteOnly: true }
    },

    async prepare(peer) {
      if (ltoCompilerFor(invocation) !== undefined) prepareLtoCompiler(components, toolchain)
      if (tree?.distributable === false) return 'tells-time'
      if (takesTree(peer)) return undefined
      if (compile.noTree?.reason === 'pasted-time') return 'tells-time'
      if (compile.textObjection !== undefined) return invocation.needsTree ?? compile.textObjection
      if (text === undefined) {
        const begun = clock.now()
        compile.check.watchInputs()
        text = await preprocess(components, call, { ...job, hasUnknownInputs: compile.hasUnknownInputs }, knownOutputs)
        call.times.preprocessMs = clock.now() - begun
      }
      if (typeof text === 'string') return text
      compile.check.noteText(text.files)
      const isOptional = call.options.fallback && only === undefined && knownOutputs !== undefined
      return isOptional && peer !== undefined && expectsExact(peer) && !isExact(invocation) ? 'text-unfit' : undefined
    },

    prefersBatches: (peer) =>
      !treePacker.mayGoTo(peer, toolchain) &&
      mayGroup(components, call, toolchain, FAMILIES[toolchain.family].preprocessed.args),

    actionFor(action, peer) {
      const checked = (command: RemoteRequest) => (report.mayCheckTime ? { ...command, checksTime: true } : command)
      if (takesTree(peer)) return { ...action, command: checked(action.command) }
      if (typeof text !== 'object') return undefined
      const outputs = expectedOutputs(invocation, text.request.outputs)
      return { ...action, command: checked(text.request), inputs: text.shipment, outputs }
    },

    /** The local compiler reports errors itself, and so it does warnings that a peer may have worded differently. */
    async accept(answer, { inputs, outputs: expected }) {
      const { outputs, stdout, stderr } = answer
      const [object] = expected.flatMap(({ path }) => outputs.get(path) ?? [])
      if (answer.exitCode !== 0) return (await compile.check.faultBehind(stderr)) ?? 'remote-failed'
      if (object === undefined) return 'remote-failed'
      const isTree = inputs?.kind === 'tree'
      if (printed(answer) && (!isTree || !printsAlike() || importsModules(inputs.tree))) return 'remote-printed'
      if (lacksOptionalOutput(expected, outputs)) return 'extra-output'
      if (report.mayCheckTime) report.noteNoTime()
      const copied = { result: { outputs, stdout, stderr }, readFrom: 'copies' } as const
      if (isTree) return (await compile.check.scannerFault({ ...copied, exitCode: 0 })) ? 'extra-input' : copied
      if ((await report.missesTime()) !== false) return 'tells-time' // The worker has its own clock and files.
      const { outputsWith, unwritten = [] } = typeof text === 'object' ? text : {}
      const complete = outputsWith?.(object)
      const delivered = complete ?? new Map([...outputs, ...unwritten])
      return { result: { outputs: delivered, stdout, stderr }, readFrom: complete && 'files' }
    },
  }
}

/**
 * Leaves out the workers that cannot take a compile's options. One for which the user has vouched goes only where the
 * owner has done so too. gcc's bytecode records the working directory, which only a sandbox can give the client's name.
 */
function onlyWhereAble(
  { peers }: Pick<CcComponents, 'peers'>,
  { family, options }: CompileInvocation,
  remote: RemotePlan,
): RemotePlan {
  const vouched = unlistedAmong(options)
  const needsSandbox =
    FAMILIES[family].outputs.recordsDirectoryInBytecode && options.some(({ args }) => args[0]?.startsWith('-flto'))
  if (vouched.length === 0 && !needsSandbox) return remote
  const isAble = ({ sandboxed, safeOptions }: Announcement) =>
    (sandboxed || !needsSandbox) && vouched.every(({ args }) => vouchedFor(safeOptions)?.allows(args, 'unknown-option'))
  const unable = () => peers().flatMap(({ id, announcement }) => (isAble(announcement) ? [] : id))
  return {
    ...remote,
    constraints(costMs, tried) {
      const placed = remote.constraints?.(costMs, tried) ?? {}
      const ids = unable()
      return ids.length === 0 ? placed : { ...placed, refusedBy: new Set([...ids, ...(placed.refusedBy ?? [])]) }
    },
    actionFor: (action, peer) => (unable().includes(peer) ? undefined : remote.actionFor(action, peer)),
  }
}

/** Sends the driver's decision with a compile, for the worker to confirm. */
export function withDecision(
  { driverDecisions }: Pick<CcComponents, 'driverDecisions'>,
  { hello, invocation, toolchain, env, look }: TreeJob,
  tree: Pick<PackedTree, 'decision'> | undefined,
  remote: RemotePlan,
): RemotePlan {
  if (!FAMILIES[toolchain.family].driver.inspectsMachine) return remote
  const target = tree?.decision
  let decision: Sha256Hex | undefined
  return {
    ...remote,

    async prepare(peer) {
      decision ??= await driverDecisions.of({ ...hello, toolchain, invocation, env, target, after: look?.after })
      return decision === undefined ? 'host-specific' : remote.prepare?.(peer)
    },

    actionFor(action, peer) {
      const sent = remote.actionFor(action, peer)
      return sent && { ...sent, command: { ...sent.command, ...(decision && { decision }) } }
    },
  }
}
