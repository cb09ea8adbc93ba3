import { existsSync } from 'node:fs'
import { Spawners } from '../agent/spawners.ts'
import { createRunInNode, queriesThrough, type RunInNode } from '../execution/serving/run-in-node.ts'
import { type ToolchainProcesses, toolchainProcessesUntil } from '../toolchain/toolchain-process.ts'
import type { NodeBasics } from './node-basics.ts'

/** How the node starts programs of its own. */
export interface Processes {
  readonly runInNode: RunInNode
  /** The same at low priority. */
  readonly runInBackground: RunInNode
  /** Runs compiler queries, which are killed when `stopping` is aborted. */
  queriesUntil(stopping: AbortSignal): ToolchainProcesses
}

/** Only the native launcher for POSIX systems can spawn programs for the node. Without it, the node starts them itself. */
export function makeProcesses({ clock, stops }: NodeBasics, launcher: string | undefined): Processes {
  if (process.platform === 'win32' || launcher === undefined || !existsSync(launcher))
    return {
      runInNode: createRunInNode({ clock }),
      runInBackground: createRunInNode({ clock }, 'low'),
      queriesUntil: toolchainProcessesUntil,
    }
  const spawners = new Spawners({ launcherPath: launcher })
  const background = new Spawners({ launcherPath: launcher }, 'low')
  for (const each of [spawners, background]) stops.add(() => each.stop())
  const runInNode = spawners.run
  return {
    runInNode,
    runInBackground: background.run,
    queriesUntil: (stopping) => queriesThrough({ clock, runInNode }, stopping),
  }
}
