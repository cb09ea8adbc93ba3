import { silentLog } from '../../../../src/base/log.ts'
import { Dialer } from '../../../../src/node/libp2p/discovery-dialer.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { SimClock } from '../../../sim/clock.ts'
import { SimRandom } from '../../../sim/random.ts'

export const SELF = 'm' as PeerId
/** Has the smaller id, so it is we who wait for its call. */
export const ELDER = 'a' as PeerId
/** Has the larger id: we call at once. */
export const YOUNGER = 'z' as PeerId
export const HERE = ['/ip4/10.0.0.9/tcp/9000']

/** A node and the calls that it makes; those to peers that are `up` succeed. `names` has IP addresses, or an error code. */
export function node({ answerMs = 0 } = {}) {
  const clock = new SimClock()
  const connected = new Set<PeerId>()
  const up = new Map<string, PeerId>()
  const names = new Map<string, readonly string[] | string>()
  const calls: { readonly at: number; readonly addresses: readonly string[] }[] = []
  /** The static peers that the user would be told of, once for each failure. */
  const reported: string[] = []
  const dial = async (addresses: readonly string[], peer: PeerId | undefined) => {
    calls.push({ at: clock.now(), addresses })
    if (answerMs > 0) await clock.sleep(answerMs)
    const there = addresses.map((address) => up.get(address)).find((each) => each !== undefined)
    if (there === undefined || (peer !== undefined && there !== peer)) throw new Error('no answer')
    connected.add(there)
    return there
  }
  const dialer = new Dialer({
    clock,
    random: new SimRandom(1),
    log: silentLog,
    self: SELF,
    connected: (peer) => connected.has(peer),
    peerCount: () => connected.size,
    dial,
    dialStatic: (address, reportAs) =>
      dial([address], undefined).catch((error) => {
        if (reportAs !== undefined) reported.push(reportAs)
        throw error
      }),
    resolve: async ({ host }) => {
      const answer = names.get(host) ?? 'ENOTFOUND'
      if (typeof answer === 'string') throw Object.assign(new Error(answer), { code: answer })
      return answer
    },
    unresolved: (name) => reported.push(name),
  })
  return { clock, dialer, connected, up, names, calls, reported }
}
