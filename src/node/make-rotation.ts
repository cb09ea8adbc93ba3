import { stateFile } from '../base/state/state-files.ts'
import { ROTATE_PROTOCOL } from '../protocols/key-rotation.ts'
import { isRotationOrder, type KnownMember } from '../status/rotation.ts'
import type { UnreachedPeer } from '../status/unreached.ts'
import { hostOf, hostPortOf } from './libp2p/discovery-addresses.ts'
import type { NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'
import { FirstMeetings, keyStore, receiveKey, rotateKey } from './rotation/key-rotation.ts'

/** Lets the user and the other members replace the mesh key. */
export function makeRotation(basics: NodeBasics, { mesh, peers, shared, membership }: NodeParts) {
  const { provenance } = shared
  const { clock, log, stateDirectory, stops } = basics
  const { promise: rekeyed, resolve: restart } = Promise.withResolvers<readonly string[]>()
  const { meshKey, location } = membership

  const meetings = new FirstMeetings({ clock, log, file: stateFile(log, stateDirectory, 'first-meetings.cbor') })
  stops.add(() => meetings.flush())
  peers.subscribe({ joined: (id) => meetings.met({ id, name: peers.get(id)?.announcement.name ?? id }) })
  const isBlocked = (peer: string) => provenance.distrusted.isBlocked(peer)
  const components = { ...basics, mesh, isBlocked, storeKey: keyStore(basics, { file: location?.file ?? '', meshKey }) }

  mesh.handle(ROTATE_PROTOCOL, async (session, { remoteAddr }) => {
    const { peer } = session
    // Without multicast, the member that introduced the two may be the one that is now shut out.
    const findsAgain = ['mdns', 'address'].includes(mesh.foundBy(peer))
    const port = await receiveKey(components, session)
    if (port === undefined) return
    const host = hostOf(remoteAddr.toString())
    log.warn('a member has rotated the mesh key', { name: provenance.names.get(peer), peer, host })
    restart(findsAgain || port === 0 ? [] : [hostPortOf(host, port)])
  })

  const members = (): readonly KnownMember[] => {
    const online = new Map<string, string>(peers.alive().map(({ id, announcement }) => [id, announcement.name]))
    // They have the key, but a rotation cannot reach them.
    const otherVersions = new Map(
      mesh.unreached().flatMap((peer) => (peer.reason === 'other-version' ? [[peer.id ?? '', peer]] : [])),
    )
    const names = new Map([
      ...[...otherVersions].map(([id, { name, address }]) => [id, name ?? address] as const),
      ...provenance.names.all().map(({ id, name }) => [id, name] as const),
      ...online,
    ])
    names.delete(mesh.self)
    return [...names].map(([id, name]) => {
      const first = meetings.get(id)
      return {
        id,
        name,
        ...(first && { first }),
        version: otherVersions.get(id)?.version ?? undefined,
        online: online.has(id),
        blocked: isBlocked(id),
        excluded: first?.excluded === true,
      }
    })
  }
  const rotate = async (args: unknown) => {
    if (!isRotationOrder(args)) return undefined
    const report = await rotateKey(components, args.members, mesh.port())
    if (report.own !== 'accepted') return report
    for (const id of args.excluded) meetings.exclude(id)
    restart([])
    return report
  }
  return {
    rekeyed,
    /** The mesh's unreached peers, without the advice to invite one that was excluded. */
    neighbours: {
      unreached: () => explainExcluded(mesh.unreached(), members()),
      look: async () => explainExcluded(await mesh.look(), members()),
    },
    /** Handlers for the requests of `hg mesh key rotate`. */
    answers: Object.entries({ 'known-members': members, 'rotate-key': rotate }),
  }
}

/** Replaces the advice to share the mesh key wherever the peer may be one that was blocked or excluded. */
export function explainExcluded(
  unreached: readonly UnreachedPeer[],
  members: readonly KnownMember[],
): readonly UnreachedPeer[] {
  const names = members.flatMap(({ name, online, blocked, excluded }) => (!online && (blocked || excluded) ? name : []))
  return unreached.map((peer) => {
    if (names.length === 0 || !peer.reason.startsWith('other-key')) return peer
    if (peer.name !== null)
      return names.includes(peer.name)
        ? { ...peer, hint: 'it was excluded from this mesh, so do not give it the key' }
        : peer
    // A peer with another key does not say who it is.
    const hint = `if it is an excluded machine (${names.join(', ')}), remove it from \`--peer\`; any other needs the same mesh key and version`
    return { ...peer, hint }
  })
}
