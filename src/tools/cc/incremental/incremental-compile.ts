import { accessSync, constants } from 'node:fs'
import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { ifThere } from '../../../base/files/if-there.ts'
import { isWritable } from '../../../base/files/temporary-folder.ts'
import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { pathsIn, withoutAbsentFolders } from '../../../cache/inputs/input-check.ts'
import type { MissReason } from '../../../cache/miss-reason.ts'
import type { IncrementalPlan, Produced } from '../../../contract/action.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { disk } from '../../../inputs/reads.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { showsTimeCheck } from '../calls/time-macros.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import type { ParsedCompile } from '../plans/parsed-compile.ts'
import type { Task } from './after-edits.ts'
import type { IncrementalComponents } from './components.ts'
import { PaddedSource } from './padded-source.ts'
import { type PausedCommand, pausedCommandOf } from './paused-command.ts'
import { PausedCompiler } from './paused-compiler.ts'
import { type CompileRun, isComplete, redirectedCompile, takeOutputs } from './redirected-compile.ts'

/** A compiler that pauses sooner is not worth its memory. */
const SAVED_MIN_MS = 20
/** clang gives these warnings in the order of a hash table of offsets, which the padding shifts. */
const ORDERED_BY_OFFSETS = '-Wunused-macros'
/** The misses that come from editing. A compile that has failed counts as `expired` the next time. */
const OF_EDITS: ReadonlySet<MissReason['code']> = new Set(['source-changed', 'header-changed', 'expired'])

/** Undefined unless the call asks for `--incremental`. Requires a compile that has been scanned. */
export async function planIncremental(
  components: CcComponents,
  call: Call,
  compile: ParsedCompile,
): Promise<IncrementalPlan | undefined> {
  const { incremental } = components
  const { options, launcher, hello } = call
  // `--verify` and `--recache` ask for the plain compiler's result.
  const wantsPlain = options.verify || options.recache || launcher?.isRecording
  if (incremental === undefined || !isWanted(incremental, call) || wantsPlain) return undefined
  const { preloadPath, notices, trust } = incremental
  const { id, family } = compile.job.toolchain
  const objection =
    preloadPath && FAMILIES[family].driver.mayBePaused ? trust.objectionTo(id) : 'it works only with clang on Linux'
  if (preloadPath === undefined || objection !== undefined) {
    notices.add(hello.compiler, objection ?? '')
    return { missed: () => announce(incremental, call) }
  }
  const command = pausedCommandOf(components, call, compile)
  const source = command && compile.tree?.shipment.contents(0)
  if (command === undefined || source === undefined) return undefined
  const init = { call, compile, command, source }
  return new IncrementalCompile({ ...components, ...incremental, preloadPath }, init).plan()
}

/** Whether to suggest the option. C has too few headers to gain much. */
export function suitsIncremental(
  { incremental }: CcComponents,
  call: Call,
  { family, language }: CompileInvocation,
): boolean {
  const isSuitable = FAMILIES[family].driver.mayBePaused && language === 'c++'
  return isSuitable && incremental?.preloadPath !== undefined && !isWanted(incremental, call)
}

function isWanted({ settings }: IncrementalComponents, { options }: Call): boolean {
  return options.incremental ?? settings.incremental
}

/** A build's summary shows the notices, and so does a single compile that says where it ran. */
function announce({ notices }: Pick<IncrementalComponents, 'notices'>, { options, launcher }: Call): void {
  if (options.announces) for (const line of notices.take()) launcher?.print('stderr', `hgbuild: ${line}\n`)
}

type Components = CcComponents & IncrementalComponents & { readonly preloadPath: string }

interface IncrementalCompileInit {
  readonly call: Call
  readonly compile: ParsedCompile
  readonly command: PausedCommand
  /** The text that the call's key describes. */
  readonly source: Uint8Array
}

/** One call's use of a paused compiler, and its preparations for the next edit. */
class IncrementalCompile {
  readonly #components: Components
  readonly #init: IncrementalCompileInit
  #usable: PausedCompiler | undefined
  /** A file whose change has made a paused compiler useless. */
  #changed: string | undefined

  constructor(components: Components, init: IncrementalCompileInit) {
    this.#components = components
    this.#init = init
  }

