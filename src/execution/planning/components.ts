import type { Random } from '../../base/random.ts'
import type { InputCheckComponents } from '../../cache/inputs/input-check.ts'
import type { Tool } from '../../contract/tool.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { KnownPeer } from '../../scheduler/peers/peer-table.ts'
import type { ToolchainsInUse } from '../../shipping/toolchains-in-use.ts'
import type { Call } from '../calls/call.ts'
import type { CommonComponents } from '../serving/components.ts'

/** What the tools use of a node. */
export interface ToolComponents extends CommonComponents, Pick<InputCheckComponents, 'folderEvents'> {
  /** All planning reads files through it. */
  readonly table: PathTable
  readonly random: Random
  /** The node's view of the file system. A launcher in a container or a sandbox has another. */
  readonly fileView: string

  /** The peers in the mesh, including those that are silent for the moment. */
  readonly peers: () => readonly KnownPeer[]
  /** Undefined unless this node ships its compilers to workers. */
  readonly toolchainsInUse?: Pick<ToolchainsInUse, 'note'> | undefined
}

/** What the scheduler needs to plan calls. */
export interface PlanningComponents extends ToolComponents {
  toolFor(call: Call): Tool
}
