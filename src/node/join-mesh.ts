import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../base/errors.ts'
import { PEERS_KEPT_MAX } from '../base/limits/discovery-limits.ts'
import type { Logger } from '../base/log.ts'
import { machineId } from '../base/system/machine-id.ts'
import { wouldShadowListener } from '../base/system/ports.ts'
import { createLibp2pMesh, type Libp2pMesh } from './libp2p/libp2p-mesh.ts'
import { MeshStartError } from './libp2p/mesh-start-error.ts'
import { PeerExchange } from './libp2p/peer-exchange.ts'
import { localFirewall } from './machine/firewall.ts'
import type { Inviter } from './make-inviter.ts'
import { localTrust } from './networks/local-trust.ts'
import type { NetworkTrust, Starter } from './networks/network-trust.ts'
import type { NodeBasics } from './node-basics.ts'
import { MeshKeyError } from './settings/mesh-key.ts'
import { isPresent } from './settings/misnamed-file.ts'
import { identityFile } from './settings/state-owner.ts'

/** Starts watching the networks that an open mesh is restricted to. Undefined with a mesh key, which holds anywhere. */
export async function startTrust(basics: NodeBasics, starter: Starter): Promise<NetworkTrust | undefined> {
  const { log, settings, stateDirectory, settingsDirectory, stops } = basics
  keepMeshPrivate(log, { stateDirectory, settingsDirectory, hasKey: settings.meshKey !== undefined, starter })
  if (settings.meshKey !== undefined) return undefined
  const trust = localTrust(basics, { stateDirectory, mdns: settings.mdns })
  stops.add(() => trust.stop())
  await trust.start(starter)
  return trust
}

/** Listens for peers and starts discovery. If the port is taken, a free one is used and announced instead. */
export async function joinMesh(
  { clock, random, log, settings, stateDirectory, known, version, stops }: NodeBasics,
  { meshKey, serveJoiner }: Pick<Inviter, 'meshKey' | 'serveJoiner'>,
  trust: NetworkTrust | undefined,
): Promise<Libp2pMesh> {
  const components = { clock, random, log, trust }
  const init = {
    keyFile: identityFile({ stateDirectory, known }, machineId()),
    host: '0.0.0.0',
    port: settings.port,
    mdns: settings.mdns,
    peers: settings.peers,
    meshKey,
    serveJoiner,
    about: { name: settings.name, version, firewall: localFirewall() },
  }
  const started = async (port: number) => {
    const mesh = await createLibp2pMesh(components, { ...init, port })
    const exchange = new PeerExchange({ clock, random, log, mesh }, { keptMax: PEERS_KEPT_MAX })
    const seen = (peer: string) => trust?.seen([peer, ...mesh.connected()])
    mesh.subscribe({ connected: seen, disconnected: seen })
    await mesh.start()
    stops.add(() => mesh.stop())
    exchange.start()
    trust?.subscribe(() => exchange.askSoon())
    stops.add(() => exchange.stop())
    // Delete a duplicated identity, so that the next start generates a new one.
    void mesh.cloned
      .then(() => rmSync(init.keyFile, { force: true }))
      .catch((error) => {
        log.warn('cannot remove the identity key that another machine also uses', { why: messageOf(error) })
      })
    return mesh
  }
  try {
    if (!(await wouldShadowListener(init.host, settings.port))) return await started(settings.port)
  } catch (error) {
    if (!(error instanceof MeshStartError) || error.reason.code !== 'MESH_PORT_TAKEN') throw error
  }
  log.warn('the mesh port is in use; using a free one', { port: settings.port })
  return started(0)
}

/** The TCP port in `/ip4/192.168.1.5/tcp/9000`. */
export function portOf(mesh: Libp2pMesh): number {
  for (const address of mesh.addresses()) {
    const port = /\/tcp\/(\d+)/.exec(address)?.[1]
    if (port !== undefined) return Number(port)
  }
  return 0
}

/** Only its name counts. */
const NAME = 'private-mesh'

interface PrivateMeshInit {
  readonly stateDirectory: string
  /** The directory of the settings. Under `sudo -E`, that is the state directory of the user's own node. */
  readonly settingsDirectory: string
  readonly hasKey: boolean
  readonly starter: Starter
}

/**
 * Records that a node runs with a mesh key, and throws `MeshKeyError` if a program would start it without one later.
 * The key file may have been deleted, or a flag or variable that named it may be missing. Only the user, who reads the
 * node's banner, can open the mesh again.
 */
function keepMeshPrivate(log: Logger, { stateDirectory, settingsDirectory, hasKey, starter }: PrivateMeshInit): void {
  const file = join(stateDirectory, NAME)
  if (!hasKey && starter === 'program' && [file, join(settingsDirectory, NAME)].some(isPresent)) {
    throw new MeshKeyError(
      { code: 'MESH_KEY_MISSING', file },
      `the node last ran with a mesh key, and has none now\n  hint: restore the key as ${join(settingsDirectory, 'mesh.key')}, or run \`hg node start\` once to go on without one`,
    )
  }
  if (hasKey === isPresent(file)) return
  try {
    if (hasKey) writeFileSync(file, '')
    else rmSync(file)
  } catch (error) {
    log.warn('cannot record whether this node has a mesh key', { why: messageOf(error) })
  }
}
