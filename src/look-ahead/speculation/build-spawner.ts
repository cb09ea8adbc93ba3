import { once } from 'node:events'
import { untilAborted } from '../../base/async/until-aborted.ts'
import type { Call, RunForGuess } from '../../execution/calls/call.ts'
import type { LauncherConnection } from '../../execution/calls/launcher-connection.ts'

export type SpawnerConnection = Pick<LauncherConnection, 'run' | 'closed' | 'constraints' | 'suspension'>

const SUSPENDED = new Error('the build is suspended')

/**
 * Runs the local programs of one build's guesses. It is a launcher that `hgbuild` starts beside the build, so they
 * inherit whatever binds the build, and Ctrl-Z stops them too.
 */
export class BuildSpawner {
  #launcher: SpawnerConnection | undefined

  /** Resolves when it is gone, or `stopping` is aborted. */
  async serve(launcher: SpawnerConnection, stopping: AbortSignal): Promise<void> {
    if (this.#launcher !== undefined) return
    this.#launcher = launcher
    const over = AbortSignal.any([launcher.closed, stopping])
    if (!over.aborted) await once(over, 'abort')
    this.#launcher = undefined
  }

  get isSuspended(): boolean {
    return this.#launcher?.suspension?.isSuspended === true
  }

  /** Whether its programs would be bound as this call is. They are not in `hgbuild taskset -c 0 make`. */
  canRunLike({ launcher }: Call): boolean {
    return this.#launcher !== undefined && this.#launcher.constraints?.others === launcher?.constraints?.others
  }

  /** Runs programs under the constraints of this call, or not at all. Undefined on Windows, which has no spawners. */
  runnerLike(call: Call): RunForGuess | undefined {
    const wanted = call.launcher?.constraints
    if (wanted === undefined) return undefined
    return async (argv, { cwd, ...init }, signal) => {
      const launcher = this.#launcher
      if (launcher === undefined || !this.canRunLike(call)) return undefined
      const increment = wanted.niceness - (launcher.constraints?.niceness ?? 0)
      const nice = increment > 0 ? ['nice', '-n', `${increment}`] : []
      // A suspended build may stay so for days, and must not hold the slots of its guesses.
      const suspended = new AbortController()
      const forget = launcher.suspension?.when(true, () => suspended.abort(SUSPENDED))
      const until = AbortSignal.any([signal, suspended.signal])
      try {
        const request = { ...init, argv: [cwd, ...nice, ...argv], stdout: 'send', stderr: 'send' } as const
        const child = await untilAborted(launcher.run({ ...request, signal: until }), suspended.signal)
        return child?.exitCode !== undefined || child?.overflowed ? child : undefined
      } catch {
        return undefined // The build runs the program itself if it needs it.
      } finally {
        forget?.()
      }
    }
  }
}
