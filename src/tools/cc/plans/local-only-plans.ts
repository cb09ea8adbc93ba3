import { announcedReason } from '../../../action/local-reason.ts'
import { isOfMachine } from '../../../action/shown-paths.ts'
import { absolutePath, STDOUT_NAME } from '../../../base/paths/file-name.ts'
import { withStdoutAsOutput } from '../../../cache/compile-result.ts'
import type { Action, CachePolicy, Outcome, RemotePlan } from '../../../contract/action.ts'
import type { Planned, Untouched } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { type SplitInit, splitInto } from '../../../execution/planning/parts.ts'
import { unnoted } from '../../../inputs/dependencies.ts'
import { reasonText } from '../../reasons.ts'
import type { CompileInvocation, LocalInvocation } from '../calls/invocation.ts'
import { randomNamesOf } from '../calls/random-names.ts'
import { recordsTerminal, terminalFacts } from '../calls/recorded-options.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import type { ActionDescription } from '../keys/action-key.ts'
import { compileIdentity, withFailures } from '../keys/identity.ts'
import { layoutOf } from '../keys/layout.ts'
import { namingUses } from '../keys/movable.ts'
import type { PrecompiledOrigin } from '../keys/precompiled-headers.ts'
import { programsFor } from '../toolchain/needed-programs.ts'
import type { Look } from '../trees/tree-builder.ts'
import { endAsDriver } from './compiler-splits.ts'
import type { QueriedCompile } from './concrete-call.ts'
import { writeOutputs } from './delivery.ts'
import { confirmFormat, readerOf, readerWithUnknownFormat } from './diagnostics.ts'
import { ParsedCompile, untouched } from './parsed-compile.ts'
import type { PackedTree, TreeJob } from './tree-packer.ts'
import { refusedByWorkers } from './worker-limits.ts'

/** A call that is cached as a whole, its link included. */
interface LocalOnlyCall extends QueriedCompile {
  /** Why it stays on this machine. */
  readonly local: LocalInvocation
}

/** Dependency lists are short, so it takes more of them than of compiles to keep peers busy. */
const LISTS_AT_ONCE = 8

/** Plans a configure test, a dependency list or a module scan. Most end before a peer could answer, but the next build repeats them. */
export async function planLocalOnly(
  components: CcComponents,
  job: LocalOnlyCall,
  /** Set for one of many lists, which may go to a peer. */
  siblings?: Siblings,
): Promise<Planned | Untouched> {
  const { localOnlyLookups } = components
  const { call, local, invocation } = job
  const isProbe = local.reason === 'configure-test'
  // The order in which the preprocessor's text and its messages arrive in one file cannot be repeated.
  if (isProbe && invocation.output === STDOUT_NAME && !call.hello.streamsAreSeparate) return untouched(call, local)
  // A private call tells nothing about what the mesh has.
  const asksMesh = localOnlyLookups.asks() && unnoted(() => components.privacy.ofJob({ call })) === undefined
  const { compile, plan } = localOnlyCall(components, job)
  const cache = { lookup: asksMesh ? 'mesh' : 'storage', store: 'later', isProbe } as const
  const onOutcome = (outcome: Outcome) => {
    if (outcome.kind !== 'finished' || outcome.lookup === undefined) return
    const { lookup, place, exitCode } = outcome
    if (place.at === 'cache' && place.name !== 'local') localOnlyLookups.note(true)
    // Failures are not shared, so the mesh could not have had them.
    else if (asksMesh && !lookup.found && place.at === 'local' && exitCode === 0) localOnlyLookups.note(false)
  }

  const tree = await compile.scan(siblings?.look)
  const action = compile.action(tree)
  if (tree === undefined || action.identity === undefined) return untouched(call, local)
  const identity = isProbe ? withFailures(components.table, call, action.identity) : action.identity
  const planned = { ...plan({ ...action, identity }, cache), onOutcome }
  const remote = !refusedByWorkers(call, tree.request.outputs) && remoteList(components, compile, tree, siblings)
  if (!remote) return planned
  return { ...planned, remote, policy: { ...planned.policy, where: 'any', timeoutMs: LIST_TIMEOUT_MS } }
}

