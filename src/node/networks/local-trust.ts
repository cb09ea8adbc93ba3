import { join } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import type { Logger } from '../../base/log.ts'
import { SETTINGS_LINK } from '../../base/state/settings-folder.ts'
import { machineId } from '../../base/system/machine-id.ts'
import { ownerOf } from '../settings/state-owner.ts'
import { NetworkTrust, type NetworkTrustInit } from './network-trust.ts'
import { systemNetworks } from './system-networks.ts'
import { trustFile } from './trust-file.ts'

/** The trust in this machine's networks, as stored in a state directory. */
export function localTrust(
  { clock, log }: { readonly clock: Clock; readonly log: Logger },
  { stateDirectory, mdns }: NetworkTrustInit & { readonly stateDirectory: string },
): NetworkTrust {
  const own = trustFile(log, stateDirectory)
  // A fallback directory, as under `sudo -E`, links to the user's. It is new after each boot, which is no first start.
  const replaced = join(stateDirectory, SETTINGS_LINK)
  const owner = ownerOf(replaced)
  const inherited = () => (owner !== undefined && owner === machineId() ? trustFile(log, replaced).load() : undefined)
  const store = { ...own, load: () => own.load() ?? inherited() }
  return new NetworkTrust({ clock, log, networks: systemNetworks(clock), store }, { mdns })
}
