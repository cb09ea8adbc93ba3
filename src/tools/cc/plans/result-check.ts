import { isDeepStrictEqual } from 'node:util'
import type { LocalReason } from '../../../action/local-reason.ts'
import { lazy } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { inFolder, isPrecompiledName } from '../../../base/paths/file-name.ts'
import { type Moment, whyNothingToStore, whyNotStored } from '../../../cache/cacheable.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import type { InputPath, InputPaths } from '../../../cache/inputs/input-check.ts'
import { InputCheck, joinPaths, NO_PATHS, pathsIn } from '../../../cache/inputs/input-check.ts'
import { NOT_SHARED } from '../../../cache/sharing.ts'
import { UNPROVEN, type Uncached, uncachedFor } from '../../../cache/uncached.ts'
import type { Produced } from '../../../contract/action.ts'
import { hasOtherView } from '../../../execution/calls/call.ts'
import type { ChildRequest, ChildResult, LauncherConnection } from '../../../execution/calls/launcher-connection.ts'
import { splitConfigFiles } from '../calls/config-file-options.ts'
import { listsAllInputs } from '../calls/dependency-options.ts'
import { isModuleInterface } from '../calls/module-map.ts'
import { hasRandomName } from '../calls/random-names.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { reportsTimeMacro } from '../calls/time-macros.ts'
import type { CcComponents } from '../components.ts'
import { importsModules } from '../includes/module-inputs.ts'
import { actionKey } from '../keys/action-key.ts'
import { hiddenFromText } from '../preprocessed/hidden-from-text.ts'
import { CompilerReport } from './compiler-report.ts'
import { concreteArgs, type QueriedCompile, runsOtherPrograms } from './concrete-call.ts'
import { preprocessorArgs, queryPreprocessor } from './input-queries.ts'
import type { PreprocessedKey } from './preprocessed-key.ts'
import { filesOfRule, firstUnknown, hasUnspellableName, NO_FILE, reportedIn, wasSearched } from './reported-inputs.ts'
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

type ReportedRun = Pick<Produced, 'result' | 'exitCode' | 'readFrom' | 'inputList'>

/** Checks that a compile has read what its key describes: that nothing changed while it ran, and that the scanner missed nothing. */
export class ResultCheck {
  readonly #components: CcComponents
  readonly #init: CheckedCall
  readonly #compile: CheckedInputs
  readonly #check: InputCheck
  readonly report: CompilerReport
  #isTextKnown = false

  constructor(components: CcComponents, init: CheckedCall, compile: CheckedInputs) {
    this.#components = components
    this.#init = init
    this.#compile = compile
    this.#check = new InputCheck(components, init.call.began)
    this.report = new CompilerReport(components, init, () => compile.tree?.timeMacros)
  }

