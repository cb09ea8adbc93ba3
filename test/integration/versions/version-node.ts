import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { type AskAgent, agentOf } from '../../../src/cli/agent-client.ts'
import type { NodeStatus } from '../../../src/status/snapshot.ts'
import { type CommandResult, runCommand, startCommand } from '../../lab/command.ts'
import { bringKnownCompilers } from '../../lab/known-compilers.ts'
import { nodeListens } from '../../lab/nodes.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { undo } from '../undo.ts'

/** A node of some version. */
export interface VersionNode {
  readonly home: string
  readonly status: NodeStatus
  readonly ask: AskAgent
  stop(): Promise<void>
}

export const PRESENT = join(import.meta.dirname, '../../..')

/** Ends the nodes of a test run that was killed. */
const IDLE_EXIT_MS = '60000'

/** Starts the node of the package in `program`, on free ports and without mDNS. */
export async function startVersion(
  t: TestContext,
  program: string,
  { home, options = [] }: { readonly home: string; readonly options?: readonly string[] },
): Promise<VersionNode> {
  mkdirSync(home, { recursive: true })
  // A release identifies compilers itself, so that tests notice if its IDs differ from ours.
  if (program === PRESENT) bringKnownCompilers(home)
  const node = startCommand([join(program, 'bin/hg'), 'node', 'start', '--idle-exit-ms', IDLE_EXIT_MS, ...options], {
    env: homeEnvironment(home),
    log: join(home, 'test.log'),
  })
  const stop = async () => {
    node.kill('SIGTERM')
    await node.ended
  }
  undo(t, stop)
  const ask = agentOf(home, systemClock)
  const status = await nodeListens(home)
  return { home, status, ask, stop }
}

/** Runs `hg` or `hgbuild` of the package in `program` at the node with this state folder. */
export function runVersion(
  program: string,
  words: readonly [program: 'hg' | 'hgbuild', ...args: string[]],
  { home, cwd = home }: { readonly home: string; readonly cwd?: string },
): Promise<CommandResult> {
  const [name, ...args] = words
  return runCommand([join(program, 'bin', name), ...args], { cwd, env: homeEnvironment(home) })
}

/** Of programs that are to find the node with this state folder. */
function homeEnvironment(home: string): Readonly<Record<string, string>> {
  return { ...machineEnvironment(), HG_HOME: home, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
}
