import { printable } from '../base/data/printable.ts'
import type { LostPeer } from '../status/lost-listing.ts'
import type { UnreachedPeer } from '../status/unreached.ts'
import type { FaultyPeer } from '../status/verification.ts'
import { DOCTOR_ADVICE } from './doctor/doctor-advice.ts'
import { counted, dayAndTime, type Notice, timeOfDay } from './terminal/wording.ts'

export type PeerNotice = Pick<UnreachedPeer, 'reason' | 'problem' | 'hint'>

/** What `hg peers` and `hg doctor` say about a missing machine. `now` is in milliseconds since 1970. */
export function lostNotice({ name, lostAt }: LostPeer, now: number): PeerNotice {
  const problem = `lost contact with ${printable(name)} at ${dayAndTime(lostAt, now)}`
  return { reason: 'lost', problem, hint: DOCTOR_ADVICE['lost-peer'] }
}

/** What the summary says about a machine that the build was using. */
export function lostDuringBuild({ name, lostAt, returnedAt, hasLeft }: LostPeer): string {
  const until = returnedAt === null ? '' : ` until ${timeOfDay(returnedAt)}`
  const what = hasLeft ? `${printable(name)} left the mesh` : `lost contact with ${printable(name)}`
  return `${what} at ${timeOfDay(lostAt)}; the build went on without it${until}`
}

/** What a peer did wrong, and what the user should do. */
export function faultyNotice(peer: FaultyPeer): Notice {
  const { name, state, by, objects, builds } = peer
  const word = peerArgument(peer)
  const used = objects === 0 ? '' : `; ${counted(objects, 'object')} of ${counted(builds, 'build')} came from it`
  const rebuild = objects === 0 ? [] : [DOCTOR_ADVICE['rebuild-objects'](word)]
  const block = DOCTOR_ADVICE['block-peer'](word)
  const [problem, steps] = (
    {
      quarantined: [
        `${name} is quarantined: it returned a wrong result`,
        [...rebuild, DOCTOR_ADVICE['unblock-peer'](word)],
      ],
      reported: [`${by} has quarantined ${name}, which still gets this machine's compiles`, [block, ...rebuild]],
      suspected: [`a result of ${name} differed from a local compile, but it is still in use`, [block, ...rebuild]],
    } as const
  )[state]
  return { problem: problem + used, hint: steps.join('; ') }
}

/** How a hint names a peer. Hints are pasted into a shell, and the peer chose its name. */
export function peerArgument({ id, name }: Pick<FaultyPeer, 'id' | 'name'>): string {
  return /^\w[\w.-]*$/.test(name) ? name : id
}
