import { inFolder, isDevice, NULL_DEVICE } from '../../../base/paths/file-name.ts'
import type { Uncached } from '../../../cache/uncached.ts'
import type { Planned, Untouched } from '../../../contract/tool.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { unnoted, waitUnnoted } from '../../../inputs/dependencies.ts'
import { disk } from '../../../inputs/reads.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { findInCallPath, isBinary, isNameOf } from '../../../toolchain/toolchain-driver.ts'
import { lookUpObserved } from '../../shared/observed/observed-action.ts'
import type { ObservedCommand } from '../../shared/observed/observed-command.ts'
import { observedPlan } from '../../shared/observed/observed-run.ts'
import { processorFacts } from '../../shared/observed/processor.ts'
import { compilesCxx } from '../calls/call-target.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import { relevantEnvironment, shippedWithoutLocale } from '../calls/environment.ts'
import { expectedOutputs } from '../calls/expected-outputs.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { unlistedAmong } from '../calls/unlisted-options.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { isReproducible } from '../plans/comparison.ts'
import type { QueriedCompile } from '../plans/concrete-call.ts'
import { writeOutputs } from '../plans/delivery.ts'
import { readerOf } from '../plans/diagnostics.ts'
import { decisionIn, NAMES_INPUT } from '../toolchain/driver-decision.ts'
import { type DriverRun, dryRunOf } from '../toolchain/drivers.ts'
import { programsFor } from '../toolchain/needed-programs.ts'
import { localOnlyArguments } from '../trees/tree-arguments.ts'
import { objectionToObserving } from './baseline.ts'
import type { CcObserving } from './components.ts'
import {
  isCompilerStage,
  isUnobservable,
  mayBeObserved,
  OBSERVED_ON_WORKER,
  observedLocally,
} from './observable-options.ts'
import { distributionOf } from './observed-on-peers.ts'

/** Has a compile that the allowlist refuses run under the observer. If that cannot be done, the call stays `refused`. */
export async function planObserved(
  given: CcComponents,
  call: Call,
  toolchain: Toolchain,
  refused: Untouched,
): Promise<Planned | Untouched> {
  const { hello, launcher } = call
  const { reason, cause } = refused
  if (!given.observing || !launcher || refused.light || !(mayBeObserved(reason) || reason === 'several-sources'))
    return refused
  if (reason === 'extra-input' && cause === undefined) return refused // It includes a pipe or a device.
  if (hasOtherView(given, call) || !isNameOf(hello.compiler, toolchain.driver)) return refused
  const components = Object.assign({}, given, given.observing)
  const invocation = await parseObserved(components, call, toolchain)
  if (invocation === undefined) return refused
  const compile = { call, toolchain, invocation }
  const dryRun = await dryRunFor(components, compile)
  if (dryRun?.exitCode !== 0) return refused

  const command = commandOf(compile, dryRun)
  const uncached = objectionTo(components, compile, dryRun) ?? (await objectionToObserving(components, command))
  if (uncached !== undefined) return { ...refused, uncached }
  // gcc's specs files may add options that decide what it records.
  const stageOptions = dryRun.commands.flat().filter((arg) => /^-(?:g|flto|frecord|fverbose)/.test(arg))
  const reader = readerOf(components, call, toolchain, [...invocation.args, ...stageOptions])
  const observed = await lookUpObserved(components, command, launcher.closed)
  // Where a miss would run has no bearing on a hit.
  const { remote, learn } = (await waitUnnoted(() => distributionOf(components, { observed, toolchain, reader }))) ?? {}
  if (remote !== undefined) components.toolchainsInUse?.note(toolchain, programsFor(invocation))
  const [first] = unlistedAmong(invocation.options)
  const why =
    reason === 'several-sources' && first?.unlisted
      ? { reason: first.unlisted, cause: first.args.join(' ') }
      : { reason, cause }
  return observedPlan(components, observed, {
    ...why,
    reader,
    remote,
    onObserved: learn,
    outputs: expectedOutputs(invocation, command.outputs),
    deliver: (...delivery) => writeOutputs(components, invocation, ...delivery),
  })
}

/** The words of gcc and of clang. */
const LACKS_VALUE = /error: (?:missing .* (?:to|after) |argument to .* is missing)/

/**
 * Finds the source and the outputs of a compile whose options need not be listed. A mistake costs only the cache, because
 * the observer sees what is really read and written.
 */
