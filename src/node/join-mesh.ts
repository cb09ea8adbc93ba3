import { rmSync } from 'node:fs'
import { messageOf } from '../base/errors.ts'
import { PEERS_KEPT_MAX } from '../base/limits/discovery-limits.ts'
import { machineId } from '../base/system/machine-id.ts'
import { wouldShadowListener } from '../base/system/ports.ts'
import type { SessionPool } from '../protocols/session-pool.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'
import { createLibp2pMesh, type Libp2pMesh } from './libp2p/libp2p-mesh.ts'
import { MeshStartError } from './libp2p/mesh-start-error.ts'
import { PeerExchange } from './libp2p/peer-exchange.ts'
import { localFirewall } from './machine/firewall.ts'
import type { Membership } from './make-membership.ts'
import type { NodeBasics } from './node-basics.ts'
import { identityFile } from './settings/state-owner.ts'

/** What every component that talks to peers needs. */
export interface MeshParts {
  readonly mesh: Libp2pMesh
  readonly sessions: SessionPool
  readonly peers: PeerTable
  readonly membership: Membership
}

/** Listens for peers and starts discovery. If the port is taken, a free one is used and announced instead. */
export async function joinMesh(
  { clock, random, log, settings, stateDirectory, known, version, stops }: NodeBasics,
  { meshKey, location, serveJoiner, invitations, onOtherMesh, noteMember }: Membership,
): Promise<Libp2pMesh> {
  const components = { clock, random, log, invitations, onOtherMesh }
  const init = {
    keyFile: identityFile({ stateDirectory, known }, machineId()),
    host: '0.0.0.0',
    mdns: settings.mdns,
    peers: settings.peers,
    meshKey,
    serveJoiner,
    about: { name: settings.name, version, firewall: localFirewall() },
  }
  const started = async (port: number | undefined) => {
    const mesh = await createLibp2pMesh(components, { ...init, port })
    const exchange = new PeerExchange({ clock, random, log, mesh }, { keptMax: PEERS_KEPT_MAX })
    mesh.subscribe({ connected: noteMember })
    await mesh.start()
    stops.add(() => mesh.stop())
    exchange.start()
    stops.add(() => exchange.stop())
    // Delete a duplicated identity, so that the next start generates a new one.
    void mesh.cloned
      .then(() => rmSync(init.keyFile, { force: true }))
      .catch((error) => {
        log.warn('cannot remove the identity key that another machine also uses', { why: messageOf(error) })
      })
    return mesh
  }
  if (location === undefined) return started(undefined)
  try {
    if (!(await wouldShadowListener(init.host, settings.port))) return await started(settings.port)
  } catch (error) {
    if (!(error instanceof MeshStartError) || error.reason.code !== 'MESH_PORT_TAKEN') throw error
  }
  log.warn('the mesh port is in use; using a free one', { port: settings.port })
  return started(0)
}
