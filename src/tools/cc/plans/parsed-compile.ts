import { dirname } from 'node:path'
import type { LocalReason } from '../../../action/local-reason.ts'
import { inFolder, tidyPath } from '../../../base/paths/file-name.ts'
import { whyNotLookedUp } from '../../../cache/cacheable.ts'
import type { Uncached } from '../../../cache/uncached.ts'
import type { Action, DiagnosticsReader } from '../../../contract/action.ts'
import type { Untouched } from '../../../contract/tool.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { sizeOf } from '../../../scheduler/placing/job-costs.ts'
import { recordedPwd, shippedEnvironment, shippedWithoutLocale } from '../calls/environment.ts'
import { expectedOutputs } from '../calls/expected-outputs.ts'
import type { LocalInvocation } from '../calls/invocation.ts'
import { isSpecialFile } from '../calls/local-files.ts'
import { namedSources } from '../calls/named-sources.ts'
import type { RandomNames } from '../calls/random-names.ts'
import type { CcComponents } from '../components.ts'
import { type CcIdentity, compileIdentity, identityOf } from '../keys/identity.ts'
import type { NoTree } from '../no-tree-reasons.ts'
import { secondKeysOf } from '../second-keys/second-keys.ts'
import { localOnlyArguments, treeArguments } from '../trees/tree-arguments.ts'
import type { Look } from '../trees/tree-builder.ts'
import { seesTheSame } from './other-view.ts'
import { type PreprocessedKey, preprocessedKey } from './preprocessed-key.ts'
import { type CheckedCall, type Keyed, ResultCheck } from './result-check.ts'
import { actionOf, type PackedTree, type TreeJob } from './tree-packer.ts'

export interface ParsedCompileInit extends CheckedCall {
  readonly reader: DiagnosticsReader
  readonly randomNames?: RandomNames | undefined
  /** Whether a result may be found for inputs that have changed without effect. */
  readonly hasSecondKeys?: boolean
}

export type CcAction = Action & { readonly identity?: CcIdentity | undefined }

/** One parsed compiler call: finds its inputs, and makes the action and its key. */
export class ParsedCompile {
  readonly #components: CcComponents
  readonly #init: ParsedCompileInit
  readonly check: ResultCheck
  /** What its input tree or its preprocessed source is made from. */
  readonly job: TreeJob
  /** Whether a scan found a pipe or a device among its headers. */
  includesSpecialFile = false
  /** Why the first scan gave no tree. */
  noTree: NoTree | undefined
  /** Why the last action has no identity. */
  uncached: Uncached | undefined
  /** Why it must not be sent as preprocessed source, as far as its tree or the preprocessor's run for its key has shown. */
  textObjection: LocalReason | undefined
  tree: PackedTree | undefined
  /** The last action's key, and the paths that it was made from. */
  keyed: Keyed | undefined

  constructor(components: CcComponents, init: ParsedCompileInit) {
    const { call, invocation, toolchain, reader, extent, randomNames } = init
    const { hello, env } = call
    const { format } = reader
    const shipped = format === undefined ? shippedEnvironment(env) : shippedWithoutLocale(env)
    this.#components = components
    this.#init = init
    this.check = new ResultCheck(components, init, this)
    const onBlocked = (path: string) => {
      this.includesSpecialFile ||= isSpecialFile(components.files, hello.cwd, path)
    }
    const isLookedAhead = call.guess !== undefined && call.options.build !== undefined
    // libtool creates `.libs` only just before the first compile into it.
    const lacksFolder = isLookedAhead && !components.table.exists(dirname(inFolder(hello.cwd, invocation.output)))
    this.job = {
      hello,
      invocation,
      toolchain,
      env,
      shippedEnv: [...shipped, ...recordedPwd(env)],
      format,
      movable: extent === 'compile' && hello.calledAs === undefined,
      randomNames,
      onBlocked,
      ...(lacksFolder && { expectsFolders: true }),
    }
  }

