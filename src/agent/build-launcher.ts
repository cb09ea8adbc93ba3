import type { LauncherConnection } from '../execution/calls/launcher-connection.ts'

/**
 * A launcher that was called for a whole build. It runs the command that it is sent, and exits as that command does.
 */
export interface BuildLauncher
  extends Pick<LauncherConnection, 'hello' | 'closed' | 'run' | 'print' | 'exit' | 'constraints' | 'suspension'> {
  /** Whether it has a terminal for the progress line. */
  readonly hasScreen: boolean
  /** Shows the build's progress. */
  show(text: string): void
}

/** Starts a build without a new Node process, by repeating how `hgbuild` started the same build before. */
export interface BuildStarter {
  /** Records how `hgbuild` has just started a build. */
  remember(build: unknown): void
  /** Starts a recorded build again. Sends the launcher nothing if the build is new or anything has changed. */
  serve(launcher: BuildLauncher, answer: (name: string, args: unknown) => Promise<unknown>): Promise<void>
  /** The builds that launchers may start without a node, if there are any. `settings` are the node's `settingsOfRecords`. */
  forLaunchers(settings: string): Uint8Array | undefined
  /** Saves the records. */
  stop(): Promise<void>
}
