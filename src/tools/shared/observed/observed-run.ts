import type { LocalReason } from '../../../action/local-reason.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { TERMINALS_VARIABLE } from '../../../base/launcher/launcher-constants.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { UNPROVEN, type Uncached } from '../../../cache/uncached.ts'
import type { Action, Plan } from '../../../contract/action.ts'
import type { LocalEnd, LocalRunner } from '../../../contract/local-run.ts'
import type { Planned } from '../../../contract/tool.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import { isOfKernel, LOG_MAX_BYTES, type ObserverLog, parseLog } from '../../../observer/observer-log.ts'
import { namesAmong } from '../input-lists.ts'
import { identifyCompile } from './compile-rules.ts'
import type { Observation, ObservedAction } from './observed-action.ts'
import { type ObservedCode, observedCode, PLUGIN_TRAPS, TERMINAL_QUERY } from './observed-code.ts'
import type { KeyComponents, ObservedCommand, ObservingComponents } from './observed-command.ts'
import { inputAccesses } from './observed-paths.ts'

export interface ObservedPlanInit extends Pick<Plan, 'reader' | 'remote' | 'deliver'>, Pick<Action, 'outputs'> {
  /** Why its inputs are not known beforehand. Without `remote`, it runs locally for that reason. */
  readonly reason: LocalReason
  readonly cause?: string | undefined
  readonly onObserved?: OnObserved | undefined
}

/** The plan of any command that runs under the observer. */
export function observedPlan(
  components: ObservingComponents,
  observed: ObservedAction,
  init: ObservedPlanInit,
): Planned {
  const { reason, cause, reader, remote, deliver } = init
  const { call, toolchain, source, outputs } = observed.command
  const { args, cwd } = call.hello
  return {
    kind: 'action',
    subject: source,
    isCompile: true,
    action: {
      command: { toolchain: toolchain.id, args, cwd, env: [], outputs },
      inputs: undefined,
      outputs: init.outputs,
      origins: [source, ...namesAmong(observed.looked.inputs, 'file')],
      size: { source: inFolder(cwd, source), bytes: 0 },
      identity: observed.looked,
    },
    policy: {
      ...(remote ? { where: 'any', retries: true } : { where: 'local', localReason: reason, localCause: cause }),
      priority: 'build',
      cache: { lookup: 'mesh', store: 'now' },
    },
    ...(cause && { causes: { [reason]: cause } }),
    reader,
    remote,
    deliver,
    caching: observed.caching,
    runLocally: (runner) => runObserved(components, observed, runner, init.onObserved),
  }
}

/** Called after a local run whose result may be stored. */
export type OnObserved = (observation: Observation, result: CompileResult) => Promise<void>

/** The arguments that go before a command to run it under the observer. It also needs the variable `PLUGIN_TRAPS`. */
export function observerPrefix({ observerDirectory }: ObservingComponents, log: string): readonly string[] {
  return [`${observerDirectory}/observe`, log, `${observerDirectory}/observe.so`]
}

/** A new file for the observer's log of a command. The launcher removes it. */
export function logFile(
  { table, random, temporaryFolder }: KeyComponents,
  { call }: ObservedCommand,
): { readonly path: string; read(): ObserverLog } {
  const path = `${temporaryFolder}/hg-${random.hex(8)}.log`
  call.launcher?.temporary(path)
  return { path, read: () => parseLog(table.read(path, LOG_MAX_BYTES) ?? new Uint8Array(), call.hello.cwd) }
}

/** The files that a run has opened. Its outputs inherit their privacy even if they are not stored. */
export function openedFiles({ accesses }: ObserverLog): readonly string[] {
  const opened = accesses.filter(({ kind, found, path }) => kind === 'open' && found === 'file' && !isOfKernel(path))
  return [...new Set(opened.map(({ path }) => path))]
}

/** Runs a compiler on this machine under the observer, and gives its result the key that follows from the log. */
export async function runObserved(
  components: ObservingComponents,
  observed: ObservedAction,
  runner: LocalRunner,
  onObserved?: OnObserved,
): Promise<LocalEnd> {
  const { command } = observed
  const { compiler, calledAs = compiler, stdoutIsTerminal, stderrIsTerminal } = command.call.hello
  const terminals = `${stdoutIsTerminal ? 1 : ''}${stderrIsTerminal ? 2 : ''}`
  let seen: Observation | Uncached = UNPROVEN
  let disturbance: Uncached | undefined
  let hadEffect = false
  const end = await runner.run({
    async start({ argv: [, ...args], env = [], ...request }, start) {
      const file = logFile(components, command)
      const argv = [...observerPrefix(components, file.path), calledAs, ...args]
      const child = await start({ ...request, argv, env: [...env, PLUGIN_TRAPS, `${TERMINALS_VARIABLE}=${terminals}`] })
      const log = file.read()
      components.privacy.ofFilesRead(command.call, openedFiles(log))
      const incomplete: Uncached = { reason: log.accesses.length === 0 ? 'tracing-refused' : 'unobserved' }
      const accesses = log.isComplete ? inputAccesses(log, command) : incomplete
      seen = 'reason' in accesses ? accesses : withCode(accesses, observedCode(command, log))
      hadEffect = 'reason' in accesses
      if (child === undefined || child.overflowed) return child
      // No fault of ours may fail a build, so such a failure is repeated even after a side effect.
      const isOurFailure = child.exitCode !== 0 && (log.isHindered || mentionsLibrary(child))
      disturbance = isOurFailure ? UNOBSERVED : hadEffect ? undefined : disturbanceOf(command, child, log)
      return disturbance ? undefined : { ...child, stderr: withoutLoaderErrors(child.stderr) }
    },
    hadEffect: () => hadEffect,
    async inspect(produced) {
      if (produced.exitCode !== 0) return produced
      if ('reason' in seen) return seen
      const identity = await identifyCompile(components.table, observed, produced.result, seen)
      if ('reason' in identity) return identity
      await onObserved?.(seen, produced.result)
      return { ...produced, identity }
    },
  })
  return disturbance ? { ...end, uncached: disturbance } : end
}

function withCode(accesses: Observation['accesses'], code: ObservedCode | Uncached): Observation | Uncached {
  return 'reason' in code ? code : { ...code, accesses }
}

const UNOBSERVED: Uncached = { reason: 'unobserved' }

/** How observing may have changed a run. The launcher then discards its messages, and runs the command plainly. */
function disturbanceOf(
  { call: { hello }, mayStart }: ObservedCommand,
  child: ChildResult,
  { accesses, usedImports }: ObserverLog,
): Uncached | undefined {
  const hasTerminal = hello.stderrIsTerminal || hello.stdoutIsTerminal
  if (hasTerminal && usedImports.includes(TERMINAL_QUERY)) return { reason: 'terminal' }
  const startsOthers = accesses.slice(1).some(({ kind, path }) => kind === 'execute' && !mayStart(path))
  return mentionsLibrary(child) || (child.exitCode !== 0 && startsOthers) ? UNOBSERVED : undefined
}

/** A program that cannot load the observer's library complains of it. */
function mentionsLibrary({ stderr }: ChildResult): boolean {
  return /observe\.so|LD_PRELOAD/.test(asBuffer(stderr).toString())
}

/** The dynamic loader goes on after this error, as when a plugin starts a 32-bit program. */
function withoutLoaderErrors(stderr: Uint8Array): Uint8Array {
  const text = asBuffer(stderr).toString('latin1')
  return Buffer.from(text.replace(/^ERROR: ld\.so: object '.*\/observe\.so' .*\n/gm, ''), 'latin1')
}
