import type { Slot } from '../../base/slots.ts'
import type { LtoCompilers } from '../../compiler/lto/lto-compilers.ts'
import type { Toolchain } from '../../compiler/toolchain/toolchain.ts'
import type { LauncherConnection } from '../agent/launcher-connection.ts'
import type { Call } from '../execution/call.ts'
import type { Dispatcher } from '../placing/dispatcher.ts'
import type { Planned, ToolComponents, Untouched } from '../tools/tool.ts'

/** A running link whose code generation comes to the agent as calls of the launcher, which stands in for the compiler. */
export interface SplitLink {
  /** The command that runs the link `argv` with stand-ins. */
  command(argv: readonly string[]): readonly string[]
  /** The program that stand-ins call for, and become if the node is lost. */
  readonly compiler: string
  /** Serves one stand-in, and ends its launcher. */
  serve(standIn: LauncherCall, run: RunJob): Promise<void>
  /** The link has ended. Stops its jobs and removes their files. Never rejects. */
  end(): Promise<void>
}

export type LauncherCall = Call & { readonly launcher: LauncherConnection }

/** Runs a plan as the agent does for any call, and adds it to the job log. */
export type RunJob = (call: LauncherCall, planned: Planned | Untouched) => Promise<void>

export interface LinkInit {
  readonly call: Call
  readonly toolchain: Toolchain
  /** With response files expanded. */
  readonly args: readonly string[]
  /** The path of the native launcher. */
  readonly standIn: string
  /** The link's local slot. It must be released before the link's jobs wait for slots. */
  readonly slot: Slot
}

export interface LinkComponents extends ToolComponents {
  readonly dispatcher: Pick<Dispatcher, 'slotsFor'>
  readonly ltoCompilers: Pick<LtoCompilers, 'digestOf' | 'prepare'>
}

/** Returns undefined for a link that has to run untouched. */
export type Splitter = (
  components: LinkComponents,
  init: LinkInit,
) => Promise<SplitLink | undefined> | SplitLink | undefined
