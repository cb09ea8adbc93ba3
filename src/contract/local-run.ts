import type { Slot } from '../base/async/slots.ts'
import type { Uncached } from '../cache/uncached.ts'
import type { LauncherCall } from '../execution/calls/call.ts'
import type { ChildRequest, ChildResult, LauncherConnection } from '../execution/calls/launcher-connection.ts'
import type { Finished, Produced, Writing } from './action.ts'
import type { RunPart } from './tool.ts'

/** Runs a call on this machine in place of `runner.run()`, and usually calls that with some changes. */
export type RunLocally = (runner: LocalRunner, steps: Steps) => Promise<LocalEnd>

/** Runs one call's command: through its launcher, or as the node's own child if it has none. */
export interface LocalRunner {
  /** Whether the result is collected. Otherwise the launcher becomes the command. */
  readonly captures: boolean
  /** Runs the command, and collects its result if it `captures`. Call it at most once. */
  run(changes?: RunChanges): Promise<LocalEnd>
  /** The call's claim on its outputs. Undefined without a launcher. */
  readonly writing?: Writing
}

export interface RunChanges {
  /** The command to run in place of `argv`, whether it is captured or not. */
  command?(argv: readonly string[]): readonly string[]
  /** Starts the captured child. It may change the request's arguments and variables, or start it more than once. */
  start?(request: ChildRequest, start: LauncherConnection['run']): Promise<ChildResult | undefined>
  /** Gives the captured child a pseudo-terminal, through this build of with-terminal.c. */
  readonly terminal?: { readonly program: string; readonly columns: string } | undefined
  /** For a command that may do more than write its outputs: whether it has. It is then not run again for its messages. */
  hadEffect?(): boolean
  /** For messages that cannot wait: shows them as they come. The runner then prints nothing, and never repeats the run. */
  readonly showOutput?: ChildRequest['onOutput']
  /** Completes a captured result before the launcher ends, or gives a reason not to store it. */
  inspect?(produced: Produced): Promise<Produced | Uncached>
}

/** `place` is set if the run has shown a better reason than the plan had. */
export type LocalEnd = Partial<Pick<Finished, 'exitCode' | 'place' | 'uncached'>>

/** Lets a running command call the launcher for its own steps. */
export interface Steps {
  /** The command's local slot. It must be released before a step waits for one. */
  readonly slot: Slot
  /** Routes inner calls to `server` until the run ends. Returns the `NAME=value` that they need in their environment. */
  accept(server: StepServer): string
}

export interface StepServer {
  /** Serves one inner call, and ends its launcher. */
  serve(inner: LauncherCall, run: RunPart): Promise<void>
  /** Set if the steps read temporary files that were made from these. A step is then private whenever its parent is. */
  readonly origins?: readonly string[]
  /** Called when the command has ended. Never rejects. */
  end?(): Promise<void>
}
