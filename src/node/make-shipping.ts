import { realpathSync } from 'node:fs'
import { arch, platform } from 'node:os'
import { join } from 'node:path'
import { toolOf } from '../base/programs/tool-names.ts'
import { TOOL_PROGRAMS } from '../base/programs/tool-programs.ts'
import type { FileRequest } from '../protocols/toolchain-transfer.ts'
import { createShippedRunner } from '../sandbox/sandbox-runner.ts'
import type { ShippedRoot } from '../sandbox/sandboxes.ts'
import type { DistrustedPeers } from '../scheduler/peers/distrusted-peers.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'
import { OwnInventories } from '../shipping/own-inventories.ts'
import { ShippedToolchains } from '../shipping/shipped-toolchains.ts'
import { toolchainFetcher } from '../shipping/toolchain-fetcher.ts'
import { toolchainGaps } from '../shipping/toolchain-gaps.ts'
import { ToolchainServer } from '../shipping/toolchain-server.ts'
import { ToolchainsInUse } from '../shipping/toolchains-in-use.ts'
import { scratchParent } from '../toolchain/scratch-folder.ts'
import type { ToolchainReference } from '../toolchain/shipping/inventory.ts'
import { ToolchainStore } from '../toolchain/shipping/toolchain-store.ts'
import { kindOf } from '../tools/registry.ts'
import type { NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'
import { toolchainAnswers } from './toolchain-answers.ts'

export interface ShippingParts extends NodeParts {
  readonly distrusted: DistrustedPeers
  readonly contentFolder: string
  readonly isAvailable: () => boolean
  readonly isInstalled: (toolchain: ToolchainReference) => Promise<boolean>
}

/** Sets up the shipping of toolchains. `inUse` is the client's half, and `shipped` the worker's, if it runs peers' compilers. */
export function makeShipping(basics: NodeBasics, parts: ShippingParts) {
  const { clock, log, settings, stateDirectory, table } = basics
  const { mesh, distrusted, runner, changed } = parts
  const { processes, toolchains } = parts.compilers
  const machine = { arch: arch(), os: platform() }

  const canShip = settings.shipToolchains && machine.os === 'linux'
  const lacksOptIn = ({ driver }: ToolchainReference): boolean => {
    const { shippingOptIn } = kindOf(driver)
    return shippingOptIn !== undefined && !(settings.shipToolchains && settings[shippingOptIn])
  }
  const ships = (toolchain: ToolchainReference) => canShip && !lacksOptIn(toolchain)
  const peers = trustedPeers(parts)
  const isUnshippable = ({ driver }: ToolchainReference): boolean => own?.failures.has(driver) === true
  const inUse = new ToolchainsInUse({ clock, peers, machine, ships, isUnshippable, changed })
  const offered = () => inUse.offered()
  const temporaryFolder = scratchParent(stateDirectory)
  const own = canShip
    ? new OwnInventories({ log, kindOf, processes, table, toolchains, temporaryFolder, offered, ships })
    : undefined

  const isConfined = runner.sandbox.kind === 'namespaces' && runner.takesTrees
  const canFetch = isConfined && settings.toolchainSize > 0
  const shipped = canFetch ? makeShipped(basics, parts) : undefined
  const isBlocked = (peer: string) => distrusted.isBlocked(peer)
  const passedOn = (request: FileRequest) =>
    shipped?.withId(request.id).some(({ inventory }) => lacksOptIn(inventory)) ? undefined : shipped?.file(request)
  new ToolchainServer({ clock, mesh, isBlocked, own, shipped: passedOn })
  const announced = () => ({
    shipsToolchains: offered(),
    fetchesToolchains: canFetch && parts.isAvailable(),
    fetchedPercent: shipped?.fetchedPercent,
  })
  const allCompilers = () => toolchains.ofAllTools().filter(({ driver }) => TOOL_PROGRAMS[toolOf(driver)].isCompiler)
  const gaps = () => {
    const installed = toolchains.all()
    const used = inUse.recent().flatMap(({ id, driver }) => {
      const known = allCompilers().find((each) => each.id === id)
      return known === undefined ? [] : { ...known, driver }
    })
    const workers = peers.schedulable().map(({ announcement }) => announcement)
    const mayShip = settings.shipToolchains
    return toolchainGaps(workers, { machine, installed, used, mayShip, lacksOptIn, isUnshippable })
  }
  const answers = toolchainAnswers({
    stateDirectory,
    maxBytes: settings.toolchainSize,
    installed: allCompilers,
    own,
    shipped,
    isAvailable: parts.isAvailable,
    gaps,
  })
  return { inUse, shipped, answers, announced }
}

function trustedPeers({ peers, distrusted }: ShippingParts): Pick<PeerTable, 'schedulable'> {
  return { schedulable: () => peers.schedulable().filter(({ id }) => !distrusted.has(id)) }
}

function makeShipped(basics: NodeBasics, parts: ShippingParts): ShippedToolchains {
  const { clock, random, log, settings, stateDirectory, stops } = basics
  const { mesh, peers, distrusted, sandboxHelper, contentFolder, isInstalled, changed } = parts
  const store = new ToolchainStore(realpathSync(stateDirectory)) // The supervisor cannot follow absolute symlinks.
  const startRunner = (root: ShippedRoot) => {
    const workFolder = join(stateDirectory, 'work', `shipped-${random.hex(4)}`)
    return createShippedRunner({ clock, random, log }, { helper: sandboxHelper, workFolder, contentFolder, root })
  }
  const shipped = new ShippedToolchains({
    clock,
    log,
    store,
    fetcher: toolchainFetcher({ clock, random, mesh, peers: trustedPeers(parts), store }),
    peers,
    distrusted,
    machine: { arch: arch(), os: platform() },
    startRunner,
    kindOf,
    isInstalled,
    isAvailable: parts.isAvailable,
    maxBytes: settings.toolchainSize,
    changed,
  })
  stops.add(() => shipped.stop())
  return shipped
}