  watchInputs(): void {
    if (this.#compile.keyed !== undefined) this.#check.watch(this.#withCommand(this.#compile.keyed.inputs()))
    // The compiles that use a precompiled header wait until it is stored.
    if (this.#init.invocation.mode !== 'precompile') return
    if (!listsAllInputs(this.#init.invocation.dependency)) void this.report.files()
    void this.report.missesTime()
  }

  async runLocally(request: ChildRequest, launcher: LauncherConnection): Promise<ChildResult | undefined> {
    if (this.#compile.keyed?.tree === undefined) return launcher.run(request)
    const child = await this.report.run(request, launcher)
    if (child?.exitCode === 0 && hasOtherView(this.#components, this.#init.call)) {
      if (!listsAllInputs(this.#init.invocation.dependency)) await this.report.files()
      await this.report.missesTime()
    }
    return child
  }

  /** The preprocessed text, if it was made from the files that the key describes and shows what the compiler sees. Never rejects. */
  async preprocessed(): Promise<string | undefined> {
    if (hasOtherView(this.#components, this.#init.call)) return undefined
    this.watchInputs()
    const { stopping } = this.#components.scannerChecks
    const args = preprocessorArgs(this.#init.invocation, ['-E', '-w'])
    const child = await queryPreprocessor(this.#components, this.#init, args, stopping)
    if (child?.exitCode !== 0 || child.overflowed || (await this.#change(undefined)) !== undefined) return undefined
    const text = asBuffer(child.stdout).toString('latin1')
    const precompiled = (this.#compile.keyed?.inputs() ?? NO_PATHS).files
      .map(({ path }) => path)
      .filter(isPrecompiledName)
    return hiddenFromText(this.#init.invocation, { text, precompiled }) === undefined ? text : undefined
  }

  /** Whether a program that began after `watchInputs` has read what the key describes. Never rejects. */
  async areInputsUnchanged(): Promise<boolean> {
    return (await this.#change(undefined)) === undefined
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
  async objection(produced: Produced, ended: Moment): Promise<Uncached | undefined> {
    const { result, readFrom, readUntil, inputList } = produced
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
      if (readFrom === 'copies') return undefined // `scannerFault` has passed it before it was accepted.
    }
    if (inputList !== undefined && !this.#listsOnly(inputList, inputs().files)) return UNPROVEN
    if (inputList !== undefined && this.report.mayCheckTime) this.report.noteNoTime() // See `redirected`.
    const change = await this.#change(readUntil)
    if (change?.cause !== undefined && this.#isUnreadHeader(change.cause, result))
      this.#components.scannerChecks.noteObjection(this.#compile.sourcePath, {
        reason: 'generated-meanwhile',
        cause: change.cause,
      })
    return change ?? this.scannerFault(produced)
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

  /** Call this with the files that a preprocessed text was made from. Any that the tree lacks may only be named by `#line`. */
  noteText(files: readonly string[]): void {
    const known = this.#compile.keyed?.inputs().files ?? []
    const real = files.filter((name) => !NO_FILE.test(name))
    this.#isTextKnown = firstUnknown(this.#components.table, this.#init.call.hello.cwd, real, known) === undefined
  }

  /**
   * Has the compiler confirm what the scanner has found. If the scanner was wrong, the source is keyed by its preprocessed
   * text from now on. Never rejects.
   */
  async scannerFault(produced: ReportedRun): Promise<Uncached | undefined> {
    const { scannerChecks, cacheRules, privacy } = this.#components
    const { call, extent } = this.#init
    const { tree, keyed, sourcePath } = this.#compile
    const fault = (await this.#unknownFile(produced)) ?? (await this.#unknownTime())
    if (fault === undefined) return undefined
    // A worker that is a replica of the key may have stored the result by itself.
    const allowed = privacy.destinationsOf({ call })
    if (keyed) cacheRules.overrule(keyed.key, undefined, typeof allowed === 'string' ? NOT_SHARED : allowed)
    const change = await this.#change(undefined)
    // All configure tests have the same name, and no other key.
    if (change !== undefined || tree === undefined || extent === 'whole') return change ?? fault
    if (fault.reason === 'tells-time') this.#notePastedTime()
    else if (fault.cause !== undefined) scannerChecks.noteMismatch({ source: sourcePath, file: fault.cause })
    return fault
  }

  /** Whether a worker's compile has failed with these messages because the scanner was wrong. Never rejects. */
  async faultBehind(stderr: Uint8Array): Promise<LocalReason | undefined> {
    const { scannerChecks } = this.#components
    const { keyed, sourcePath: source } = this.#compile
    if (this.report.mayCheckTime && reportsTimeMacro(stderr)) {
      this.#notePastedTime()
      return 'tells-time'
    }
    // Only a header that is missing is worth a run of the preprocessor.
    if (keyed?.tree === undefined || !asBuffer(stderr).includes('fatal error')) return undefined
    const result = { outputs: new Map(), stdout: new Uint8Array(), stderr }
    const file = (await this.#unknownFile({ result, exitCode: 1, readFrom: 'files' }))?.cause
    if (file === undefined || (await this.#change(undefined)) !== undefined) return undefined
    scannerChecks.noteMismatch({ source, file })
    return 'extra-input'
  }

  #notePastedTime(): void {
    const { sourcePath } = this.#compile
    this.#components.scannerChecks.noteObjection(sourcePath, { reason: 'pasted-time', cause: sourcePath })
  }

  async #unknownFile(produced: ReportedRun): Promise<Uncached | undefined> {
    const { table } = this.#components
    const { call, invocation } = this.#init
    const { tree, keyed } = this.#compile
    const { files, probed = [] } = (tree ?? keyed)?.inputs() ?? NO_PATHS
    const reported = lazy(() => reportedIn(invocation, produced.result))
    // A worker's compiler sees no other files than the tree's, and a key from preprocessed text is the compiler's own.
    const isListed =
      keyed?.tree === undefined ||
      produced.readFrom === 'copies' ||
      this.#isTextKnown ||
      this.report.isListed(produced, reported)
    const listed = isListed ? [] : await this.report.files()
    const hasFailed = produced.exitCode !== 0
    // A driver that rejects an option reads nothing.
    const mayHaveRead = !hasFailed || asBuffer(produced.result.stderr).includes(invocation.source)
    if (!isListed && listed.length === 0 && mayHaveRead) return UNPROVEN
    const isMissing = (name: string) => wasSearched(name, probed) && !table.exists(inFolder(call.hello.cwd, name))
    const found = hasFailed ? listed.filter((name) => !isMissing(name)) : listed
    const names = produced.inputList === undefined ? [...reported(), ...found] : found
    const cause = firstUnknown(table, call.hello.cwd, names, files)
    return cause === undefined ? undefined : { reason: 'unlisted-input', cause }
  }

  async #unknownTime(): Promise<Uncached | undefined> {
    const isMissed = this.#compile.keyed?.tree !== undefined && (await this.report.missesTime())
    return isMissed === undefined ? UNPROVEN : isMissed ? { reason: 'tells-time' } : undefined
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
    return isDeepStrictEqual(now, invocation.args)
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
