import type { Announcement } from '../protocols/announcement.ts'
import type { AnyToolchain } from '../toolchain/toolchain.ts'

/** Why a peer does not have a compiler of this machine yet. */
export type GapState =
  | 'fetching'
  /** It has not begun, or its last attempt failed. */
  | 'pending'
  | 'no-sandbox'
  /** It is set to fetch nothing. */
  | 'does-not-fetch'
  /** This node is set to ship nothing. */
  | 'not-offered'
  /** Its licence restricts copying, and the setting that allows it is off. */
  | 'needs-opt-in'
  | 'unshippable'

export interface Gap {
  readonly peer: Announcement
  readonly compiler: AnyToolchain
  readonly state: GapState
}

export interface OwnCompilers {
  readonly machine: Pick<Announcement, 'arch' | 'os'>
  readonly installed: readonly AnyToolchain[]
  /** Those that recent builds used. */
  readonly used: readonly AnyToolchain[]
  /** The setting `ship-toolchains`. */
  readonly mayShip: boolean
  readonly lacksOptIn: (compiler: AnyToolchain) => boolean
  readonly isUnshippable: (compiler: AnyToolchain) => boolean
}

/**
 * The workers of this machine's platform that lack a compiler which its builds use. Before any build, those that have
 * none of its compilers.
 */
export function toolchainGaps(peers: readonly Announcement[], own: OwnCompilers): readonly Gap[] {
  const { machine, installed, used } = own
  if (machine.os !== 'linux') return []
  return peers.flatMap((peer) => {
    if (peer.os !== machine.os || peer.arch !== machine.arch || peer.slots === 0) return []
    const offered = [...peer.toolchains.map(({ id }) => id), ...Object.values(peer.tools ?? {}).flat()]
    const lacks = ({ id }: AnyToolchain) => !offered.includes(id)
    const compiler = used.length > 0 || !installed.every(lacks) ? used.find(lacks) : installed[0]
    const state = compiler && stateOf(peer, compiler, own)
    // Before any build, a transfer that has not begun is no problem.
    return compiler && state && (used.length > 0 || state !== 'pending') ? { peer, compiler, state } : []
  })
}

function stateOf(
  peer: Announcement,
  compiler: AnyToolchain,
  { mayShip, lacksOptIn, isUnshippable }: OwnCompilers,
): GapState {
  if (!mayShip) return 'not-offered'
  if (lacksOptIn(compiler)) return 'needs-opt-in'
  if (!peer.fetchesToolchains) return peer.sandboxed ? 'does-not-fetch' : 'no-sandbox'
  if (isUnshippable(compiler)) return 'unshippable'
  return peer.fetchedPercent === undefined ? 'pending' : 'fetching'
}
