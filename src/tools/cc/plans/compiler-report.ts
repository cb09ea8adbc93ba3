import { basename } from 'node:path'
import { lazy } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import { NULL_DEVICE } from '../../../base/paths/file-name.ts'
import type { ClockUse } from '../../../cache/cacheable.ts'
import type { Produced } from '../../../contract/action.ts'
import { hasOtherView } from '../../../execution/calls/call.ts'
import type { ChildRequest, ChildResult, LauncherConnection } from '../../../execution/calls/launcher-connection.ts'
import { listsAllInputs } from '../calls/dependency-options.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { readingOptions } from '../calls/reading-options.ts'
import { recordsCommandLine, writesCodeView } from '../calls/recorded-options.ts'
import { hasPreprocessedSource } from '../calls/source-language.ts'
import {
  hidesTimeWarning,
  reportsTimeMacro,
  showsTimeCheck,
  TIME_WARNING,
  timeCheckVariables,
} from '../calls/time-macros.ts'
import type { CcComponents } from '../components.ts'
import type { QueriedCompile } from './concrete-call.ts'
import { preprocessorArgs, queryPreprocessor } from './input-queries.ts'
import { runCompiler } from './local-preprocessor.ts'
import { filesOfRule, isList } from './reported-inputs.ts'

/** The time macros that the scanner has found in a compile. Undefined if it gave up. */
type Scanned = () => ClockUse | undefined

/**
 * What the compiler says about one compile: which files it reads, and whether it expands a time macro that the scanner has
 * missed. It is asked in the compile's own run wherever the build cannot notice that, and otherwise in a run of the preprocessor.
 */