async function parseObserved(
  { files, drivers }: CcComponents & CcObserving,
  { hello, env }: Call,
  toolchain: Toolchain,
): Promise<CompileInvocation | undefined> {
  const call = { ...hello, family: toolchain.family, toolchain, env }
  const args = expandResponseFiles(hello.args, hello.cwd, files)
  // Outputs come and go between builds. A record has its own checks for them, and for the inputs.
  const typeOf = (name: string) => unnoted(() => disk.typeOf(inFolder(hello.cwd, name)))
  // A dry run would take a pipe's contents from the compile.
  const isPipe = (name: string) =>
    /^[^-]/.test(name) && name !== NULL_DEVICE && (isDevice(name) || typeOf(name) === 'other')
  if (typeof args === 'string' || args.some((arg) => !/^-[DI]/.test(arg) && arg.split(/[=,@]/).some(isPipe)))
    return undefined
  let parsed = parseInvocation({ ...call, tolerance: observedLocally() }, files)
  if (parsed.kind === 'local' && parsed.reason === 'several-sources') {
    // What looks like another input may be an option's value. The driver misses it if that option comes last.
    const withValues: string[] = []
    const { options } = parseCommandLine(call.family, args, compilesCxx(call), observedLocally())
    for (const option of unlistedAmong(options)) {
      const [name = '', value] = option.args
      if (value !== undefined || args[args.indexOf(name) + 1]?.startsWith('-') !== false) continue
      const run = await drivers.run(call, { args: [...dryRunOf([], 'c'), name] })
      if (LACKS_VALUE.test(run?.diagnostics ?? '')) withValues.push(name)
    }
    parsed = parseInvocation({ ...call, tolerance: observedLocally(withValues) }, files)
  }
  return parsed.kind === 'compile' && parsed.mode !== 'link' ? parsed : undefined
}

/** The commands that the options lead to, with what specs and configuration files add. */
function dryRunFor({ drivers }: CcObserving, compile: QueriedCompile): Promise<DriverRun | undefined> {
  const { call, toolchain, invocation } = compile
  const { options, language } = invocation
  const kept = options.flatMap(({ args, unlisted }) => (!unlisted && NAMES_INPUT.test(args[0] ?? '') ? [] : args))
  const driver = { ...call.hello, toolchain, env: call.env, after: call.began.now }
  return drivers.run(driver, { args: [...dryRunOf([], language), ...kept], inputs: [call.hello.cwd] })
}

function commandOf({ call, toolchain, invocation }: QueriedCompile, { commands, stderr }: DriverRun): ObservedCommand {
  return {
    call,
    toolchain,
    source: invocation.source,
    outputs: localOnlyArguments(invocation).outputs,
    directories: invocation.options.flatMap(({ path }) => path ?? []),
    // The decision shows what the driver makes of a `native` in one of its files. A worker reads no response file.
    facts: [
      decisionIn(stderr),
      ...processorFacts([...invocation.args, ...commands.flat()]),
      ...shippedWithoutLocale(call.env),
      ...invocation.args,
      ...revisionOf(invocation),
    ],
    drawsSeed: !isReproducible(invocation) || commands.flat().some((arg) => /^-f(?:lto|compare-debug)/.test(arg)),
    mayStart: isCompilerStage,
    isPublic: (name) => relevantEnvironment([`${name}=`]).length > 0,
  }
}

/** Version 0.8.0 stored the results of workers that had lacked a directory, and so perhaps a header in it. */
function revisionOf({ family, options }: CompileInvocation): readonly string[] {
  const mayRunOnWorker = options.every(({ args, unlisted }) => !unlisted || OBSERVED_ON_WORKER.allows(args, unlisted))
  return mayRunOnWorker && FAMILIES[family].includes.checksDirectoryFirst ? ['revision 1'] : []
}

/** What the dry run shows to be beyond the observer. Such a call is not even traced, since that could change it. */
function objectionTo(
  { table }: CcObserving,
  { call: { hello, env }, invocation: { args } }: QueriedCompile,
  { commands, files }: DriverRun,
): Uncached | undefined {
  const programs = commands.map(([name = '']) =>
    name.includes('/') ? inFolder(hello.cwd, name) : (findInCallPath(name, env, hello.cwd) ?? name),
  )
  const passed = commands.flat()
  const cause =
    programs.find((path) => !isBinary(path) || !isCompilerStage(path)) ??
    passed.find((arg) => isUnobservable(arg) && arg !== '-cc1as')
  if (cause !== undefined) return { reason: 'unobserved', cause }
  // Capturing messages for a terminal takes options, which must neither be recorded nor override those of a file.
  const recordsOptions = [...args, ...passed].some((arg) =>
    /###|embed-bitcode|^-(?:gcodeview|emit-pch|emit-module-interface)$/.test(arg),
  )
  const setsFormat = () => files.read.some((path) => /color|diagnostics|message-length/.test(`${table.read(path)}`))
  return hello.stderrIsTerminal && (recordsOptions || setsFormat()) ? { reason: 'terminal' } : undefined
}
