import { asBuffer } from '../../../base/data/bytes.ts'
import { messageOf } from '../../../base/errors.ts'
import { TERMINALS_VARIABLE } from '../../../base/launcher/launcher-constants.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { UNPROVEN, type Uncached } from '../../../cache/uncached.ts'
import type { Produced } from '../../../contract/action.ts'
import type { LocalEnd, LocalRunner } from '../../../contract/local-run.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import { LOG_MAX_BYTES, type ObserverLog, parseLog } from '../../../observer/observer-log.ts'
import type { Observation, ObservedAction } from './observed-action.ts'
import { PLUGIN_TRAPS, TERMINAL_QUERY } from './observed-code.ts'
import type { ObservedCommand, ObservingComponents } from './observed-command.ts'
import { inputAccesses } from './observed-paths.ts'

/** Called after a local run whose result may be stored. */
export type OnObserved = (observation: Observation, result: CompileResult) => Promise<void>

/** The arguments that go before a command to run it under the observer. It also needs the variable `PLUGIN_TRAPS`. */
export function observerPrefix({ observerDirectory }: ObservingComponents, log: string): readonly string[] {
  return [`${observerDirectory}/observe`, log, `${observerDirectory}/observe.so`]
}

/** Runs a command on this machine under the observer, and gives its result the key that follows from the log. */
export async function runObserved(
  components: ObservingComponents,
  observed: ObservedAction,
  runner: LocalRunner,
  onObserved?: OnObserved,
): Promise<LocalEnd> {
  const { table, random, temporaryFolder } = components
  const { compiler, calledAs = compiler, cwd, stdoutIsTerminal, stderrIsTerminal } = observed.command.call.hello
  const terminals = `${stdoutIsTerminal ? 1 : ''}${stderrIsTerminal ? 2 : ''}`
  let seen: Observation | Uncached = UNPROVEN
  let disturbance: Uncached | undefined
  let hadEffect = false
  const identified = async (produced: Produced): Promise<Produced | Uncached> => {
    if (produced.exitCode !== 0) return produced
    if ('reason' in seen) return seen
    const identity = await observed.identify(produced.result, seen)
    if ('reason' in identity) return identity
    await onObserved?.(seen, produced.result)
    return { ...produced, identity }
  }
  const end = await runner.run({
    async start({ argv: [, ...args], env = [], ...request }, start) {
      const path = `${temporaryFolder}/hg-${random.hex(8)}.log`
      runner.direct?.launcher.temporary(path)
      const argv = [...observerPrefix(components, path), calledAs, ...args]
      const child = await start({ ...request, argv, env: [...env, PLUGIN_TRAPS, `${TERMINALS_VARIABLE}=${terminals}`] })
      const log = parseLog(table.read(path, LOG_MAX_BYTES) ?? new Uint8Array(), cwd)
      seen = observed.examine(log)
      hadEffect = !log.isComplete || 'reason' in inputAccesses(log, observed.command)
      if (child === undefined || child.overflowed) return child
      // No fault of ours may fail a build, so such a failure is repeated even after a side effect.
      const isOurFailure = child.exitCode !== 0 && (log.isHindered || mentionsLibrary(child))
      disturbance = isOurFailure ? UNOBSERVED : hadEffect ? undefined : disturbanceOf(observed.command, child, log)
      return disturbance ? undefined : { ...child, stderr: withoutLoaderErrors(child.stderr) }
    },
    hadEffect: () => hadEffect,
    // The compiler has done its work, and must not run again because of an error of ours.
    inspect: (produced) =>
      identified(produced).catch((error: unknown) => {
        components.log.warn('a result could not be stored', { why: messageOf(error) })
        return UNPROVEN
      }),
  })
  return disturbance ? { ...end, uncached: disturbance } : end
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
