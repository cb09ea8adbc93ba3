import { runToEnd } from '../../base/child-processes.ts'
import type { Clock } from '../../base/clock.ts'
import type { ChildRequest, ChildResult } from '../calls/launcher-connection.ts'

export interface RunInNodeInit {
  readonly cwd: string
  /** `NAME=value` pairs. */
  readonly env: readonly string[]
  /** The most bytes of each output stream. */
  readonly maxBytes: number
  /** Only `Spawners` support it. */
  readonly onOutput?: NonNullable<ChildRequest['onOutput']>
}

/** Runs a program as the node's own child, where there is no launcher to do it. Undefined if it could not be started. */
export type RunInNode = (
  argv: readonly string[],
  init: RunInNodeInit,
  signal: AbortSignal,
) => Promise<ChildResult | undefined>

/** Node does not report a child's CPU time, so the elapsed time stands for it. */
export function createRunInNode({ clock }: { readonly clock: Clock }): RunInNode {
  return async (argv, { cwd, env: variables, maxBytes }, signal) => {
    const begun = clock.now()
    const env = Object.fromEntries(variables.map((variable) => variable.split(/(?<=.)=(.*)/s, 2)))
    const { error, ...output } = await runToEnd(argv, { cwd, env, signal, maxBuffer: maxBytes })
    const overflowed = error?.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER'
    const isKnown = output.exitCode !== undefined || overflowed
    return isKnown
      ? { ...output, signal: undefined, overflowed, cpuMs: clock.now() - begun, isElapsed: true }
      : undefined
  }
}