/** Plans `-MM *.c` as one action for each source. A build waits for all of them before it starts, so peers are worth asking. */
export function planDependencyLists(
  components: CcComponents,
  { call, local, toolchain }: Omit<LocalOnlyCall, 'invocation'>,
  lists: readonly CompileInvocation[],
): Untouched {
  const { hello } = call
  if (hello.stderrIsTerminal && readerOf(components, call, toolchain, hello.args).format === undefined)
    return untouched(call, local)
  const siblings = { look: {}, netFailures: 0 }
  const parts = lists.map((invocation) => ({
    args: invocation.args,
    plan: (part: Call) => planLocalOnly(components, { call: part, local, invocation, toolchain }, siblings),
  }))
  const note = call.options.announces ? announcedReason(local.reason, reasonText(local.reason, 'cc')) : undefined
  const combine: SplitInit['combine'] = (launcher, results) => endAsDriver(launcher, results, note)
  return { ...untouched(call, local), split: splitInto(parts, { logsParts: false, atOnce: LISTS_AT_ONCE, combine }) }
}

/** Plans a precompiled header. Reusing the stored one also makes every compile that includes it a cache hit. */
export async function planPrecompiledHeader(
  components: CcComponents,
  job: LocalOnlyCall,
): Promise<Planned | Untouched> {
  const { precompiled } = components
  const { call, local, invocation, toolchain } = job
  if (recordsTerminal(invocation, toolchain) && !(await confirmFormat(components, job)))
    return { ...untouched(call, local), uncached: { reason: 'terminal' } }
  const { compile, plan } = localOnlyCall(components, job)
  const tree = await compile.scan()
  const { identity, ...action } = compile.action(tree)
  if (identity === undefined) return { ...untouched(call, local), noTree: compile.noTree, uncached: compile.uncached }
  const holdsTimes = FAMILIES[invocation.family].precompiled.recordsFileTimes(invocation.args)
  const description = holdsTimes ? { ...identity.description, usesTimestamp: true } : identity.description
  const searched = tree?.searched ?? (await components.treePacker.searchPathOf(compile.job))
  const timed = compileIdentity(exactHeader(description, compile.job, searched), { env: call.env })
  const source = { path: absolutePath(call.hello.cwd, invocation.source), language: invocation.language }
  const making = (): PrecompiledOrigin => {
    const own = tree?.compileFacts && layoutOf(identity.description, tree.compileFacts)
    const naming = tree?.compileFacts ? namingUses(tree.compileFacts.naming) : []
    const layout = own && { digest: own.digest, directories: own.directories, cwd: call.hello.cwd, naming }
    return { key: identity.key, timed: holdsTimes ? description.tree.files : [], source, ...(layout && { layout }) }
  }
  return {
    ...plan({ ...action, identity: timed }, { lookup: 'local', store: 'now' }),
    caching: {
      watchInputs: compile.check.watchInputs.bind(compile.check),
      objection: compile.check.objection.bind(compile.check),
      store: (result, costMs) => precompiled.store(timed.key, result, costMs, making()),
    },
    // The compiles that include it are about to start.
    onOutcome: (outcome) => outcome.kind === 'finished' && outcome.stored && precompiled.expect(outcome.stored),
  }
}

/** Adds what changes a precompiled header's bytes, but not the objects that are compiled with it, nor their keys. */
function exactHeader(
  description: ActionDescription,
  job: TreeJob,
  searched: PackedTree['searched'],
): ActionDescription {
  if (!recordsTerminal(job.invocation, job.toolchain)) return description
  // A chained header records the size of the one that it starts from.
  const chained = description.tree.files.flatMap(({ madeBy, digest }) => (madeBy ? [digest] : []))
  // Up to 0.7.0, a header from a terminal was stored under the key for a pipe.
  const facts = [...(description.facts ?? []), ...terminalFacts(job), ...chained]
  // It also lists the directories that do not exist, and their names include gcc's version.
  return { ...description, facts: [...facts, ...(searched?.looked ?? [])], revision: 3 }
}

