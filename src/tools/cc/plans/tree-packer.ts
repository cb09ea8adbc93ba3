import { type DiagnosticsFormat, formatName } from '../../../action/diagnostic-format.ts'
import { isOfKernel, isOfMachine } from '../../../action/shown-paths.ts'
import { Tree } from '../../../action/tree.ts'
import type { Clock } from '../../../base/clock.ts'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import { TREE_REFUSED_MS } from '../../../base/limits/limits.ts'
import { type ClockUse, localDate, type Moment, whyNotLookedUp } from '../../../cache/cacheable.ts'
import type { LauncherHello } from '../../../execution/calls/launcher-connection.ts'
import type { Packed, TreeShipment } from '../../../execution/remote/shipment.ts'
import { disk } from '../../../inputs/reads.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import { majorVersion, type Toolchain } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { isModuleInterface } from '../calls/module-map.ts'
import { hasRandomName, type RandomNames } from '../calls/random-names.ts'
import { terminalFacts } from '../calls/recorded-options.ts'
import { clockUse } from '../calls/time-macros.ts'
import { vouchedFacts } from '../calls/unlisted-options.ts'
import type { ActionDescription } from '../keys/action-key.ts'
import { type DirectoryFacts, type FileNaming, movableRoot, recordsNamesLiterally } from '../keys/movable.ts'
import type { PrecompiledHeaders } from '../keys/precompiled-headers.ts'
import type { NoTree } from '../no-tree-reasons.ts'
import { recordsPreprocessing } from '../preprocessed/preprocess.ts'
import { environmentFacts } from '../toolchain/environment-effects.ts'
import { llvmMajorOf } from '../toolchain/llvm-version.ts'
import type { FitTree } from '../trees/built-tree.ts'
import { localOnlyArguments, type TreeArguments, treeArguments } from '../trees/tree-arguments.ts'
import type { TreeBuilder, TreeContext } from '../trees/tree-builder.ts'
import { mayBeRedirected } from './comparison.ts'
import { compileTime } from './compile-time.ts'

export interface TreePackerComponents {
  readonly clock: Clock
  readonly trees: TreeBuilder
  /** Whether a peer announces that it takes input trees. */
  readonly takesTrees: (peer: PeerId) => boolean
  readonly precompiled: Pick<PrecompiledHeaders, 'marked' | 'markedInTime' | 'sourceOf'> &
    Partial<Pick<PrecompiledHeaders, 'layoutOf'>>
  /** Whether debug information may name another worktree (`--shared-debug-info`). */
  readonly sharesDebugInfo?: boolean
}

/** A command with its input tree. */
export interface PackedTree extends Packed, Pick<FitTree, 'inputs' | 'pathStates' | 'decision'> {
  readonly shipment: TreeShipment
  readonly clocks: ClockUse
  /** The time macros that it uses, even if SOURCE_DATE_EPOCH fixes them. */
  readonly timeMacros?: ClockUse
  /** False if a peer would write its own time or time zone into the object. */
  readonly distributable: boolean
  /** Whether the assembler may look for a file, which preprocessed source would not bring along. */
  readonly assemblesFiles?: boolean | undefined
  /** One of its files that no worker takes. The tree then serves only as a key. */
  readonly guardedFile?: string
  readonly embeds?: FitTree['embeds']
  /** What decides whether its directories may move. */
  readonly compileFacts?: DirectoryFacts | undefined
  readonly randomNames?: RandomNames | undefined
  readonly revision?: ActionDescription['revision']
  readonly facts?: ActionDescription['facts']
  /** The search path, unless the source has added to `facts`. */
  readonly searched?: FitTree['searched']
}

/** What an input tree is built from. */
export interface TreeJob extends Pick<TreeContext, 'look' | 'frontend' | 'expectsFolders' | 'onBlocked'> {
  readonly hello: Pick<LauncherHello, 'compiler' | 'calledAs' | 'cwd' | 'utcOffsetSeconds'>
  readonly invocation: CompileInvocation
  readonly toolchain: Toolchain
  /** The launcher's environment. */
  readonly env: ReadonlyMap<string, string>
  /** The variables that are sent with the command, as `NAME=value`. */
  readonly shippedEnv: readonly string[]
  /** The diagnostics format to ask for, if it is known. */
  readonly format?: DiagnosticsFormat | undefined
  /** Whether the result may be shared with other worktrees. */
  readonly movable?: boolean
  /** For a configure test: the names that its next run will not have. */
  readonly randomNames?: RandomNames | undefined
  /** Called with the reason if there is no tree. */
  readonly onNoTree?: ((why: NoTree) => void) | undefined
}

