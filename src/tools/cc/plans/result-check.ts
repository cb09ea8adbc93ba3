import { asBuffer } from '../../../base/data/bytes.ts'
import { isPrecompiledName } from '../../../base/paths/file-name.ts'
import { type Moment, whyNothingToStore, whyNotStored } from '../../../cache/cacheable.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import { InputCheck } from '../../../cache/inputs/input-check.ts'
import { type InputPath, type InputPaths, joinPaths, NO_PATHS, pathsIn } from '../../../cache/inputs/input-paths.ts'
import { NOT_SHARED } from '../../../cache/sharing.ts'
import { UNPROVEN, type Uncached, uncachedFor } from '../../../cache/uncached.ts'
import type { Produced } from '../../../contract/action.ts'
import { hasOtherView } from '../../../execution/calls/call.ts'
import { splitConfigFiles } from '../calls/config-file-options.ts'
import { isModuleInterface } from '../calls/module-map.ts'
import { hasRandomName } from '../calls/random-names.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import type { CcComponents } from '../components.ts'
import { importsModules } from '../includes/module-inputs.ts'
import { actionKey } from '../keys/action-key.ts'
import { hiddenFromText } from '../preprocessed/hidden-from-text.ts'
import { concreteArgs, runsOtherPrograms } from './concrete-call.ts'
import { type QueriedCompile, queryPreprocessor } from './input-queries.ts'
import type { PreprocessedKey } from './preprocessed-key.ts'
import {
  filesOfRule,
  firstUnknown,
  hasUnspellableName,
  listInputs,
  needsListing,
  reportedIn,
} from './reported-inputs.ts'
import { optionSetOf } from './scanner-checks.ts'
import type { PackedTree } from './tree-packer.ts'

export interface CheckedCall extends QueriedCompile {
  /** `compile`: without the link, which stays local. `whole`: all that the call does. */
  readonly extent: 'compile' | 'whole'
}

export interface Keyed {
  readonly key: ActionKey
  readonly inputs: () => InputPaths
  /** Undefined for a key from preprocessed text. */
  readonly tree?: PackedTree
}

/** What planning has found so far. */
interface CheckedInputs {
  readonly sourcePath: string
  readonly tree: PackedTree | undefined
  readonly keyed: Keyed | undefined
  describeAgain(after: number | undefined): Promise<PreprocessedKey | undefined>
}

/** Checks that a compile has read what its key describes: that nothing changed while it ran, and that the scanner missed nothing. */
export class ResultCheck {
  readonly #components: CcComponents
  readonly #init: CheckedCall
  readonly #compile: CheckedInputs
  readonly #check: InputCheck
  /** The files that the compiler lists in a run of its own. Only some compiles ask for them. */
  #listed: Promise<readonly string[]> | undefined

  constructor(components: CcComponents, init: CheckedCall, compile: CheckedInputs) {
    this.#components = components
    this.#init = init
    this.#compile = compile
    this.#check = new InputCheck(components, init.call.began)
  }

