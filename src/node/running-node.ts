import type { BuildStarter } from '../agent/build-launcher.ts'
import type { NodeStatus } from '../status/snapshot.ts'
import type { MembershipInit } from './make-membership.ts'
import type { Answers, BasicsInit } from './node-basics.ts'

export interface NodeInit extends BasicsInit {
  /** Path of the native sandbox helper; it may be absent. */
  readonly sandboxHelper: string
  /** Path of the library that follows compiler wrappers; it may be absent. */
  readonly followLibrary?: string
  /** The native launcher, which links start instead of the compiler. */
  readonly launcher?: string
  /** Directory of the web page's files; it may be absent. */
  readonly pageFolder: string
  /** Whether the node may exit, to be restarted with a new identity, if another machine has the same identity. */
  readonly renewsIdentity: boolean
  readonly builds: BuildStarter
  readonly membership: MembershipInit
  /** Handlers for local requests that concern the process around the node. */
  readonly answers?: Answers
}

/** Why a node exited by itself. After `renewed` it is restarted. */
export type NodeEnding = 'done' | 'renewed'

/** Handle of a started node. */
export interface RunningNode {
  /** The bound mesh and HTTP ports. They differ from the configured ones if those were taken. A node that stays off the network has the mesh port 0. */
  readonly port: number
  readonly httpPort: number
  readonly meshKey: Uint8Array
  /** The status that the node reports over its socket. */
  status(): NodeStatus
  /** Resolves when the node is asked to stop, or has been idle for the configured time. */
  readonly idle: Promise<NodeEnding>
  /** Resolves when a rotation has stored a new mesh key, with static peers to add. The node must then be restarted. */
  readonly rekeyed: Promise<readonly string[]>
  /** Applies the settings that may change while it runs. */
  settingsChanged(): void
  /** Stops every component. Safe to call twice. */
  stop(): Promise<void>
  /** After `stop`, lets launchers start known builds by themselves. */
  leaveToLaunchers(): void
}
