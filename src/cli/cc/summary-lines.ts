import { DEFAULT_TOOL, parseSubject } from '../../base/programs/tool-names.ts'
import { isJobList, JOBS_LISTED_MAX } from '../../status/job-listing.ts'
import { type BuildSummary, isWorkerList } from '../../status/snapshot.ts'
import { OPT_IN } from '../../tools/cc/compatible/opt-in.ts'
import { type AskAgent, askList } from '../agent-client.ts'
import { isNewHint, SUMMARY_ADVICE } from '../build/summary-advice.ts'
import { elapsed } from '../terminal/wording.ts'
import { compatibleHints, hasClang, probesOf } from './compatible-hints.ts'

/** Hints for a build whose compiler no peer has. A node shows each once, unless only the setting is missing. */
export async function compatibleLines(
  ask: AskAgent,
  build: string,
  { localReasons, needsOptIn }: BuildSummary,
  shippingLines: readonly string[],
): Promise<readonly string[]> {
  if ((localReasons['no-toolchain'] ?? 0) === 0) return []
  const jobs = await askList(ask, 'jobs', isJobList, { last: JOBS_LISTED_MAX })
  const lacking = jobs.filter((job) => job.build === build && job.reason === 'no-toolchain')
  // Only C and C++ have compatible compilers.
  if (lacking.length > 0 && lacking.every(({ subject }) => parseSubject(subject).tool !== DEFAULT_TOOL)) return []
  const workers = await askList(ask, 'peers', isWorkerList)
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
    const isOnlyObstacle =
      needsOptIn && hint.endsWith(OPT_IN) && peers.every((peer) => hasClang(peer, clang?.llvmMajor))
    if ((await isNewHint(ask, line)) || isOnlyObstacle) lines.push(line)
  }
  return lines
}

/** A quicker link is no reason to change a project's flags. */
const LINK_MIN_MS = 5_000

/** The hint for a build that spent most of its time in one link with clang's full LTO. */
export async function thinLtoLines(
  ask: AskAgent,
  { serialLtoMs = 0 }: Pick<BuildSummary, 'serialLtoMs'>,
  buildMs: number,
): Promise<readonly string[]> {
  if (serialLtoMs < Math.max(LINK_MIN_MS, buildMs / 2) || !(await isNewHint(ask, 'thin-lto'))) return []
  return [
    `one link took ${elapsed(serialLtoMs)} of this build, because clang’s \`-flto\` runs on one core; ` +
      SUMMARY_ADVICE['thin-lto'],
  ]
}