/** Builds the input trees of compiles, so that sources and headers can be sent without running a preprocessor. */
export class TreePacker {
  readonly #components: TreePackerComponents
  /** Until when a peer gets no input trees for a toolchain, by peer and toolchain. */
  readonly #refused = new Map<string, number>()

  constructor(components: TreePackerComponents) {
    this.#components = components
  }

  /** Whether a call accepts debug information that names another build's directories. */
  sharesDebugInfo(env: ReadonlyMap<string, string>): boolean {
    return this.#components.sharesDebugInfo || env.get('HG_DEBUG_INFO') === 'shared'
  }

  /** Undefined if only a preprocessor could list the inputs, or if peers could take only its text. */
  async pack(job: TreeJob): Promise<PackedTree | undefined> {
    const packed = await this.#pack(job, treeArguments(job.invocation), 'apart')
    // Every worker would refuse a file from a system directory.
    const guarded = packed ? Tree.of(packed.shipment.tree).nonHeaders.filter(({ path }) => isOfMachine(path)) : []
    const guardedFile = guarded[0]?.path
    if (packed === undefined || guardedFile === undefined) return packed
    const mayGoAsText = job.invocation.needsTree === undefined && job.frontend === undefined
    if (!mayGoAsText && !guarded.some(({ path }) => isOfKernel(path))) return { ...packed, guardedFile }
    job.onNoTree?.({ reason: 'system-folder', cause: guardedFile })
    return undefined
  }

  /**
   * Like `pack`, for a local-only action including its link. Also undefined if the linker's inputs are not all known,
   * or if the result is of no use under other random names.
   */
  packLocalOnly(job: TreeJob): Promise<PackedTree | undefined> {
    return this.#pack(job, localOnlyArguments(job.invocation), 'whole')
  }

