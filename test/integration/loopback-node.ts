import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isNodeStatus, type NodeStatus } from '../../src/status/snapshot.ts'
import { type Running, startCommand } from '../lab/command.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { makeMember } from '../lab/mesh-member.ts'
import { askNode, nodesReady } from '../lab/nodes.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'

const BIN = join(import.meta.dirname, '../../bin')
/** Longer than any file of tests takes. */
const RUN_MAX_MS = 1_800_000

/** A node on this machine's loopback, on ports of its own. */
export interface LoopbackNode {
  /** With which commands speak to it. */
  readonly env: Readonly<Record<string, string>>
  readonly running: Running
  readonly status: NodeStatus
}

export interface LoopbackNodeInit {
  readonly others?: readonly LoopbackNode[]
  readonly flags?: readonly string[]
  /** A command that starts the node, such as `unshare`. */
  readonly prefix?: readonly string[]
  readonly meshKey?: string
  /** The `bin` directory of another version. */
  readonly bin?: string
  /** After this time the node is killed. */
  readonly runMaxMs?: number
}

/** Starts one with its state in `folder`, as a peer of `others`. Returns once they are all ready. */
export async function startLoopbackNode(
  folder: string,
  name: string,
  { others = [], flags = [], prefix = [], meshKey, bin = BIN, runMaxMs = RUN_MAX_MS }: LoopbackNodeInit = {},
): Promise<LoopbackNode> {
  const home = join(folder, name)
  makeMember(home)
  bringKnownCompilers(home)
  if (meshKey !== undefined) writeFileSync(join(home, 'mesh.key'), meshKey, { mode: 0o600 })
  const env = { ...machineEnvironment(), HG_HOME: home, HG_PORT: '0', HG_HTTP_PORT: '0', HG_MDNS: 'off' }
  const peers = others.flatMap(({ status }) => ['--peer', `127.0.0.1:${status.port}`])
  const argv = [...prefix, join(bin, 'hg'), 'node', 'start', '--name', name, ...peers, ...flags]
  const running = startCommand(argv, { env, log: join(folder, `${name}.log`), timeoutMs: runMaxMs })
  try {
    await nodesReady(home, ...others.filter((other) => other.running.alive()))
    return { env, running, status: await askNode(home, 'status', isNodeStatus) }
  } catch (error) {
    running.kill('SIGKILL')
    throw error
  }
}

/** Ends nodes, and resolves when they have ended. */
export async function stopLoopbackNodes(nodes: readonly LoopbackNode[]): Promise<void> {
  for (const { running } of nodes) running.kill('SIGTERM')
  await Promise.all(nodes.map(({ running }) => running.ended))
}