  watchInputs(): void {
    if (this.#compile.keyed !== undefined) this.#check.watch(this.#withCommand(this.#compile.keyed.inputs()))
    // The compiles that use a precompiled header wait until it is stored.
    if (this.#init.invocation.mode === 'precompile') this.listInputsIfDue()
  }

  /**
   * Has the compiler list its inputs, if this compile is to check the scanner. That happens after a local compile, so as not
   * to compete with it. Call this earlier if something waits for the check.
   */
  listInputsIfDue(): void {
    const { call, invocation } = this.#init
    if (this.#listed !== undefined || this.#compile.tree === undefined) return
    const isCompile = this.#init.extent === 'compile' || invocation.mode === 'precompile'
    const mayAsk = isCompile && needsListing(invocation) && !hasOtherView(this.#components, call)
    const isDue = mayAsk && this.#components.scannerChecks.isDue(this.#optionSet())
    this.#listed = isDue ? listInputs(this.#components, this.#init) : Promise.resolve([])
  }

  /** The preprocessed text, if it was made from the files that the key describes and shows what the compiler sees. Never rejects. */
  async preprocessed(): Promise<string | undefined> {
    if (hasOtherView(this.#components, this.#init.call)) return undefined
    this.watchInputs()
    const { stopping } = this.#components.scannerChecks
    const child = await queryPreprocessor(this.#components, this.#init, ['-E', '-w'], stopping)
    if (child?.exitCode !== 0 || child.overflowed || (await this.#change(undefined)) !== undefined) return undefined
    const text = asBuffer(child.stdout).toString('latin1')
    const precompiled = (this.#compile.keyed?.inputs() ?? NO_PATHS).files
      .map(({ path }) => path)
      .filter(isPrecompiledName)
    return hiddenFromText(this.#init.invocation, { text, precompiled }) === undefined ? text : undefined
  }

  #optionSet(): string {
    const { call, invocation, toolchain } = this.#init
    return optionSetOf(toolchain.id, call.hello.cwd, invocation)
  }

  #withCommand(inputs: InputPaths): InputPaths {
    const { compiler, args, cwd } = this.#init.call.hello
    const paths = [compiler, ...splitConfigFiles(args).names]
    expandResponseFiles(args, cwd, this.#components.files, paths)
    return joinPaths(inputs, { probed: pathsIn(cwd, paths) })
  }

  /**
   * Why the compiler may not have read what the key of the last `action` describes. Never rejects. It takes a scan before the compile,
   * to notice a header that disappears, and one right after it: a later one left a sixth of redis' results unprovable.
   */
  async objection({ result, readFrom, readUntil, inputList }: Produced, ended: Moment): Promise<Uncached | undefined> {
    if (this.#compile.keyed === undefined || readFrom === undefined) return UNPROVEN
    const { tree, inputs } = this.#compile.keyed
    const run = { exitCode: 0, stdoutBytes: result.stdout.length, began: this.#init.call.began, ended }
    const reason = tree ? whyNotStored({ ...run, clock: tree.clocks }) : whyNothingToStore(run)
    if (reason !== undefined) return { reason }
    if (tree !== undefined) {
      if (result.stderr.length > 0 && importsModules(tree.shipment.tree)) return { reason: 'messages-unrepeatable' }
      // If the module declaration was skipped by `#if`, the supposed output may have been an input.
      const unwritten = tree.request.outputs.find((path) => isModuleInterface(path) && !result.outputs.has(path))
      if (unwritten !== undefined) return { reason: 'modules', cause: unwritten }
      if (spellsRandomName(tree)) return UNPROVEN
      if (readFrom === 'copies') return undefined // `unlistedInput` has passed it before it was accepted.
    }
    if (inputList !== undefined && !this.#listsOnly(inputList, inputs().files)) return UNPROVEN
    const change = await this.#change(readUntil)
    if (change?.cause !== undefined && this.#isUnreadHeader(change.cause, result))
      this.#components.scannerChecks.noteGenerated(this.#compile.sourcePath, change.cause)
    return change ?? (inputList === undefined ? this.unlistedInput(result) : undefined)
  }

  /** Another file is no fault of the scanner here: a header may have come and gone while a guess ran. */
  #listsOnly(rule: Uint8Array, files: readonly InputPath[]): boolean {
    const listed = filesOfRule(rule)
    if (listed.length === 0 || hasUnspellableName(files)) return false
    return firstUnknown(this.#components.table, this.#init.call.hello.cwd, listed, files) === undefined
  }

  /** Whether the tree has this path as a header that was not found, and the dependency file shows that it was not read. */
  #isUnreadHeader(path: string, result: CompileResult): boolean {
    const read = pathsIn(this.#init.call.hello.cwd, reportedIn(this.#init.invocation, result))
    const has = (paths: readonly InputPath[] = []) => paths.some((each) => each.path === path)
    return read.length > 0 && !has(read) && has(this.#compile.tree?.inputs().probed)
  }

  /**
   * Checks that the compiler reports no file beyond those that the action has. Otherwise the scanner was wrong, unless the
   * files have changed, and the source is keyed by its preprocessed text from now on. Never rejects.
   */
  async unlistedInput(result: Pick<CompileResult, 'outputs'>): Promise<Uncached | undefined> {
    const { table, scannerChecks, cacheRules, privacy } = this.#components
    const { call, invocation } = this.#init
    this.listInputsIfDue()
    const { files } = (this.#compile.tree ?? this.#compile.keyed)?.inputs() ?? NO_PATHS
    const reported = reportedIn(invocation, result).concat((await this.#listed) ?? [])
    const file = firstUnknown(table, call.hello.cwd, reported, files)
    if (file === undefined) return undefined
    const change = await this.#change(undefined)
    if (change !== undefined) return change
    if (this.#compile.tree !== undefined)
      scannerChecks.noteMismatch(this.#optionSet(), { source: this.#compile.sourcePath, file })
    // A worker that is a replica of the key may have stored the result by itself.
    const allowed = privacy.destinationsOf({ call })
    if (this.#compile.keyed)
      cacheRules.overrule(this.#compile.keyed.key, undefined, typeof allowed === 'string' ? NOT_SHARED : allowed)
    return { reason: 'unlisted-input', cause: file }
  }

  /** What may have changed since the call began. The launcher may have exited by now; its view was compared before. */
  async #change(after: number | undefined): Promise<Uncached | undefined> {
    try {
      if (!(await this.#meansTheSame())) return { reason: 'changed', cause: this.#init.call.hello.compiler }
      const now = await this.#compile.describeAgain(after)
      const doubt = now && uncachedFor(await this.#check.doubt(this.#withCommand(now.inputs)))
      return (
        doubt ?? (now && actionKey(now.description) === this.#compile.keyed?.key ? undefined : { reason: 'changed' })
      )
    } catch {
      return UNPROVEN // Then it is not known.
    }
  }

  /** Whether the compiler and the contents of the call's `@file`s and `--config` files are still the same. */
  async #meansTheSame(): Promise<boolean> {
    const components = this.#components
    const { call, invocation, toolchain } = this.#init
    const { compiler, args, cwd } = call.hello
    const present = await components.toolchains.byDriver(compiler)
    if (present?.id !== toolchain.id || runsOtherPrograms(components, call, invocation)) return false
    if (!args.some((arg) => arg.startsWith('@') || arg.startsWith('--config'))) return true
    const now = expandResponseFiles(await concreteArgs(components, call, toolchain), cwd, components.files)
    return (
      typeof now !== 'string' &&
      now.length === invocation.args.length &&
      now.every((arg, at) => arg === invocation.args[at])
    )
  }
}

/** Whether a test's own source contains a random name. What is quoted from it must not change with the next name. */
function spellsRandomName({ shipment, randomNames = [] }: PackedTree): boolean {
  if (randomNames.length === 0) return false
  return shipment.tree.files.some(({ path }, at) => {
    if (!hasRandomName(path, randomNames)) return false
    const bytes = shipment.contents(at)
    return bytes === undefined || hasRandomName(Buffer.from(bytes).toString('latin1'), randomNames)
  })
}
