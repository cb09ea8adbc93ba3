import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { userId } from '../../base/system/user-id.ts'
import { isNodeStatus, type NodeStatus } from '../../status/snapshot.ts'
import type { NodeClient } from '../agent-client.ts'
import { CommandError, EXIT, type ExitCode } from '../exit-codes.ts'
import { programCommand } from '../package-folder.ts'
import { logFile, makeStateDirectory } from './state-directory.ts'

export interface DetachInit {
  readonly stateDirectory: string
  readonly env: NodeJS.ProcessEnv
  /** Arguments for `hg node start`. Relative paths are resolved against this process's working directory. */
  readonly flags: readonly string[]
  /** Called once if the node takes unusually long to start. */
  readonly waiting: (pid: number) => void
  /** Called once the node's process exists, for work that need not wait until it is ready. */
  readonly meanwhile?: () => void
}

/** When to report a slow start. A Raspberry Pi takes about 5 s. */
const REPORT_AFTER_MS = 5_000
const POLL_MS = 15
/** How many log lines to show for a node that failed to start. */
const TAIL_LINES = 10

/**
 * Starts a node in the background, in its own session and without our descriptors. Resolves once the node is ready,
 * without a timeout; throws `CommandError` with the node's message if it exits. Aborting `signal` ends the wait but not
 * the node.
 */
export async function startDetached(
  components: NodeClient,
  init: DetachInit,
  signal?: AbortSignal,
): Promise<NodeStatus> {
  makeStateDirectory(init.stateDirectory)
  const log = logFile(init.stateDirectory)
  makeFolder(dirname(log), 0o700)
  const logStart = statSync(log, { throwIfNoEntry: false })?.size ?? 0
  const child = spawnNode(log, init)
  let exitCode: number | undefined
  child.once('exit', (code) => (exitCode = code ?? EXIT.failed)).once('error', () => (exitCode = EXIT.failed))
  const reportAt = components.clock.now() + REPORT_AFTER_MS
  let isReported = false
  const onPoll = () => {
    if (exitCode !== undefined) throw notStarted('the node exited during startup', exitCode, log, logStart)
    if (isReported || child.pid === undefined || components.clock.now() < reportAt) return
    init.waiting(child.pid)
    isReported = true
  }
  try {
    init.meanwhile?.()
    return await untilReady(components, child.pid, onPoll, signal)
  } finally {
    child.unref()
  }
}

/** Resolves once the node with this process ID is ready. The callback runs on every poll and may throw. */
export async function untilReady(
  { clock, ask }: NodeClient,
  pid: number | undefined,
  onPoll: () => void,
  signal?: AbortSignal,
): Promise<NodeStatus> {
  for (;;) {
    const status = await ask('status', isNodeStatus).catch(() => undefined) // Not ready yet.
    // The socket opens first and the HTTP port last.
    if (status?.pid === pid && status?.httpPort) return status
    onPoll()
    await clock.sleep(POLL_MS, signal)
  }
}

/** The command that starts a background node. */
export function nodeCommand(flags: readonly string[]): readonly string[] {
  return [...programCommand('hg'), 'node', 'start', '--background', ...flags]
}

function spawnNode(log: string, { stateDirectory, env, flags }: DetachInit): ChildProcess {
  const [program = process.execPath, ...args] = nodeCommand(flags)
  const output = openSync(log, 'a', 0o600)
  try {
    // No `cwd` option: the node can inherit a directory that it may not enter, and soon moves to its state directory.
    return spawn(program, args, {
      // A node outlives fakeroot's daemon, without which that library fails.
      env: { ...env, ...(userId() !== process.geteuid?.() && { LD_PRELOAD: undefined }), HG_HOME: stateDirectory },
      detached: true,
      stdio: ['ignore', output, output],
      windowsHide: true,
    })
  } finally {
    closeSync(output)
  }
}

/** The node's own error message if it logged one, otherwise the end of its log. */
export function notStarted(why: string, code: number | undefined, log: string, logStart: number): CommandError {
  const lines = (ifThere(() => readFileSync(log).subarray(logStart).toString()) ?? '').trimEnd().split('\n')
  const [, message, hint] = /(?:^|\n)error: (.*)\n {2}hint: (.*)/.exec(lines.join('\n')) ?? []
  const exit: ExitCode = code === EXIT.usage || code === EXIT.alreadyRunning ? code : EXIT.notStarted
  if (message !== undefined && hint !== undefined) return new CommandError(exit, message, hint)
  const tail = lines.filter((line) => line !== '').slice(-TAIL_LINES)
  return new CommandError(exit, [why, ...tail].join('\n  | '), `its log is ${log}`)
}
