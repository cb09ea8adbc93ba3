import type { Slots } from '../../base/async/slots.ts'
import type { Demand } from './demand.ts'
import type { DispatchJob } from './dispatcher.ts'

interface LocalCores {
  readonly cores: number
  readonly localSlots: Pick<Slots, 'used'>
  readonly lightSlots: Pick<Slots, 'used'>
}

/** A build's guesses, and what the peers that could take them offer. */
interface GuessedWork extends Pick<Demand, 'slots' | 'throughput'> {
  /** The cost of those that have not been made yet. */
  readonly ms: number
  readonly arePredicted: boolean
  /** Whether one of them is running on this machine. */
  readonly runsLocally: () => boolean
  /** The build's `-j`, as long as guesses run here in the place of its jobs. */
  readonly jobs: () => number | undefined
}

/** The terms on which a call is placed while it competes with its build's guesses. */
export function besideGuesses(
  { cores, localSlots, lightSlots }: LocalCores,
  call: DispatchJob,
  { ms, slots, throughput, arePredicted, runsLocally, jobs }: GuessedWork,
): DispatchJob {
  // With compatible compilers an idle core is always best, because preprocessing first makes a peer's result later.
  const prefersLocal = ms > slots * call.costMs || (call.compatible !== undefined && arePredicted)
  const localRoom = (idle: number) => {
    const room = Math.min(call.localRoom?.(idle) ?? idle, (jobs() ?? Number.POSITIVE_INFINITY) - localSlots.used)
    if (!runsLocally()) return room
    // Beside a critical guess, one core stays free to feed the peers, and two if they do more than this machine.
    return Math.min(room, cores - localSlots.used - lightSlots.used - (throughput > cores ? 2 : 1))
  }
  return { ...call, prefersLocal, localRoom }
}
