import type { Content } from '../../base/data/content.ts'
import type { PathState } from '../../base/files/path-states.ts'
import type { CheckableFile } from '../../cache/store/blob-store.ts'
import type { StatBatch } from '../../inputs/batch-checks.ts'
import type { FromLauncher, StreamUse } from '../../protocols/launcher-messages.ts'
import type { Suspension } from './suspension.ts'

type Hello = Extract<FromLauncher, { type: 'hello' }>

export type LauncherHello = Omit<Hello, 'pid' | 'constraints'> & {
  /** Set if another program, such as strace or proot, traces the launcher. */
  readonly isTraced?: boolean | undefined
}

export interface ChildRequest {
  readonly argv: readonly string[]
  /** The file to run in place of `argv[0]`. Only a spawner accepts it. */
  readonly executable?: string | undefined
  /** `NAME=value` sets, `NAME` alone unsets. */
  readonly env?: readonly string[]
  readonly stdout: StreamUse
  readonly stderr: StreamUse
  /** The most bytes of stdout and stderr together. A child that prints more is killed. */
  readonly maxBytes: number
  /** Receives all output as it comes. Such a child is not killed for printing too much; only its result lacks the rest. */
  readonly onOutput?: (stream: 'stdout' | 'stderr', bytes: Uint8Array) => void
  /** Kills the child and its descendants when aborted. */
  readonly signal?: AbortSignal
}

export interface ChildResult {
  /** Undefined if a signal ended it, or it was killed for printing too much. */
  readonly exitCode: number | undefined
  readonly signal: number | undefined
  readonly stdout: Uint8Array
  readonly stderr: Uint8Array
  readonly overflowed: boolean
  readonly cpuMs: number
  /** The peak memory of its largest process. Zero or undefined if that is not known. */
  readonly maxRssBytes?: number
  /** Whether `cpuMs` is only the elapsed time. */
  readonly isElapsed?: boolean | undefined
}

/** Why a launcher has abandoned its call, if it went on without the node. */
export const GAVE_UP = new Error('the launcher gave up on the node')

/** The commands that the agent can give to one launcher. Once it is gone, every command that waits for it rejects. */
export interface LauncherConnection {
  readonly hello: LauncherHello
  /** Aborted when the launcher has exited, was interrupted, or has fallen back to the local compiler by itself. */
  readonly closed: AbortSignal
  /** Waits for this call's turn on the main thread. It precedes long work that many calls may reach at once. */
  readonly timeSlice?: (() => Promise<void>) | undefined
  /** The calls of all launchers that wait for such a slice. */
  readonly arrivals?: { readonly waiting: number; batch(): Promise<void> } | undefined
  /** Aborted just before `closed`, unless the launcher ended on command. */
  readonly abandoned?: AbortSignal | undefined
  /** Undefined on Windows. */
  readonly pid?: number | undefined
  /** Undefined on Windows. */
  readonly constraints?: Hello['constraints'] | undefined
  /** Undefined if the launcher cannot be watched. */
  readonly suspension?: Suspension | undefined
  /** Has the launcher call `lstat`, in its own view of the files. Undefined if it cannot. */
  readonly statBatch?: StatBatch | undefined
  /** Set if it only keeps its commands, and writes no file. */
  readonly isRecording?: boolean
  /** The files that it has been told to write and holds back, as the launcher of a part does. */
  readonly heldFiles?: ReadonlyMap<string, Uint8Array> | undefined
  /** Runs a child of the launcher. Undefined when it could not be started. */
  run(request: ChildRequest): Promise<ChildResult | undefined>
  /** Whether the launcher finds the same files at these paths as the node did. */
  sees(pathStates: readonly PathState[]): Promise<boolean>
  /** Has the launcher `exec` a program. Resolves when that program has exited. */
  become(argv: readonly string[]): Promise<void>
  /** Has a launcher whose hello names an option set try its records again. It connects anew if they fail. */
  sendBack?(): void
  /**
   * Writes a file under a temporary name, until `commit` or `exit` renames it. `from` is a file with the same bytes to
   * copy.
   */
  write(path: string, mode: number, content: Content, from?: CheckableFile): Promise<void>
  commit(): void
  /** Names a file, or a directory of files, to be removed when the launcher ends. */
  temporary(path: string): void
  print(stream: 'stdout' | 'stderr', text: string | Uint8Array): void
  /** Shows now what was printed. If the launcher loses the agent later, it runs `fallback` in place of the call. */
  flush?(fallback: readonly string[]): void
  /**
   * Ends the launcher. False if a file could not be written: nothing was printed then, and another command may follow.
   */
  exit(code: number): Promise<boolean>
}

/** Whether a user would see in which order a command wrote to its two streams. A result does not record that. */
export function showsOrder(
  { streamsAreSeparate }: LauncherHello,
  { stdout, stderr }: Readonly<Record<'stdout' | 'stderr', { readonly length: number }>>,
): boolean {
  return !streamsAreSeparate && stdout.length > 0 && stderr.length > 0
}

/** Prints what a compiler printed, and then our own note, if there is one. */
export function printAll(
  launcher: Pick<LauncherConnection, 'print'>,
  { stdout, stderr }: Pick<ChildResult, 'stdout' | 'stderr'>,
  note?: string,
): void {
  if (stdout.length > 0) launcher.print('stdout', stdout)
  if (stderr.length > 0) launcher.print('stderr', stderr)
  if (note !== undefined) launcher.print('stderr', note)
}
