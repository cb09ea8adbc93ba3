import { nullable, type Shape } from '../../base/data/shape.ts'
import { silentLog } from '../../base/log.ts'
import type { NetworkTrust } from '../../node/networks/network-trust.ts'
import {
  isNetworkChange,
  isNetworkList,
  type NetworkChange,
  type NetworkStatus,
  USE_MESH_KEY,
} from '../../status/networks.ts'
import { type Command, type Context, JSON_FLAG } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { networkName, openMeshLine } from '../network-notices.ts'
import { asDirectoryOwner } from '../nodes/directory-owner.ts'
import { nodeSettings } from '../nodes/node-settings.ts'
import { makeStateDirectory } from '../nodes/state-directory.ts'
import { textTable } from '../terminal/text-table.ts'

const NOTES =
  'NETWORK is an id, interface or subnet from `hg network list`; the default is every network that this machine ' +
  'is on. Without a mesh key, any machine on a trusted network can join the mesh. Elsewhere the node deals only ' +
  'with peers that it has met on a trusted network, and with those named by --peer.'

export const networkTrust: Command = {
  words: ['network', 'trust'],
  summary: 'let the machines on this network join the mesh',
  notes: NOTES,
  argument: '[NETWORK]',
  flags: [],
  run: async ({ argument: name }, context) => {
    const { networks, hasNode } = await change(context, 'trust', name)
    const lasting = networks.filter(({ identified }) => identified)
    if (!hasNode && lasting.length === 0) {
      throw new CommandError(EXIT.failed, 'this network cannot be identified, so it cannot be remembered', USE_MESH_KEY)
    }
    context.terminal.err(`${openMeshLine(hasNode ? networks : lasting)}\n`)
    for (const network of hasNode ? networks : []) {
      if (network.identified || network.subnets.length === 0) continue
      context.terminal.err(
        `${networkName(network)} cannot be identified, so it is trusted only until the node stops; ${USE_MESH_KEY}\n`,
      )
    }
    return EXIT.ok
  },
}

export const networkForget: Command = {
  words: ['network', 'forget'],
  summary: 'stop trusting a network and the peers that were met on it',
  notes: NOTES,
  argument: '[NETWORK]',
  flags: [],
  run: async ({ argument: name }, context) => {
    const { networks } = await change(context, 'forget', name)
    context.terminal.err(`no longer trusted: ${networks.map(networkName).join(', ')}\n`)
    return EXIT.ok
  },
}

export const networkList: Command = {
  words: ['network', 'list'],
  summary: 'list the current and the trusted networks',
  flags: [JSON_FLAG],
  run: async ({ flags }, context) => {
    const { answer: networks } = await askOrRun(context, 'networks', isNetworkList, undefined, async (trust) => {
      await trust.refresh()
      return trust.list()
    })
    context.terminal.out(flags.json === true ? `${JSON.stringify({ networks })}\n` : networkTable(networks))
    return EXIT.ok
  },
}

async function change(
  context: Context,
  verb: 'trust' | 'forget',
  name: string | undefined,
): Promise<Pick<NetworkChange, 'networks'> & { readonly hasNode: boolean }> {
  const { answer, hasNode } = await askOrRun(context, `network-${verb}`, isNetworkChange, name, (trust) =>
    asDirectoryOwner(context.stateDirectory, () => {
      makeStateDirectory(context.stateDirectory)
      return trust[verb](name)
    }),
  )
  if (answer.networks.length === 0) {
    const which = verb === 'trust' ? 'current network' : 'network'
    const problem = name === undefined ? 'this machine is not on a network' : `there is no ${which} named ${name}`
    throw new CommandError(EXIT.failed, problem, '`hg network list` shows the networks')
  }
  if (answer.notSaved !== null) {
    const hint = hasNode ? 'it holds until the node stops; fix this and repeat the command' : 'fix this and try again'
    throw new CommandError(EXIT.failed, `the change cannot be saved: ${answer.notSaved}`, hint)
  }
  return { networks: answer.networks, hasNode }
}

/** Asks the node, which owns the list while it runs without a mesh key. Otherwise works on the stored list. */
async function askOrRun<T>(
  context: Context,
  question: string,
  shape: Shape<T>,
  name: string | undefined,
  work: (trust: NetworkTrust) => Promise<T>,
): Promise<{ readonly answer: T; readonly hasNode: boolean }> {
  const { ask, clock, stateDirectory, terminal } = context
  const answer = await ask(question, nullable(shape), { name })
  if (answer !== undefined && answer !== null) return { answer, hasNode: true }
  const { mdns, meshKey } = await nodeSettings({}, context)
  if (answer === null || meshKey !== undefined) terminal.err('note: trusted networks matter only without a mesh key\n')
  const { localTrust } = await import('../../node/networks/local-trust.ts') // Lazy: it loads a part of libp2p.
  return { answer: await work(localTrust({ clock, log: silentLog }, { stateDirectory, mdns })), hasNode: false }
}

function networkTable(networks: readonly NetworkStatus[]): string {
  const rows = networks.map(({ id, interface: name, subnets, gateway, gatewayMac, ...state }) => [
    id,
    name,
    subnets[0] ?? 'link-local',
    gatewayMac ?? (gateway === null ? 'none' : 'unknown'),
    state.current ? 'yes' : 'no',
    state.trusted ? (state.identified ? 'yes' : 'for now') : 'no',
    String(state.knownPeers),
  ])
  return textTable([['ID', 'INTERFACE', 'SUBNET', 'GATEWAY', 'CURRENT', 'TRUSTED', 'PEERS'], ...rows])
}
