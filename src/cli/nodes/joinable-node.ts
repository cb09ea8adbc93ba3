import { existsSync } from 'node:fs'
import { HybridgridError } from '../../base/errors.ts'
import { userId } from '../../base/system/user-id.ts'
import { keyLocation, meshKeyFile } from '../../node/settings/key-location.ts'
import { isNodeStatus, type NodeStatus } from '../../status/snapshot.ts'
import { type AskAgent, agentOf } from '../agent-client.ts'
import type { Context } from '../command.ts'
import { answered, CommandError, commandFailed, EXIT } from '../exit-codes.ts'
import { localServicePlan } from '../service/service.ts'
import { startDetached, untilReady } from './detach.ts'
import { otherOwner, ownerMarker } from './directory-owner.ts'
import { applyKeyChange, isKeyChangeAnswer, isMeshSetup, type KeyChange, type MeshSetup } from './key-change.ts'
import { nodeSettings } from './node-settings.ts'
import { processAlive } from './processes.ts'
import { startingNode } from './starting-node.ts'

/** This machine's node, running or not, as `hg mesh invite` and `hg mesh join` see it. */
export interface JoinableNode extends MeshSetup {
  readonly ask: AskAgent
  /** Applies the change, and resolves once the node is on the network with the key. */
  connect(change: KeyChange): Promise<NodeStatus>
}

/** Finds the node that is to invite or join others: the user's own or, for root, the system service. Changes no key. */
export async function joinableNode(context: Context): Promise<JoinableNode> {
  const status = await ownStatus(context)
  const serviceDirectory = context.env.HG_HOME ? undefined : systemServiceDirectory(context)
  if (serviceDirectory !== undefined) {
    const ask = agentOf(serviceDirectory, context.clock)
    const service = userId() === 0 ? await ask('status', isNodeStatus) : undefined
    if (service !== undefined) return runningNode({ ...context, ask })
    const hint = userId() === 0 ? 'start the service, then try again' : 'run this command with sudo'
    if (status === undefined) throw commandFailed('this machine’s node is a system service', hint)
    context.terminal.err(`warning: the system service has its own mesh key and is not changed\n  hint: ${hint}\n`)
  }
  if (status === undefined) return stoppedNode(context)
  const { meshKey: configured } = await nodeSettings({}, context)
  const node = await runningNode(context)
  if ([undefined, node.file, meshKeyFile(context.stateDirectory)].includes(configured)) return node
  throw commandFailed(`node ${status.name} was not started with the key ${configured}`, RESTART_HINT)
}

const RESTART_HINT = 'restart it (`hg node stop`, `hg node start`), then try again'

/** The status of the user's own node. One that is starting may have looked for its key already, so it is awaited. */
async function ownStatus(context: Context): Promise<NodeStatus | undefined> {
  for (;;) {
    const status = await context.ask('status', isNodeStatus)
    if (status !== undefined || (await startingNode(context)) === undefined) return status
    await context.clock.sleep(POLL_MS, context.interrupted)
  }
}

const POLL_MS = 50

function systemServiceDirectory(context: Context): string | undefined {
  const plan = localServicePlan(context, 'system')
  return plan !== undefined && existsSync(plan.file) ? plan.variables.HG_HOME : undefined
}

/** The node restarts inside its own process, so it keeps its flags, its terminal and its service manager. */
export async function runningNode(context: Context): Promise<JoinableNode> {
  const { ask } = context
  const setup = answered(await ask('mesh-setup', isMeshSetup))
  const connect = async (change: KeyChange) => {
    const before = await ask('status', isNodeStatus)
    const answer = await ask('change-key', isKeyChangeAnswer, change)
    if (before === undefined || answer === undefined) return (await stoppedNode(context)).connect(change)
    if (answer.problem !== null) throw new HybridgridError({ code: 'MESH_KEY_UNCHANGED' }, answer.problem)
    return answer.restarts ? untilRestarted(context, before) : before
  }
  return { ...setup, ask, connect }
}

/** Waits until a node that is about to restart within its process is ready again. */
export async function untilRestarted(context: Context, before: NodeStatus): Promise<NodeStatus> {
  const { clock, interrupted } = context
  const onPoll = () => {
    if (processAlive(before.pid)) return
    throw new CommandError(EXIT.notStarted, 'the node ended instead of restarting', 'see `hg node logs`')
  }
  for (;;) {
    const after = await untilReady(context, before.pid, onPoll, interrupted)
    if (after.startedAt !== before.startedAt) return after
    await clock.sleep(POLL_MS, interrupted)
  }
}

/** The key is written before the node starts, which saves a restart. */
async function stoppedNode(context: Context): Promise<JoinableNode> {
  const { ask, stateDirectory, terminal, interrupted } = context
  if (otherOwner(ownerMarker(stateDirectory)) !== undefined && existsSync(ownerMarker(stateDirectory))) {
    throw commandFailed(`${stateDirectory} belongs to another user`, 'run this command as that user')
  }
  const settings = await nodeSettings({}, context)
  const location = keyLocation(stateDirectory, settings)
  const connect = async (change: KeyChange) => {
    await applyKeyChange(context, settings, change)
    terminal.err('starting a node\n')
    const peers = change.peer === undefined ? [] : [...new Set([...settings.peers, change.peer])]
    const waiting = (pid: number) => terminal.err(`waiting for the node (process ${pid}) to become ready\n`)
    const flags = ['--by-hand', ...peers.flatMap((peer) => ['--peer', peer])]
    return startDetached(context, { ...context, flags, waiting }, interrupted)
  }
  return { ...location, ask, name: settings.name, mdns: settings.mdns, peers: settings.peers, connect }
}
