import { NODE_STOPPED } from '../../base/launcher/launcher-constants.ts'
import { commandCounts } from '../../status/command-listing.ts'
import { currentAdvice } from '../../status/current-advice.ts'
import { isJobList, JOBS_LISTED_MAX } from '../../status/job-listing.ts'
import { isNotJoined } from '../../status/not-joined.ts'
import { countedReason, splitByCause } from '../../status/reasons.ts'
import { type BuildSummary, isBuildSummary } from '../../status/snapshot.ts'
import { isUnreachedList } from '../../status/unreached.ts'
import { type BuildChecks, isBuildChecks } from '../../status/verification.ts'
import { type AskAgent, askList, isLines } from '../agent-client.ts'
import { seenLibraryLine } from '../cc/preloaded-library.ts'
import { compatibleLines, thinLtoLines } from '../cc/summary-lines.ts'
import { faultyNotice, lostDuringBuild } from '../peer-notices.ts'
import { shippingLines } from '../shipping-hints.ts'
import { counted, elapsed } from '../terminal/wording.ts'
import { type MissedCompilesInit, missedCompiles } from './missed-compiles.ts'
import { allCoresLines, SUMMARY_ADVICE } from './summary-advice.ts'

export const NODE_RESTARTED = 'the node restarted during the build, so only the compiles since then are counted'

/** How many reasons fit on the summary line; `hg jobs` shows them all. */
const REASONS_SHOWN = 4
/** The same for machines, which `hg why` lists. */
const PEERS_SHOWN = 5

/** `142 compiles: 20 cached, 76 on fast-box, 40 on pi, 6 here (6 with warnings) · 4 configure tests · 12.3 s` */
export function summaryLine(summary: BuildSummary, ms: number): string {
  const early = summary.startedEarly ? [`${summary.startedEarly} started early by compiling ahead`] : []
  const others = [...unsplitPart(summary), ...probesPart(summary), ...linksPart(summary), ...commandsPart(summary)]
  return [compilesPart(summary), ...early, ...others, elapsed(ms)].join(' · ')
}

function unsplitPart({ unsplit = 0 }: BuildSummary): readonly string[] {
  return unsplit === 0 ? [] : [`${counted(unsplit, 'call')} with several inputs ran here without being split`]
}

function commandsPart({ commands = 0, commandsCached = 0 }: BuildSummary): readonly string[] {
  return commands === 0 ? [] : [commandCounts({ count: commands, cached: commandsCached })]
}

function probesPart({ probes = 0, probesCached = 0 }: BuildSummary): readonly string[] {
  if (probes === 0) return []
  return [`${counted(probes, 'configure test')}${probesCached > 0 ? ` (${probesCached} cached)` : ''}`]
}

/** Most links are too quick to be cached, so they are only mentioned after a hit. */
function linksPart({ links = 0, linksCached = 0 }: BuildSummary): readonly string[] {
  if (linksCached === 0) return []
  return [`${linksCached < links ? `${linksCached} of ` : ''}${counted(links, 'link')} cached`]
}

function compilesPart(summary: BuildSummary): string {
  const { compiles, cached, ahead = 0, byPlace, localReasons, localCauses } = summary
  if (compiles === 0) return 'no compiles'
  const remote = Object.values(byPlace).reduce((sum, count) => sum + count, 0)
  const local = Math.max(0, compiles - remote - cached)
  const places = [
    ...(cached > 0 ? [`${cached} cached${ahead > 0 ? ` (${ahead} compiled on save)` : ''}`] : []),
    ...peersPart(byPlace),
  ]
  const reasons = sortedByCount(splitByCause(localReasons, localCauses)).map(([code, count]) =>
    countedReason(count, code),
  )
  const shown = reasons.slice(0, REASONS_SHOWN)
  if (reasons.length > REASONS_SHOWN) shown.push('…')
  if (local > 0) places.push(shown.length === 0 ? `${local} here` : `${local} here (${shown.join(', ')})`)
  return `${counted(compiles, 'compile')}: ${places.join(', ')}`
}

function peersPart(byPlace: BuildSummary['byPlace']): readonly string[] {
  const named = [...sortedByCount(byPlace)]
  if (named.length > PEERS_SHOWN) {
    const others = named.splice(PEERS_SHOWN - 1)
    named.push([`${others.length} other machines`, others.reduce((sum, [, count]) => sum + count, 0)])
  }
  return named.map(([name, count]) => `${count} on ${name}`)
}

/** Sorts counts in descending order, breaking ties by name. */
export function sortedByCount(counts: Readonly<Record<string, number>>): readonly (readonly [string, number])[] {
  return Object.entries(counts).sort(([a, some], [b, others]) => others - some || (a < b ? -1 : 1))
}