/** What all local-only plans have in common. */
function localOnlyCall(components: CcComponents, { call, local, invocation, toolchain }: LocalOnlyCall) {
  const { reason, light } = local
  // A linker checks for a terminal by itself.
  const asksLinker = invocation.mode === 'link' && call.hello.stderrIsTerminal
  const reader = asksLinker ? readerWithUnknownFormat(call) : readerOf(components, call, toolchain, invocation.args)
  const randomNames = reason === 'configure-test' ? randomNamesOf(call.hello) : undefined
  const compile = new ParsedCompile(components, { call, invocation, toolchain, reader, extent: 'whole', randomNames })
  const plan = (action: Action, cache: CachePolicy): Planned => {
    call.times.treeMs = components.clock.now() - call.began.now
    const { subject, isCompile } = untouched(call, local)
    return {
      kind: 'action',
      subject,
      isCompile,
      isProbe: reason === 'configure-test',
      action,
      policy: { where: 'local', priority: 'build', localReason: reason, light, cache },
      reader,
      caching: compile.check,
      deliver: (...delivery) => writeOutputs(components, invocation, ...delivery),
    }
  }
  return { compile, plan }
}

/** What the lists of one call share: their check of the file system, and how peers have fared with them. */
interface Siblings {
  readonly look: Look
  /** The lists that peers failed, less those that they made. */
  netFailures: number
}

/** How long a peer may take before the list is made locally. */
const LIST_TIMEOUT_MS = 2_000
/** Listing what a source includes takes about this share of compiling it. */
const LIST_COST_SHARE = 0.1
/**
 * Once peers have failed this many more lists than they made, the rest stay local. A header that the build has yet to
 * generate makes most lists fail, and each is then made locally as well.
 */
const LIST_FAILURES_MAX = 4
const NEWLINE = 10

/**
 * How a peer lists a source's dependencies. That pays only where a build waits for many lists before it starts: for the
 * parts of `-MM *.c`, and for gcc's module scans. Undefined for all other calls.
 */
function remoteList(
  { treePacker, peers, toolchainsInUse }: CcComponents,
  compile: ParsedCompile,
  tree: PackedTree,
  siblings: Siblings | undefined,
): RemotePlan | undefined {
  const { invocation, toolchain } = compile.job
  const isScan = invocation.modules?.kind === 'scan'
  if (siblings === undefined ? !isScan : siblings.netFailures >= LIST_FAILURES_MAX) return undefined
  if (invocation.environment !== undefined) return undefined
  if (!tree.distributable || tree.shipment.tree.files.some(({ path }) => isOfMachine(path))) return undefined
  const files = tree.request.outputs.filter((name) => name !== STDOUT_NAME)
  return {
    constraints: (costMs) => {
      toolchainsInUse?.note(toolchain, programsFor(invocation))
      const able = peers().filter(({ id }) => treePacker.mayGoTo(id, toolchain))
      return { costMs: LIST_COST_SHARE * costMs, brief: !isScan, only: new Set(able.map(({ id }) => id)) }
    },
    actionFor: (action) => ({
      ...action,
      command: { ...action.command, outputs: files },
      outputs: action.outputs.filter(({ path }) => path !== STDOUT_NAME),
    }),
    accept: async ({ exitCode, outputs, stdout, stderr }) => {
      // Every list has a rule, and a rule that lacks its end would hide headers from make.
      const isCut = files.length === 0 && stdout.at(-1) !== NEWLINE
      const hasFailed = exitCode !== 0 || isCut || !files.every((name) => outputs.has(name))
      const objection = hasFailed ? 'remote-failed' : stderr.length > 0 ? 'remote-printed' : undefined
      if (siblings !== undefined) siblings.netFailures += objection === undefined ? -1 : 1
      if (objection !== undefined) return objection
      const result = withStdoutAsOutput(tree.request.outputs, { outputs, stdout, stderr })
      const copied = { result, readFrom: 'copies' } as const
      return (await compile.check.scannerFault({ ...copied, exitCode: 0 })) ? 'extra-input' : copied
    },
  }
}
