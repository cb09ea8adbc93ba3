import { pause } from '../base/async/repeat.ts'
import { word } from '../base/data/shape.ts'
import { messageOf } from '../base/errors.ts'
import { PEERS_MAX } from '../base/limits/limits.ts'
import type { FirstContact } from '../status/invitation.ts'
import { formatCode } from './invite/code.ts'
import { joinerHandler } from './invite/exchange.ts'
import { AttemptLimit, Invitations } from './invite/invitations.ts'
import type { InviterAddress, TrustedNetwork } from './invite/trusted-network.ts'
import { isPrivateHost, ownNetworks, subnetsOf } from './libp2p/discovery-addresses.ts'
import type { Libp2pMesh } from './libp2p/libp2p-mesh.ts'
import type { About } from './libp2p/mdns-message.ts'
import type { Answers, NodeBasics } from './node-basics.ts'
import { keyLocation, loadMeshKey, noteMember } from './settings/key-location.ts'
import { MESH_KEY_BYTES } from './settings/mesh-key.ts'

/** What the process around a node contributes to its membership, because that outlasts the node's restarts. */
export interface MembershipInit {
  /** Whether the node stays off the network as long as no other machine has its key. */
  readonly mayHide: boolean
  readonly network: TrustedNetwork
  /** Tells the user that a machine has joined, and returns false if nobody is watching. */
  readonly report: (line: string) => boolean
}

/** The part of a node that holds the mesh key and hands it to invited machines. */
export type Membership = Readonly<Awaited<ReturnType<typeof makeMembership>>>

type InvitingMesh = Pick<Libp2pMesh, 'self' | 'announce' | 'unreached'>

/** A node answers at most once a second, and one packet may be lost. */
const LISTEN = { rounds: 2, roundMs: 700 } as const

/** Reads the mesh key. Rejects if one is supplied but cannot be read, so that the node does not start. */
export async function makeMembership(
  { clock, random, log, settings, stateDirectory }: NodeBasics,
  { mayHide, network, report }: MembershipInit,
) {
  const location = keyLocation(stateDirectory, settings)
  const isHidden = mayHide && location.isAutomatic && !location.hasMembers
  const meshKey = isHidden ? Buffer.from(random.hex(MESH_KEY_BYTES), 'hex') : await loadMeshKey(random, location)
  const own = { name: settings.name, meshKey: Buffer.from(meshKey).toString('hex'), isAutomatic: location.isAutomatic }
  const invitations = new Invitations({ clock, random })
  const joins: string[] = []
  let invitedAt = 0
  let isListening = false

  const note = () => {
    try {
      noteMember(location)
    } catch (error) {
      log.warn('cannot record that the mesh has members', { why: messageOf(error) })
    }
  }
  const invite = async (mesh: InvitingMesh) => {
    const code = formatCode(await invitations.issue())
    invitedAt = clock.now()
    mesh.announce()
    return { code }
  }
  /** Of several machines that start together, the one with the smallest id invites the others. */
  const firstContact = async (mesh: InvitingMesh): Promise<FirstContact> => {
    const heard = (state: string) => mesh.unreached().filter(({ code }) => code === state)
    isListening = true
    try {
      for (let round = 0; round < LISTEN.rounds && heard('valid').length === 0; round++) {
        mesh.announce()
        await pause(clock, LISTEN.roundMs, undefined)
      }
      const before = heard('soon').filter(({ id = '' }) => id < mesh.self)
      const [inviter] = [...heard('valid'), ...before.toSorted(({ id: a = '' }, { id: b = '' }) => (a < b ? -1 : 1))]
      return inviter === undefined ? await invite(mesh) : { inviter }
    } finally {
      isListening = false
      mesh.announce()
    }
  }
  const trustNetwork = (mesh: InvitingMesh, standing: unknown) => {
    if (!word('established', 'alone')(standing)) return undefined
    network.open({ ...own, standing })
    invitedAt = clock.now()
    mesh.announce()
    return {}
  }
  const onJoin = (name: string, host: string) => {
    note()
    const line = `${name} (${host}) has joined the mesh`
    log.info(line)
    if (!report(line) && joins.length < PEERS_MAX) joins.push(line)
  }
  const isNearby = (host: string) => isPrivateHost(host) || subnetsOf(ownNetworks())(host)
  return {
    meshKey,
    /** The key that archives and buckets demand. An automatic key is none, or every new machine would lose their results. */
    storageKey: location.isAutomatic ? undefined : meshKey,
    /** Undefined for a node that stays off the network. Its key exists only in memory. */
    location: isHidden ? undefined : location,
    serveJoiner: joinerHandler(
      { clock, log, invitations, attempts: new AttemptLimit({ clock }), network, isNearby, onJoin },
      own,
    ),
    invitations: (): Pick<About, 'code' | 'trusts'> => ({
      code: invitations.state ?? (isListening ? 'soon' : undefined),
      trusts: network.offer && 'network',
    }),
    onOtherMesh: (address: InviterAddress) => void network.meet(address),
    /** When the user last invited machines, by the node's clock. */
    get invitedAt() {
      return invitedAt
    },
    /** The joins that the user has not been told of. The reader empties it. */
    joins,
    /** Records that another machine has the key. */
    noteMember: note,
    /** Handlers for the requests of `hg mesh invite`, `hg mesh join` and `hg node start`. */
    answers: (mesh: InvitingMesh): Answers => [
      ['invite', () => invite(mesh)],
      ['has-issued', (id) => typeof id === 'string' && invitations.find(id) !== undefined],
      ['first-contact', () => firstContact(mesh)],
      ['trust-network', (standing) => trustNetwork(mesh, standing)],
    ],
  }
}