  async #pack(
    job: TreeJob,
    { args, outputs }: TreeArguments,
    extent: 'apart' | 'whole',
  ): Promise<PackedTree | undefined> {
    const { precompiled, trees } = this.#components
    const { hello, invocation, toolchain, env, shippedEnv, format, movable, randomNames } = job
    const { cwd, calledAs } = hello
    const localOnly = extent === 'whole'
    const linked = localOnly && invocation.mode === 'link'
    const compiler = compilerOf(job)
    const sourceOfPrecompiled = (digest: Sha256Hex) => precompiled.sourceOf(digest)
    const built = await trees.build(invocation, {
      ...job,
      compiler,
      calledAs,
      cwd,
      outputs,
      linked,
      sourceOfPrecompiled,
    })
    if (built.kind === 'unfit') {
      job.onNoTree?.({ reason: built.why, cause: built.cause })
      return undefined
    }
    if (randomNames?.length && !mayBeRenamed(job, randomNames, built)) return undefined
    const sharesDebugInfo = this.sharesDebugInfo(env)
    // A local-only action may itself be making a precompiled header, and would then wait for itself.
    const tree = await (localOnly ? precompiled.marked(built.tree) : precompiled.markedInTime(built.tree))
    const recordsTime = linked || outputs.some(isModuleInterface)
    const timed = { hello, toolchain, env, shippedEnv, macros: clockUse(built, args), recordsTime }
    const { clocks, given, added, distributable } = compileTime(this.#components, timed)
    const request = { toolchain: toolchain.id, args, cwd, env: [...given, ...added], outputs }
    const { target } = toolchain
    const compileFacts: DirectoryFacts = {
      ...{ invocation, cwd, compiler, target, env: given, outputs, tree, naming: built, sharesDebugInfo },
      openedPaths: built.openedPaths ?? (() => tree.files.map(({ path }) => path)),
      openedNames: built.openedNames,
      contents: (index) => built.bytes(index),
      major: toolchain.versionScheme === undefined ? majorVersion(toolchain) : llvmMajorOf(toolchain),
      layoutOf: ({ digest }) => precompiled.layoutOf?.(digest),
    }
    const root = movable ? movableRoot(compileFacts) : undefined
    const { decision, absoluteLookups = [] } = built
    const formatField = formatName(format) === '' ? {} : { format } // The plain format is left out of requests.
    const driver = (calledAs ?? compiler) === toolchain.driver ? undefined : toolchain.driver
    return {
      request: { ...request, ...formatField, ...(root && { root }), ...(calledAs && { calledAs }) },
      compileFacts:
        built.openedPaths && (movable || (invocation.mode === 'precompile' && !calledAs)) ? compileFacts : undefined,
      randomNames,
      decision,
      searched: absoluteLookups.length === 0 ? built.searched : undefined,
      facts: [
        ...absoluteLookups,
        ...environmentFacts(invocation),
        ...vouchedFacts(invocation.options),
        ...(invocation.mode === 'precompile' ? [] : terminalFacts(job)), // See `exactHeader`.
        ...(invocation.processor ? [invocation.processor] : []),
        ...(decision?.gcc ? [decision.digest] : []),
        ...(built.linkerSettings ? [built.linkerSettings] : []),
        ...(calledAs ? [`called as ${calledAs}`] : []),
      ],
      // Up to 0.4.0, such objects from preprocessed mode were stored as exact.
      revision: built.isRevised ? 2 : !localOnly && recordsPreprocessing(invocation) ? 1 : undefined,
      shipment: { kind: 'tree', compiler, driver, tree, contents: (index) => built.bytes(index), lacked: built.lacked },
      clocks,
      timeMacros: timed.macros,
      inputs: built.inputs,
      pathStates: built.pathStates,
      distributable,
      assemblesFiles: built.assemblesFiles,
      embeds: built.embeds,
    }
  }

  /** The search path that `pack` would use. */
  async searchPathOf(job: TreeJob): Promise<FitTree['searched']> {
    const { hello, invocation, toolchain, env, look } = job
    const context = { toolchain, compiler: compilerOf(job), cwd: hello.cwd, env, outputs: [], look }
    return this.#components.trees.searchPathOf?.(invocation, context)
  }

  mayGoTo(peer: PeerId, { id }: Toolchain): boolean {
    const until = this.#refused.get(`${peer} ${id}`)
    if (until !== undefined && this.#components.clock.now() >= until) this.#refused.delete(`${peer} ${id}`)
    return !this.#refused.has(`${peer} ${id}`) && this.#components.takesTrees(peer)
  }

  /** A peer refused an input tree because its own files differ. It gets preprocessed source for a while. */
  refusedBy(peer: PeerId, { id }: Pick<Toolchain, 'id'>): void {
    this.#refused.set(`${peer} ${id}`, this.#components.clock.now() + TREE_REFUSED_MS)
  }
}

/** The path that was called, unless that is a wrapper: then the driver's. */
export function compilerOf({ toolchain: { driver }, hello: { compiler: called } }: TreeJob): string {
  const real = called === driver ? undefined : disk.realPath(called)
  return real !== undefined && (real === driver || real === disk.realPath(driver)) ? called : driver
}

/** Whether a configure test's result is of use under other random names. */
function mayBeRenamed({ invocation, toolchain, hello }: TreeJob, names: RandomNames, naming: FileNaming): boolean {
  const { mode, args, output, dependency } = invocation
  const isOnlyInOutput = [hello.cwd, ...args].every((text) => text === output || !hasRandomName(text, names))
  const writesOneFile = (mode === 'object' || mode === 'assembly') && dependency === undefined
  if (isOnlyInOutput && writesOneFile && mayBeRedirected(invocation, toolchain.target)) return true
  const keepsLengths = names.every(([name, placeholder]) => name.length === placeholder.length)
  return keepsLengths && recordsNamesLiterally(invocation, naming)
}

/** Everything that goes into the action key. Undefined if the result depends on more, such as the time. */
export function actionOf(
  { request, shipment, clocks, randomNames, revision, facts = [] }: PackedTree,
  { wallTime }: Moment,
): ActionDescription | undefined {
  if (whyNotLookedUp(clocks) !== undefined) return undefined
  const { toolchain, cwd, args, env, root, outputs } = request
  const { compiler, tree } = shipment
  const date = clocks.usesDate ? localDate(wallTime, clocks) : undefined
  const command = { toolchain, compiler, cwd, args, env, outputs }
  return { ...command, tree, date, root, randomNames, revision, ...(facts.length > 0 && { facts }) }
}
