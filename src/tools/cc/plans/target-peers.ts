import type { AnnouncedToolchain } from '../../../protocols/announcement.ts'
import type { KnownPeer } from '../../../scheduler/peers/peer-table.ts'
import { makesFor, readTarget, runsOn, type Target } from '../../../toolchain/targets.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'

export type AnnouncedPeer = Pick<KnownPeer, 'id' | 'announcement'>

/** The peers that offer to compile and link for a target. */
export function programMakers(peers: readonly AnnouncedPeer[], target: Target): readonly AnnouncedPeer[] {
  return peers.filter(
    ({ announcement: { makesPrograms, slots, toolchains } }) =>
      makesPrograms && slots > 0 && toolchains.some((each) => makesFor(each.target, target)),
  )
}

/**
 * Chooses the peers to ask first, and the compiler that most of them have. Machines of the target's platform come first,
 * because others may lack its C library. An architecture alone means Linux, or another system if no Linux peer has it.
 */
export function chooseMakers(
  peers: readonly AnnouncedPeer[],
  target: Target,
  family?: CompilerFamily,
): { readonly makers: readonly AnnouncedPeer[]; readonly toolchain: AnnouncedToolchain } | undefined {
  for (const wanted of [readTarget(target.triple) ?? target, target]) {
    const able = programMakers(peers, wanted)
    const native = able.filter(({ announcement }) => runsOn(announcement, wanted))
    const makers = native.length > 0 ? native : able
    const toolchain = commonest(makers, wanted, family)
    if (toolchain !== undefined) return { makers, toolchain }
  }
  return undefined
}

function commonest(
  makers: readonly AnnouncedPeer[],
  target: Target,
  family?: CompilerFamily,
): AnnouncedToolchain | undefined {
  const able = makers.flatMap(({ announcement }) =>
    announcement.toolchains.filter((each) => makesFor(each.target, target)),
  )
  const count = (toolchain: AnnouncedToolchain) => able.filter(({ id }) => id === toolchain.id).length
  // The families may differ in their exact target: on Windows, gcc has MinGW's, and LLVM's clang needs Visual Studio.
  const fits = ({ version }: AnnouncedToolchain) => Number(version.split(' ')[0] === family)
  return able.toSorted((a, b) => count(b) - count(a) || fits(b) - fits(a))[0]
}
