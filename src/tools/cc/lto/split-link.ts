import type { Slot } from '../../../base/async/slots.ts'
import type { StepServer } from '../../../contract/local-run.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { Dispatcher } from '../../../scheduler/placing/dispatcher.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CcComponents } from '../components.ts'

/** A running link that calls the launcher in place of the compiler. These inner calls bring its code generation to the agent. */
export interface SplitLink extends Required<Pick<StepServer, 'serve' | 'end'>> {
  /** The program that inner calls are meant for. Their launchers become it if the node is lost. */
  readonly compiler: string
  /** The command to run in place of `argv`. */
  command(argv: readonly string[]): readonly string[]
}

export interface LinkInit {
  readonly call: Call
  readonly toolchain: Toolchain
  /** With response files expanded. */
  readonly args: readonly string[]
  /** The path of the native launcher. */
  readonly launcherPath: string
  /** The link's local slot. It must be released before the link's jobs wait for slots. */
  readonly slot: Slot
}

export interface LtoComponents extends CcComponents {
  readonly dispatcher: Pick<Dispatcher, 'slotsFor'>
}
