import { PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import { messageOf } from '../../base/errors.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { STDOUT_NAME } from '../../base/paths/file-name.ts'
import { withStdoutAsOutput } from '../../cache/compile-result.ts'
import { UNPROVEN, type Uncached } from '../../cache/uncached.ts'
import type { Job, OutputMemory, Produced, Writing } from '../../contract/action.ts'
import type { RunChanges } from '../../contract/local-run.ts'
import type { ChildRequest, ChildResult, LauncherConnection } from '../calls/launcher-connection.ts'
import type { ServingComponents } from './components.ts'
import { reserveForOutputs, watchOutputs } from './pending-outputs.ts'

// Every local run whose result is wanted goes through this file: a call's own compile, a guess, a compile on save, a spot
// check and the second opinion of `--verify`. They differ only in who starts the command, and in where it writes.
//
// A file counts as an output only if this run wrote it: it has changed since the run began, and no other call may write it.
// It is read before the launcher exits, because the build's next step may change it. Nothing here prints or stores.

export interface CaptureInit extends Pick<ChildRequest, 'argv'> {
  readonly start: LauncherConnection['run']
  /** Where `argv` writes the action's outputs, if it was changed to write them elsewhere. */
  readonly redirectedPaths?: readonly string[] | undefined
  /** The claim on the outputs, if other calls could write them too. */
  readonly writing?: Writing
  readonly memory?: OutputMemory | undefined
  readonly onOutput?: ChildRequest['onOutput'] | undefined
}

export interface Captured {
  readonly child: ChildResult
  readonly wallMs: number
  /** Undefined if the command was killed or printed too much, or if it is unclear what it wrote. */
  readonly produced: Produced | undefined
}

/** Runs a job's command, and collects its result. Undefined if it could not be started. */
export async function captureRun(
  { clock, treeFiles }: Pick<ServingComponents, 'clock' | 'treeFiles'>,
  { call, action, policy, steps: { reader } }: Job,
  { argv, start, redirectedPaths, writing, memory, onOutput }: CaptureInit,
  changes: RunChanges,
  signal: AbortSignal,
): Promise<Captured | undefined> {
  const { cwd } = call.hello
  const { outputs: all } = action.command
  const names = redirectedPaths ? all : all.filter((name) => name !== STDOUT_NAME)
  const paths = redirectedPaths ?? action.localOutputs ?? names
  const freshOutputs = watchOutputs(treeFiles, cwd, paths, call.began.wallTime, names, policy.cache?.outputMaxBytes)
  const streams = { stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES } as const
  const request = { argv: changes.command?.(argv) ?? argv, ...streams, ...(onOutput && { onOutput }) }
  const begun = clock.now()
  const run = changes.terminal ? withTerminal(start, changes.terminal) : start
  const child = await (changes.start ? changes.start(request, run) : run(request))
  if (child === undefined) return undefined
  const { exitCode, stdout, stderr, cpuMs: costMs } = child
  const unclear = { child, wallMs: clock.now() - begun, produced: undefined }
  if (exitCode === undefined || child.overflowed) return unclear
  if (exitCode === 0 && !(await reserveForOutputs({ files: treeFiles, memory }, cwd, paths, signal))) return unclear
  const read = () => (exitCode === 0 || policy.cache?.isProbe ? freshOutputs(exitCode) : new Map<string, Uint8Array>())
  const outputs = writing ? writing.unlessShared(read) : read()
  if (outputs === undefined) return unclear
  const made = { outputs, stdout, stderr, costMs }
  const result = redirectedPaths ? made : withStdoutAsOutput(all, made)
  return { ...unclear, produced: { result, exitCode, format: reader.ownFormat ?? PLAIN_FORMAT, readFrom: 'files' } }
}

/** Has the tool complete a captured result, or gives a reason not to store it. */
export async function inspected(
  { log }: Pick<ServingComponents, 'log'>,
  { steps: { reader } }: Job,
  produced: Produced,
  { inspect }: RunChanges,
): Promise<Produced | Uncached> {
  const { exitCode, result } = produced
  // Diagnostics from a translation that other machines lack are not for them. Failures stay on this machine anyway.
  const mayShare =
    exitCode !== 0 ||
    result.stderr.length === 0 ||
    reader.format === undefined ||
    (await reader.isCommon(result.stderr))
  // The command has done its work, and must not run again because of an error of ours.
  const completed = await (inspect?.(produced) ?? Promise.resolve(produced)).catch((error: unknown) => {
    log.warn('a result could not be stored', { why: messageOf(error) })
    return UNPROVEN
  })
  return mayShare || 'reason' in completed ? completed : { reason: 'messages-unrepeatable' }
}

/** Mirrored in with-terminal.c. */
const EXIT_NOT_CAPTURED = 125

function withTerminal(
  start: CaptureInit['start'],
  { program, columns }: NonNullable<RunChanges['terminal']>,
): CaptureInit['start'] {
  return async (request) => {
    const child = await start({ ...request, argv: [program, columns, ...request.argv] })
    return child?.exitCode === EXIT_NOT_CAPTURED ? undefined : child
  }
}
