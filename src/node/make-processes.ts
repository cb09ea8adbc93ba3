import { existsSync } from 'node:fs'
import { Spawners } from '../agent/spawners.ts'
import { createRunInNode, queriesThrough, type RunInNode } from '../execution/executors/run-in-node.ts'
import { type ToolchainProcesses, toolchainProcessesUntil } from '../toolchain/toolchain-process.ts'
import type { NodeBasics } from './node-basics.ts'

/** How the node starts programs of its own. */
export interface Processes {
  readonly runInNode: RunInNode
  /** Runs compiler queries, which are killed when `stopping` is aborted. */
  queriesUntil(stopping: AbortSignal): ToolchainProcesses
}

/** Only the native launcher for POSIX systems can spawn programs for the node. Without it, the node starts them itself. */
export function makeProcesses({ clock, stops }: NodeBasics, launcher: string | undefined): Processes {
  if (process.platform === 'win32' || launcher === undefined || !existsSync(launcher))
    return { runInNode: createRunInNode({ clock }), queriesUntil: toolchainProcessesUntil }
  const spawners = new Spawners({ launcherPath: launcher })
  stops.add(() => spawners.stop())
  const runInNode = spawners.run
  return { runInNode, queriesUntil: (stopping) => queriesThrough({ clock, runInNode }, stopping) }
}
