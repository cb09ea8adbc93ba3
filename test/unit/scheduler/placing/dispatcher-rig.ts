import type { Clock } from '../../../../src/base/clock.ts'
import { Dispatcher, type DispatcherComponents } from '../../../../src/scheduler/placing/dispatcher.ts'
import { RelativeSpeeds } from '../../../../src/scheduler/placing/relative-speeds.ts'
import { SimRandom } from '../../../sim/random.ts'

/** The dispatcher of a client whose cores are all busy. */
export function dispatcherFor(clock: Clock, peers: DispatcherComponents['peers']): Dispatcher {
  const estimates = { relativeSpeeds: new RelativeSpeeds({ clock }), costs: { typicalMs: 100 }, latencyMs: () => 1 }
  return new Dispatcher({ clock, peers, random: new SimRandom(1), freeCores: () => 0, ...estimates })
}
