import type { KnownMember } from '../../status/rotation.ts'
import type { UnreachedPeer } from '../../status/unreached.ts'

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