/**
 * Prints the summary of a build and returns its counts; undefined if the node no longer has them. With `searched`, a
 * build without compiles is searched for objects that it made in another way.
 */
export async function printSummary(
  ask: AskAgent,
  build: string,
  ms: number,
  report: (line: string) => void,
  searched: MissedCompilesInit | undefined,
): Promise<BuildSummary | undefined> {
  const counts = await ask('build-summary', isBuildSummary, { build }).catch(() => undefined)
  if (counts === undefined) return void report(NODE_STOPPED)
  const reportAll = (lines: readonly (string | undefined)[]) => {
    for (const line of lines) if (line !== undefined) report(line)
  }
  // Other commands explain new objects: a hit restores them, and a Fortran compiler writes them.
  const isEmpty = counts.compiles === 0 && !counts.linksCached && !counts.probes && !counts.commands && !counts.unsplit
  const bypassed = isEmpty && searched ? await whyBypassed(ask, build, counts, searched) : undefined
  if (counts.compiles > 0) reportAll(await askList(ask, 'incremental-notices', isLines))
  report(bypassed ?? summaryLine(counts, ms))
  if (searched && counts.localReasons['environment']) reportAll([await seenLibraryLine(ask, build, searched)])
  const sharing = counts.sharing && currentAdvice(counts.sharing)
  if (sharing?.isTemporary) report(`the same files were already compiled in other directories. ${sharing.remedy}`)
  else if (counts.sharing?.needsRecipe)
    report(`the same files were already compiled in other directories; ${SUMMARY_ADVICE['share-cache']}`)
  if (counts.compatible)
    report(
      `${counted(counts.compatible, 'object')} from compatible compilers: valid, but not byte-equal to a local build`,
    )
  reportAll([...(counts.lost ?? []).map(lostDuringBuild), await missedPeers(ask, counts)])
  reportAll(await askList(ask, 'mesh-news', isLines))
  const shipping = await shippingLines(ask, counts.localReasons)
  // Sending the compiler keeps the objects byte-equal, so that advice comes first.
  reportAll([...shipping, ...(await compatibleLines(ask, build, counts, shipping))])
  reportAll(await thinLtoLines(ask, counts, ms))
  reportAll(await allCoresLines(ask, counts))
  reportAll(await checkResults(ask, build))
  return counts
}

/** Lists the build's links only if it has new objects, which is rare. */
async function whyBypassed(
  ask: AskAgent,
  build: string,
  { links }: BuildSummary,
  searched: MissedCompilesInit,
): Promise<string | undefined> {
  const hint = missedCompiles(searched)
  if (hint === undefined || !links) return hint
  const jobs = await askList(ask, 'jobs', isJobList, { last: JOBS_LISTED_MAX })
  const linked = jobs.filter((job) => job.build === build && job.link).map(({ subject }) => subject)
  return missedCompiles({ ...searched, linked })
}

/** A hint for a build that found no peers although members are nearby. */
export async function missedPeers(ask: AskAgent, { localReasons }: BuildSummary): Promise<string | undefined> {
  if ((localReasons['no-peers'] ?? 0) === 0) return undefined
  const [first] = (await askList(ask, 'unreached-peers', isUnreachedList)).filter((peer) => !isNotJoined(peer))
  if (first?.reason === 'not-there') return first.problem
  return first && `${first.name ?? first.address} cannot join the mesh: ${SUMMARY_ADVICE['see-peers']}`
}

/** The lines of a build's summary about `--verify` and about peers that were newly found wrong. */
export async function checkResults(ask: AskAgent, build: string): Promise<readonly string[]> {
  const checks = await ask('build-checks', isBuildChecks, { build }).catch(() => undefined)
  const notices = (checks?.faulty ?? []).map(faultyNotice)
  return [
    ...(checks?.verified ? verifiedLines(checks.verified) : []),
    ...notices.flatMap(({ problem, hint }) => [`warning: ${problem}`, `hint: ${hint}`]),
  ]
}

function verifiedLines({ same, different, incomparable, differences }: NonNullable<BuildChecks['verified']>) {
  const counts = [`${same} equal to a local compile`, `${different} different`]
  if (incomparable > 0) counts.push(`${incomparable} not reproducible or not comparable`)
  const unlisted = different - differences.length
  return [
    `verified ${counted(same + different + incomparable, 'result')}: ${counts.join(', ')}`,
    ...differences.map(({ output, from }) => `  ${output} from ${from} differed; the build got the local one`),
    ...(unlisted > 0 ? [`  and ${unlisted} more`] : []),
  ]
}
