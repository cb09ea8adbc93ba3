import { fields, flag } from '../../base/shape.ts'
import { type BuildSummary, isWorkerList } from '../../status/snapshot.ts'
import type { AskAgent } from '../agent-client.ts'
import { compatibleHints, probesOf } from '../compatible-hints.ts'

const isShowAnswer = fields({ isNew: flag })

/** Hints for a build whose compiler no peer has. A node shows each once; `hg doctor` repeats them. */
export async function compatibleLines(
  ask: AskAgent,
  build: string,
  { localReasons }: BuildSummary,
  shippingLines: readonly string[],
): Promise<readonly string[]> {
  if ((localReasons['no-toolchain'] ?? 0) === 0) return []
  const workers = (await ask('peers', isWorkerList).catch(() => undefined)) ?? []
  const self = workers.find((worker) => worker.self)
  if (self === undefined) return []
  const { probes, clang } = await probesOf(ask, build)
  // Sending the compiler gives identical objects, so that advice is enough for whoever has not opted in.
  if (probes === null && shippingLines.length > 0) return []
  const peers = workers.filter((worker) => !worker.self && worker.slots > 0)
  const lines: string[] = []
  const view = { self, peers, probes: probes ?? [], clang, isOptedIn: probes !== null }
  for (const { problem, hint } of compatibleHints(view)) {
    const line = `${problem}; ${hint}`
    const answer = await ask('show-hint', isShowAnswer, { hint: line }).catch(() => undefined)
    if (answer?.isNew) lines.push(line)
  }
  return lines
}
