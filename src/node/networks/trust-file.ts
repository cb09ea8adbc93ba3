import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { added, fields, flag, list, nullable, number, type Shaped, text } from '../../base/data/shape.ts'
import { errnoOf, messageOf } from '../../base/errors.ts'
import { replaceFile } from '../../base/files/replace-file.ts'
import type { Logger } from '../../base/log.ts'
import { FORMAT_VERSIONS, formatOf } from '../../base/state/format-versions.ts'

/** More than a person visits; a container adds one at each start. The oldest are dropped. */
export const TRUSTED_NETWORKS_MAX = 64
/** Four full meshes. The peers that were seen longest ago are dropped. */
export const KNOWN_PEERS_MAX = 1_024
/** An interface has one IPv4 subnet and a few IPv6 prefixes. */
export const SUBNETS_MAX = 16

const isTrustedNetwork = fields({
  id: text,
  /** The interface on which it was trusted. Part of its identity only if it has no gateway. */
  interface: text,
  subnets: list(text, SUBNETS_MAX),
  gatewayMac: nullable(text),
  /** Whether the gateway has answered a probe. If so, its silence means that the neighbour table is out of date. */
  gatewayAnswers: flag,
})
export type TrustedNetwork = Shaped<typeof isTrustedNetwork>

const isStoredTrust = fields({
  networks: list(isTrustedNetwork, TRUSTED_NETWORKS_MAX),
  /** Known peers, each with the id of the network on which it was met, and the time when it was last seen. */
  peers: list(fields({ id: text, network: text, seenAt: added(number) }), KNOWN_PEERS_MAX),
  /** Whether the user has been told that the mesh is open. */
  isAnnounced: flag,
})
export type StoredTrust = Shaped<typeof isStoredTrust>

export interface TrustStore {
  /** Undefined if nothing was ever stored. */
  load(): StoredTrust | undefined
  /** Rejects if it cannot be stored. Calls must not overlap. */
  save(trust: StoredTrust): Promise<void>
}

export const NOTHING_TRUSTED: StoredTrust = { networks: [], peers: [], isAnnounced: false }

const FORMAT = FORMAT_VERSIONS['networks.json']

/** `networks.json` in the state directory. A file that is damaged or from a newer version trusts nothing. */
export function trustFile(log: Logger, stateDirectory: string): TrustStore {
  const file = join(stateDirectory, 'networks.json')
  const newer = new Error(`${file} is from a newer version of hybridgrid`)
  let isNewer = false
  return {
    load: () => {
      try {
        const stored: unknown = JSON.parse(readFileSync(file, 'utf8'))
        isNewer = formatOf(stored) > FORMAT
        if (isNewer) throw newer
        if (!isStoredTrust(stored)) throw new Error('it is damaged')
        return stored
      } catch (error) {
        if (errnoOf(error) === 'ENOENT') return undefined
        log.warn('cannot read the list of trusted networks', { file, why: messageOf(error) })
        return NOTHING_TRUSTED
      }
    },
    save: async (trust) => {
      if (isNewer) throw newer
      await replaceFile(file, `${JSON.stringify({ format: FORMAT, ...trust }, undefined, 2)}\n`)
    },
  }
}
