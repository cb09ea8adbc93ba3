import { asBuffer } from '../../../base/data/bytes.ts'
import { messageOf } from '../../../base/errors.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { UNPROVEN, type Uncached } from '../../../cache/uncached.ts'
import type { Produced } from '../../../contract/action.ts'
import type { LocalEnd, LocalRunner } from '../../../contract/local-run.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import { LOG_MAX_BYTES, type ObserverLog, parseLog } from '../../../observer/observer-log.ts'
import type { Observation, ObservedAction } from './observed-action.ts'
import { PLUGIN_TRAPS, TERMINAL_QUERY } from './observed-code.ts'
import type { ObservedCommand, ObservingComponents } from './observed-command.ts'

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
  const { compiler, calledAs = compiler, cwd } = observed.command.call.hello
  let seen: Observation | Uncached = UNPROVEN
  let disturbance: Uncached | undefined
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
      const child = await start({ ...request, argv, env: [...env, PLUGIN_TRAPS] })
      const log = parseLog(table.read(path, LOG_MAX_BYTES) ?? new Uint8Array(), cwd)
      seen = observed.examine(log)
      disturbance = child && disturbanceOf(observed.command, child, log)
      return disturbance ? undefined : child
    },
    // The compiler has done its work, and must not run again because of an error of ours.
    inspect: (produced) =>
      identified(produced).catch((error: unknown) => {
        components.log.warn('a result could not be stored', { why: messageOf(error) })
        return UNPROVEN
      }),
  })
  return disturbance ? { ...end, uncached: disturbance } : end
}

/** How observing may have changed a run. The launcher then discards its messages, and runs the command plainly. */
function disturbanceOf(
  { call, mayStart }: ObservedCommand,
  { exitCode, stderr }: ChildResult,
  { accesses, usedImports }: ObserverLog,
): Uncached | undefined {
  if (call.hello.stderrIsTerminal && usedImports.includes(TERMINAL_QUERY)) return { reason: 'terminal' }
  if (/observe\.so|LD_PRELOAD/.test(asBuffer(stderr).toString())) return { reason: 'unobserved' }
  if (exitCode === 0) return undefined
  // A traced program can neither trace another one nor gain privileges.
  const isUnusual = accesses
    .slice(1)
    .some(({ kind, path }) => kind === 'other-call' || (kind === 'execute' && !mayStart(path)))
  return isUnusual ? { reason: 'unobserved' } : undefined
}
