import { printable } from '../base/data/printable.ts'
import { isLostList, type LostPeer } from '../status/lost-listing.ts'
import type { AskAgent } from './agent-client.ts'
import { DOCTOR_ADVICE } from './doctor/doctor-advice.ts'
import { dayAndTime, timeOfDay } from './terminal/wording.ts'

/** The machines that have left the mesh and are not back. */
export async function askLost(ask: AskAgent): Promise<readonly LostPeer[]> {
  return (await ask('lost-peers', isLostList).catch(() => undefined)) ?? []
}

/** What `hg peers` and `hg doctor` say about a missing machine. `now` is in milliseconds since 1970. */
export function lostNotice(
  { name, lostAt }: LostPeer,
  now: number,
): { readonly problem: string; readonly hint: string } {
  return {
    problem: `lost contact with ${printable(name)} at ${dayAndTime(lostAt, now)}`,
    hint: DOCTOR_ADVICE['lost-peer'],
  }
}

/** What the summary says about a machine that the build was using. */
export function lostDuringBuild({ name, lostAt, returnedAt, hasLeft }: LostPeer): string {
  const until = returnedAt === null ? '' : ` until ${timeOfDay(returnedAt)}`
  const what = hasLeft ? `${printable(name)} left the mesh` : `lost contact with ${printable(name)}`
  return `${what} at ${timeOfDay(lostAt)}; the build went on without it${until}`
}