  async plan(): Promise<IncrementalPlan> {
    const { command, source } = this.#init
    for (const compiler of this.#components.paused.of(command.id)) {
      if (!compiler.init.padded.fits(source)) continue
      const doubt = await compiler.doubt()
      if (doubt === undefined) {
        this.#usable = compiler
        break
      }
      this.#changed = doubt.path
      compiler.close()
    }
    const usable = this.#usable
    return {
      missed: (reason) => this.#missed(reason),
      paused: usable && { savedMs: usable.savedMs, resume: (signal) => this.#resume(usable, signal) },
    }
  }

  #missed(reason: MissReason | undefined): void {
    const { afterEdits } = this.#components
    const { call, source } = this.#init
    announce(this.#components, call)
    if (!afterEdits.noteMiss(call.options.build) || (reason !== undefined && !OF_EDITS.has(reason.code))) return
    const header = this.#changed ?? (reason?.code === 'header-changed' ? reason.path : undefined)
    const padded = PaddedSource.of(source)
    const { header: before, padded: used } = this.#usable?.init ?? {}
    const isOfSource = header === undefined && reason !== undefined
    const couldPauseLater = isOfSource && (before !== undefined || used?.prefix.length !== padded?.prefix.length)
    if (padded !== undefined && (used === undefined || couldPauseLater))
      afterEdits.add(this.#startCompiler(padded, header).catch(() => undefined)) // Its call may have been cancelled.
  }

  /** The call's own launcher starts it, so that it inherits whatever binds the build. It waits until the build is over. */
  async #startCompiler(padded: PaddedSource, header: string | undefined): Promise<Task | undefined> {
    const components = this.#components
    const { preloadPath, notices, paused, runInNode, runInBackground, temporaryFile, scannerChecks } = components
    const { call, command, compile: parsed } = this.#init
    const { launcher, hello } = call
    const compile = redirectedCompile(command, temporaryFile(''))
    const init = { cwd: hello.cwd, env: hello.env, maxBytes: PRINTED_MAX_BYTES }
    const compiler = await PausedCompiler.start(components, { compile, padded, header, preloadPath }, async (env) => {
      const child = await (launcher?.run({ ...init, argv: compile.argv, env, stdout: 'discard', stderr: 'discard' }) ??
        runInBackground(compile.argv, { ...init, env: [...hello.env, ...env] }, scannerChecks.stopping))
      if (child?.exitCode === undefined) throw new Error('it was not started')
      return child.exitCode === 0
    })
    if (compiler === undefined) return void notices.add(hello.compiler, 'it cannot be paused on this machine')
    const { files = [], probed = [] } = parsed.tree?.inputs() ?? {}
    // The scanner's entries have the `stat` of their last scan, and the check needs fresh ones.
    const scanned = [...files, ...withoutAbsentFolders(probed)].map(({ path }) => path)
    const expected = [...scanned, ...(call.env.get('PATH')?.split(':') ?? [])] // The driver looks for CUDA there.
    const run = async (signal: AbortSignal) => {
      const stop = () => compiler.close()
      signal.addEventListener('abort', stop)
      const steps = Buffer.from((await runInNode([...compile.argv, '-###'], init, signal))?.stderr ?? [])
      const hasChecksum = steps.includes('"-debug-info-kind=') && steps.includes('"-dwarf-version=5"')
      const inputs = pathsIn(hello.cwd, command.invocation.extraInputs)
      const named = { files: inputs.filter(({ path }) => disk.exists(path)), probed: inputs }
      await compiler.runToPause({ expected: { files: [], probed: pathsIn(hello.cwd, expected) }, named, hasChecksum })
      signal.removeEventListener('abort', stop)
      if (compiler.savedMs >= SAVED_MIN_MS) return paused.add(command.id, compiler)
      compiler.close()
      takeOutputs(compile)
    }
    return { build: call.options.build, run, drop: () => compiler.close() }
  }

  async #resume(compiler: PausedCompiler, signal: AbortSignal): Promise<Produced | undefined> {
    const { paused, trust, afterEdits } = this.#components
    const { call, compile, command, source } = this.#init
    const { output, dependency } = command.invocation
    paused.noteUse(command.id, compiler)
    compile.check.watchInputs()
    const run = await compiler.resume(source, signal)
    if (run === undefined || !isComplete(run, compiler.init.compile) || showsTimeCheck(run.stderr)) return undefined
    const { exitCode, stderr, object, rule, cpuMs } = run
    if (stderr.includes(ORDERED_BY_OFFSETS)) return undefined
    if (exitCode !== 0 && !this.#removeObject()) return undefined
    if (compile.keyed && trust.noteResult(compile.job.toolchain.id, compile.keyed.key))
      afterEdits.add(
        Promise.resolve({ build: call.options.build, isSlow: true, run: (until) => this.#compare(run, until) }),
      )
    const outputs = new Map<string, Uint8Array>()
    if (object !== undefined) outputs.set(output, object)
    if (dependency !== undefined && rule !== undefined) outputs.set(dependency.path, rule)
    const result = { outputs, stdout: new Uint8Array(), stderr, costMs: compiler.savedMs + cpuMs, isPrivate: true }
    return { result, exitCode, format: command.format, readFrom: 'files', inputList: rule }
  }

  /** A failing clang removes an earlier object. False if it might have failed for its output instead, or kept that. */
  #removeObject(): boolean {
    const { call, command } = this.#init
    const path = inFolder(command.cwd, command.invocation.output)
    const isRemovable = () =>
      disk.mayBeReplaced(path) && (!disk.exists(path) || accessSync(path, constants.W_OK) === undefined)
    if (!isWritable(dirname(path)) || !ifThere(isRemovable)) return false
    call.launcher?.temporary(path)
    return true
  }

  async #compare(resumed: CompileRun, signal: AbortSignal): Promise<void> {
    const { trust, notices, runInBackground, temporaryFile } = this.#components
    const { call, compile, command } = this.#init
    const { cwd, env, compiler } = call.hello
    if (!(await compile.check.areInputsUnchanged())) return
    const plain = redirectedCompile(command, temporaryFile(''))
    const child = await runInBackground(plain.argv, { cwd, env, maxBytes: PRINTED_MAX_BYTES }, signal)
    const outputs = takeOutputs(plain)
    if (child?.exitCode === undefined || !(await compile.check.areInputsUnchanged())) return
    const run = { ...outputs, exitCode: child.exitCode, stderr: Buffer.from(child.stderr), cpuMs: child.cpuMs }
    if (!isComplete(run, plain)) return
    const { id } = compile.job.toolchain
    // The rule that only we have asked for names the temporary object.
    const compared = ({ object, stderr, rule }: CompileRun) => [object, stderr, command.invocation.dependency && rule]
    if (isDeepStrictEqual(compared(run), compared(resumed))) return trust.noteEqual(id)
    trust.noteDifference(id, compile.sourcePath)
    notices.add(compiler, trust.objectionTo(id) ?? '')
  }
}