  /** Its input tree. Undefined if only a preprocessor could list the files, or the launcher sees other files than the node. */
  async scan(look?: Look): Promise<PackedTree | undefined> {
    const { call } = this.#init
    this.noTree = this.#components.scannerChecks.objectionTo(this.sourcePath)
    if (this.noTree !== undefined) return undefined
    const tree = await this.#pack({ look, onNoTree: (why) => (this.noTree = why) })
    const isHidden =
      tree !== undefined && hasOtherView(this.#components, call) && !(await seesTheSame(this.#components, call, tree))
    this.tree = isHidden ? undefined : tree
    if (tree?.assemblesFiles) this.textObjection = 'assembler-input'
    return this.tree
  }

  /** Whether neither a tree nor a key shows if the assembler reads files. */
  get hasUnknownInputs(): boolean {
    return this.tree === undefined && this.keyed === undefined
  }

  get sourcePath(): string {
    return tidyPath(inFolder(this.#init.call.hello.cwd, this.#init.invocation.source))
  }

  #pack(more: Pick<TreeJob, 'look' | 'onNoTree'>): Promise<PackedTree | undefined> {
    const { treePacker } = this.#components
    const job = { ...this.job, ...more }
    return this.#init.extent === 'whole' ? treePacker.packLocalOnly(job) : treePacker.pack(job)
  }

  /** The action, with an identity if its result depends on nothing but `tree`. */
  action(tree: PackedTree | undefined): CcAction {
    const { call, invocation, toolchain } = this.#init
    const { cwd } = call.hello
    const command = tree?.request ?? {
      toolchain: toolchain.id,
      cwd,
      env: this.job.shippedEnv,
      ...localOnlyArguments(invocation),
    }
    const size = { source: inFolder(cwd, invocation.source), bytes: tree ? sizeOf(tree.shipment.tree) : 0 }
    const action = { command, inputs: tree?.shipment, outputs: expectedOutputs(invocation, command.outputs), size }
    const description = tree && actionOf(tree, call.began)
    if (tree === undefined || description === undefined) {
      const reason = (tree && whyNotLookedUp(tree.clocks)) ?? 'inputs-unknown'
      this.uncached = { reason, cause: this.noTree?.cause }
      return action
    }
    const preprocess = () => this.check.preprocessed()
    const secondKeys = ({ key, description }: CcIdentity) =>
      secondKeysOf(this.#components, { call, invocation, toolchain, tree, check: this.check, key, description })
    const identity = compileIdentity(description, {
      env: call.env,
      compileFacts: tree.compileFacts,
      preprocess,
      secondKeysOf: this.#init.hasSecondKeys ? secondKeys : undefined,
    })
    this.keyed = { tree, key: identity.key, inputs: tree.inputs }
    return { ...action, identity }
  }

  /** Gives an action that has no identity one from its preprocessed text, if that shows all that the result depends on. */
  async withPreprocessedKey(action: CcAction, signal: AbortSignal): Promise<CcAction> {
    const { call, invocation } = this.#init
    const found = await preprocessedKey(this.#components, call, this.job, signal)
    if ('reason' in found) {
      if (found.reason === 'assembler-input') this.textObjection = found.reason
      if (found.reason === 'unicode-space') this.textObjection = 'text-unfit'
      this.uncached = found.reason === 'inputs-unknown' ? this.uncached : found
      // The job log names these files, so a private one must make the job private.
      return { ...action, origins: [found.cause, this.noTree?.cause].flatMap((name) => name || []) }
    }
    const { description, inputs, assemblesFiles = false } = found
    if (assemblesFiles) this.textObjection = 'assembler-input'
    const identity = identityOf(description)
    this.uncached = undefined
    this.keyed = { key: identity.key, inputs: () => inputs }
    const command = { ...action.command, ...treeArguments(invocation) }
    const origins = description.tree.files.map(({ path }) => path)
    return { ...action, command, outputs: expectedOutputs(invocation, command.outputs), origins, identity }
  }

  /** What the last `action` would be made from now. */
  async describeAgain(after: number | undefined): Promise<PreprocessedKey | undefined> {
    const { call } = this.#init
    if (this.keyed?.tree === undefined) {
      const found = await preprocessedKey(this.#components, call, this.job, this.#components.scannerChecks.stopping)
      return 'reason' in found ? undefined : found
    }
    const tree = await this.#pack({ look: { after } })
    const description = tree && actionOf(tree, call.began)
    return tree && description && { description, inputs: tree.inputs() }
  }
}

/** Leaves a call to the local compiler. One that names a single source counts as a compile, even if it was refused. */
export function untouched(
  { hello }: Call,
  { reason, cause, light }: Pick<LocalInvocation, 'reason' | 'cause' | 'light'>,
): Untouched {
  const isCompile = !NO_COMPILES.has(reason)
  const [subject = hello.tool] = isCompile ? namedSources(hello.args) : []
  return { kind: 'untouched', subject, isCompile, reason, cause, light }
}

const NO_COMPILES: ReadonlySet<LocalReason> = new Set([
  'not-a-compile',
  'preprocess-only',
  'no-source',
  'configure-test',
  'several-sources',
])
