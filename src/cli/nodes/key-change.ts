import { dirname } from 'node:path'
import { added, both, fields, flag, list, nullable, type Shaped, text } from '../../base/data/shape.ts'
import { HybridgridError, messageOf } from '../../base/errors.ts'
import { STATIC_PEERS_MAX } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import { TrustedNetwork } from '../../node/invite/trusted-network.ts'
import type { Answers } from '../../node/node-basics.ts'
import {
  isKeyLocation,
  type KeyLocation,
  keyLocation,
  loadMeshKey,
  storeSharedKey,
} from '../../node/settings/key-location.ts'
import { isHexKey } from '../../node/settings/mesh-key.ts'
import type { Settings } from '../../node/settings/settings-table.ts'
import type { Context } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { packageVersion } from '../package-folder.ts'
import { asDirectoryOwner } from './directory-owner.ts'

/** A request to put a node on the network: with another machine's `key`, or else with its own. */
export const isKeyChange = fields({
  key: added(fields({ meshKey: isHexKey, isAutomatic: flag })),
  /** Whether the machine may leave a mesh that has members. */
  replaces: added(flag),
  /** A static peer to add until the node's process ends: `HOST:PORT`. */
  peer: added(text),
})
export type KeyChange = Shaped<typeof isKeyChange>

/** A node's name, where its key is, and where it looks for members. */
export const isMeshSetup = both(isKeyLocation, fields({ name: text, mdns: flag, peers: list(text, STATIC_PEERS_MAX) }))
export type MeshSetup = Shaped<typeof isMeshSetup>

/** A node's answer to a `KeyChange`. */
export const isKeyChangeAnswer = fields({ restarts: flag, problem: nullable(text) })

/** Throws `CommandError` if joining would make this machine leave other members without the user's consent. */
export function refuseLeaving({ file, isAutomatic, hasMembers }: KeyLocation, { replaces }: KeyChange): void {
  if (!hasMembers || replaces) return
  const problem = isAutomatic ? 'is already in a mesh with other machines' : `already has a mesh key (${file})`
  throw commandFailed(`this machine ${problem}`, 'add --replace to leave its present mesh')
}

/** Writes the key file if the change calls for it, and returns the key that the machine then has. */
export function applyKeyChange(
  components: Pick<Context, 'random' | 'stateDirectory'>,
  settings: Pick<Settings, 'meshKey'>,
  change: KeyChange,
): Promise<Uint8Array> {
  const locate = () => keyLocation(components.stateDirectory, settings)
  return asDirectoryOwner(dirname(locate().file), async () => {
    if (change.key !== undefined) {
      refuseLeaving(locate(), change) // A machine may have joined this one meanwhile.
      await storeSharedKey(components, locate(), change.key)
    }
    return loadMeshKey(components.random, locate())
  })
}

export interface KeyAnswersComponents extends Pick<Context, 'random' | 'stateDirectory'> {
  readonly settings: () => Settings
  /** The key that the node runs with. */
  readonly meshKey: () => Uint8Array | undefined
  /** Restarts the node on the network. */
  readonly restart: (settings: Settings) => void
}

/** Changes a running node's key, and returns whether it restarts. It writes the key itself, because only it knows its flags. */
export async function changeKey(components: KeyAnswersComponents, change: KeyChange): Promise<boolean> {
  const { stateDirectory, settings, meshKey, restart } = components
  const key = await applyKeyChange(components, settings(), change)
  const peers = [...new Set([...settings().peers, ...(change.peer === undefined ? [] : [change.peer])])]
  const { file, isAutomatic } = keyLocation(stateDirectory, settings())
  const changed = { ...settings(), meshKey: isAutomatic ? undefined : file, peers }
  const isSameKey = Buffer.from(key).equals(meshKey() ?? Buffer.alloc(0)) && changed.meshKey === settings().meshKey
  if (isSameKey && peers.length === settings().peers.length) return false
  restart(changed)
  return true
}

/** A running node's handlers for `hg mesh invite` and `hg mesh join`. */
export function keyAnswers(components: KeyAnswersComponents): Answers {
  const setup = (): MeshSetup => {
    const { name, meshKey, mdns, peers } = components.settings()
    const location = keyLocation(components.stateDirectory, { meshKey })
    // A supplied key may exist only in memory by now.
    return { ...location, hasMembers: location.hasMembers || meshKey !== undefined, name, mdns, peers }
  }
  const change = async (request: KeyChange): Promise<Shaped<typeof isKeyChangeAnswer>> => {
    try {
      return { restarts: await changeKey(components, request), problem: null }
    } catch (error) {
      if (error instanceof HybridgridError) return { restarts: false, problem: error.message }
      throw error
    }
  }
  return [
    ['mesh-setup', setup],
    ['change-key', (args) => (isKeyChange(args) ? change(args) : undefined)],
  ]
}

/** Connects `--trust-network` to the network, the key file and the restarts of this process's node. */
export function trustedNetwork(
  components: KeyAnswersComponents & Pick<Context, 'clock' | 'terminal'> & { readonly log: Logger },
): TrustedNetwork {
  const { clock, log, terminal } = components
  let adopting: Promise<void> = Promise.resolve()
  const network: TrustedNetwork = new TrustedNetwork({
    clock,
    exchange: async (address, offer) => {
      const { dialInviter } = await import('../../node/invite/dial-inviter.ts') // Lazy: most nodes never need it.
      const { NO_CODE } = await import('../../node/invite/exchange.ts')
      const request = { ...NO_CODE, name: offer.name, offer, version: packageVersion }
      const attempt = await dialInviter(clock, address, request)
      return attempt.outcome === 'offered' ? attempt.offer : undefined
    },
    adopt: (key, name) => {
      const adopt = async () => {
        await changeKey(components, { key, replaces: true })
        terminal.err(`node ${components.settings().name} has joined the mesh of ${name}\n`)
      }
      // One at a time, so that the last key is the one that stays.
      adopting = adopting.then(adopt).catch((error: unknown) => {
        network.close()
        log.warn(`cannot join the mesh of ${name}`, { why: messageOf(error) })
      })
    },
  })
  return network
}
