import { printable } from '../../base/data/printable.ts'
import { isWorkerList, type WorkerStatus } from '../../status/snapshot.ts'
import { isMismatchList } from '../../tools/cc/plans/scanner-checks.ts'
import { askList } from '../agent-client.ts'
import { type CheckContext, type Diagnosis, ok, warn } from '../doctor/diagnosis.ts'
import { DOCTOR_ADVICE } from '../doctor/doctor-advice.ts'
import { counted, listed } from '../terminal/wording.ts'
import { compatibleHints, probesAt, probesOf, withdrawalHint } from './compatible-hints.ts'

/** Reports on the peers that can help only with a compatible compiler. */
export async function checkCompatible({ ask, settings }: CheckContext): Promise<readonly Diagnosis[]> {
  const workers = await askList(ask, 'peers', isWorkerList)
  const self = workers.find((worker) => worker.self)
  if (self === undefined) return []
  const listing = await probesOf(ask)
  const probes = listing.probes ?? []
  const others = workers.filter((worker) => !worker.self && worker.slots > 0)
  const peers = others.filter(
    (peer) => probesAt(peer, probes).length > 0 || !mayUseSameCompiler(peer, self) || withdrawalHint(peer, self),
  )
  const qualified = peers.filter((peer) => probesAt(peer, probes).some(({ state }) => state === 'passed'))
  // Whoever has had a compiler qualified knows the option.
  const isOptedIn = settings.compatible || qualified.length > 0
  const hints = compatibleHints({ self, peers, probes, clang: listing.clang, isOptedIn })
  const names = listed(qualified.map(({ name }) => name))
  return [
    ...(qualified.length === 0 ? [] : [ok(`${names} qualified for \`--compatible\``)]),
    ...hints.map(({ problem, hint }): Diagnosis => warn(problem, hint)),
  ]
}

/** A node that has not identified a compiler yet cannot tell. Between like Linux machines, the compiler can be sent. */
function mayUseSameCompiler(peer: WorkerStatus, self: WorkerStatus): boolean {
  if (self.toolchains.length === 0 || (self.os === 'linux' && peer.os === self.os && peer.arch === self.arch))
    return true
  return peer.toolchains.some(({ id }) => self.toolchains.some((own) => own.id === id))
}

/** Reports the sources for which the compiler read a file that the include scanner had missed. */
export async function checkScanner({ ask }: Pick<CheckContext, 'ask'>): Promise<readonly Diagnosis[]> {
  const mismatches = await askList(ask, 'scanner-mismatches', isMismatchList)
  const latest = mismatches.at(-1)
  if (latest === undefined) return []
  const more = mismatches.length === 1 ? '' : `, and files of ${counted(mismatches.length - 1, 'other source')}`
  return [
    warn(
      `the include scanner missed ${printable(latest.file)} for ${printable(latest.source)}${more}`,
      DOCTOR_ADVICE['report-scanner'],
    ),
  ]
}