export class CompilerReport {
  readonly #components: CcComponents
  readonly #init: QueriedCompile
  readonly #scanned: Scanned
  /** Each attempt asks, and the answer takes several passes over the command line. */
  readonly #allowsTimeCheck = lazy(() => {
    const { invocation } = this.#init
    return dependsOnMacros(invocation) && this.#hidesAddedOptions() && !invocation.args.some(hidesTimeWarning)
  })
  #files: Promise<readonly string[]> | undefined
  #missedTime: Promise<boolean | undefined> | undefined

  constructor(components: CcComponents, init: QueriedCompile, scanned: Scanned) {
    this.#components = components
    this.#init = init
    this.#scanned = scanned
  }

  /** Whether a run can be asked to report every time macro, because none is expected. */
  get mayCheckTime(): boolean {
    return this.#allowsTimeCheck() && expectedMacros(this.#scanned()).length === 0
  }

  /** Call this when such a run has reported none. */
  noteNoTime(): void {
    this.#missedTime ??= Promise.resolve(false)
  }

  /** Runs the call's own command, with the options that make it report. It runs once more without them if they show. */
  async run(request: ChildRequest, launcher: LauncherConnection): Promise<ChildResult | undefined> {
    const { temporaryFile, files } = this.#components
    const { call, invocation } = this.#init
    const { argv, env = [] } = request
    const start = argv.indexOf(launcher.hello.compiler) + 1
    if (start === 0 || request.onOutput !== undefined) return launcher.run(request)
    // A compiler writes only one dependency file, and one in a container would write it elsewhere.
    const hasNoList = invocation.dependency === undefined && !isList(invocation) && isPreprocessed(invocation)
    const lists = hasNoList && this.#hidesAddedOptions() && !hasOtherView(this.#components, call)
    const path = lists ? temporaryFile('.d') : ''
    const { mayCheckTime } = this
    if (lists) launcher.temporary(path)
    const variables = mayCheckTime && invocation.mode !== 'link' ? timeCheckVariables(this.#init.toolchain) : []
    const child = await launcher.run({
      ...request,
      argv: argv.toSpliced(start, 0, ...(lists ? ['-MD', '-MF', path] : []), ...(mayCheckTime ? [TIME_WARNING] : [])),
      ...(variables.length > 0 && { env: [...env, ...variables] }),
    })
    if (child === undefined) return undefined
    if (mayCheckTime && reportsTimeMacro(child.stderr)) this.#missedTime = Promise.resolve(true)
    const isShown =
      (mayCheckTime && showsTimeCheck(child.stderr)) || (lists && asBuffer(child.stderr).includes(basename(path)))
    if (isShown) return launcher.run(request)
    if (mayCheckTime) this.noteNoTime()
    const listed = lists ? filesOfRule(files.read(path, PRINTED_MAX_BYTES)) : []
    if (listed.length > 0) this.#files = Promise.resolve(listed)
    return child
  }

  /** Whether a run has listed all its files by itself. `reported`: those in the call's own dependency file. */
  isListed({ inputList }: Pick<Produced, 'inputList'>, reported: () => readonly string[]): boolean {
    const { invocation } = this.#init
    if (!isPreprocessed(invocation)) return true
    if (isList(invocation) ? invocation.args.includes('-MM') : !listsAllInputs(invocation.dependency))
      return inputList !== undefined && invocation.dependency === undefined
    return reported().length > 0
  }

  /** All files that the compile reads, and as it spells them, those that it lacks. Empty if the compiler does not say. */
  files(): Promise<readonly string[]> {
    this.#files ??= this.#ask(['-M', '-MG', '-MT', 'inputs']).then((child) => filesOfRule(child?.stdout))
    return this.#files
  }

  /** Whether it expands a time macro that the scanner has not found. Undefined if the compiler does not say. */
  missesTime(): Promise<boolean | undefined> {
    const { invocation } = this.#init
    if (!dependsOnMacros(invocation)) return Promise.resolve(false)
    this.#missedTime ??= this.#ask(
      [
        ...expectedMacros(this.#scanned()).map((macro) => `-D${macro}=""`),
        ...[TIME_WARNING, '-Wsystem-headers', '-Wno-builtin-macro-redefined', '-E', '-o', NULL_DEVICE],
      ],
      readingOptions(invocation).filter((arg) => !hidesTimeWarning(arg) && !/^-(?:W[^,]*|pedantic.*)$/.test(arg)),
    ).then((child) => (child?.exitCode === undefined ? undefined : reportsTimeMacro(child.stderr)))
    return this.#missedTime
  }

  /** Only a launcher can run the compiler in its own container, and only until it ends. Never rejects. */
  #ask(mode: readonly string[], options?: readonly string[]): Promise<ChildResult | undefined> {
    const { call, invocation } = this.#init
    const args = preprocessorArgs(invocation, mode, options)
    return hasOtherView(this.#components, call)
      ? runCompiler(this.#components, call, args, PRINTED_MAX_BYTES).catch(() => undefined)
      : queryPreprocessor(this.#components, this.#init, args, this.#components.scannerChecks.stopping)
  }

  /** Whether options for warnings and for a dependency file leave no trace in the outputs. */
  #hidesAddedOptions(): boolean {
    const { mode, args, options, modules } = this.#init.invocation
    if (mode === 'precompile' || modules !== undefined || options.some(({ unlisted }) => unlisted)) return false
    if (recordsCommandLine(args) || writesCodeView(args, this.#init.toolchain.target)) return false
    return !args.some((arg) => /^-f(?:embed-|verbose-asm|diagnostics-format=sarif)/.test(arg))
  }
}

function isPreprocessed(invocation: CompileInvocation): boolean {
  return !hasPreprocessedSource(invocation) && invocation.language !== 'assembler'
}

/** A list of dependencies is the same at any time. */
function dependsOnMacros(invocation: CompileInvocation): boolean {
  const isModuleScan = invocation.mode === 'dependencies' && invocation.modules !== undefined
  return isPreprocessed(invocation) && !isList(invocation) && !isModuleScan
}

function expectedMacros({ usesDate, usesTime, usesTimestamp }: Partial<ClockUse> = {}): readonly string[] {
  return [usesDate && '__DATE__', usesTime && '__TIME__', usesTimestamp && '__TIMESTAMP__'].flatMap((it) => it || [])
}
