import { setPriority } from 'node:os'
import { isAbsolute } from 'node:path'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { PEER_COMPILE_NICE, TOOLCHAIN_ANSWER_MAX_BYTES, TOOLCHAIN_QUERY_MS } from '../../base/limits/limits.ts'
import { runToEnd } from '../../base/system/child-processes.ts'
import { type ToolchainProcesses, toolchainProcessesUntil } from '../../toolchain/toolchain-process.ts'
import type { ChildRequest, ChildResult } from '../calls/launcher-connection.ts'

export interface RunInNodeInit {
  readonly cwd: string
  /** `NAME=value` pairs. */
  readonly env: readonly string[]
  /** The most bytes of each output stream. */
  readonly maxBytes: number
  /** The file that `argv[0]` resolves to. `Spawners` run it even if a symlink on the way changes meanwhile. */
  readonly executable?: string | undefined
  /** Only `Spawners` support it. */
  readonly onOutput?: NonNullable<ChildRequest['onOutput']>
}

/** Runs a program as the node's own child, where there is no launcher to do it. Undefined if it could not be started. */
export type RunInNode = (
  argv: readonly string[],
  init: RunInNodeInit,
  signal: AbortSignal,
) => Promise<ChildResult | undefined>

export type ProcessPriority = 'normal' | 'low'

/** Node does not report a child's CPU time, so the elapsed time stands for it. */
export function createRunInNode({ clock }: { readonly clock: Clock }, priority: ProcessPriority = 'normal'): RunInNode {
  const onStart = (pid: number) => priority === 'low' && ifThere(() => setPriority(pid, PEER_COMPILE_NICE))
  return async (argv, { cwd, env: variables, maxBytes }, signal) => {
    const begun = clock.now()
    const env = Object.fromEntries(variables.map((variable) => variable.split(/(?<=.)=(.*)/s, 2)))
    const { error, ...output } = await runToEnd(argv, { cwd, env, signal, maxBuffer: maxBytes }, onStart)
    const overflowed = error?.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER'
    const isKnown = output.exitCode !== undefined || overflowed
    return isKnown
      ? { ...output, signal: undefined, overflowed, cpuMs: clock.now() - begun, isElapsed: true }
      : undefined
  }
}

/**
 * Runs compiler queries through `runInNode`, because forking the node blocks it for longer than most queries take. The node
 * still starts a program that has to be found in PATH, or that `runInNode` cannot start, such as a script without `#!`.
 */
export function queriesThrough(
  { clock, runInNode }: { readonly clock: Clock; readonly runInNode: RunInNode },
  stopping: AbortSignal,
): ToolchainProcesses {
  const forking = toolchainProcessesUntil(stopping)
  return {
    async ask(argv, init) {
      if (!isAbsolute(argv[0] ?? '')) return forking.ask(argv, init)
      const { cwd, withinMs = TOOLCHAIN_QUERY_MS, maxBytes = TOOLCHAIN_ANSWER_MAX_BYTES, runUnder = [] } = init
      const env = Object.entries(init.env).map((variable) => variable.join('='))
      const run = (signal: AbortSignal) =>
        runInNode([...runUnder, ...argv], { cwd, env, maxBytes, executable: init.executable }, signal)
      const child = await withDeadline(clock, withinMs, stopping, run).catch(() => 'given-up' as const)
      if (child === undefined) return forking.ask(argv, init)
      if (child === 'given-up' || child.exitCode === undefined) return undefined
      const [stdout = '', stderr = ''] = [child.stdout, child.stderr].map((bytes) => Buffer.from(bytes).toString())
      return { exitCode: child.exitCode, stdout, stderr }
    },
  }
}
