import { isDeepStrictEqual } from 'node:util'
import { findingsOf, type TidyFinding } from './findings.ts'
import { isClean, type TidyReport } from './tidy-report.ts'

export interface MergeInit {
  /** The sources as clang-tidy makes them absolute. */
  readonly sources: readonly string[]
  /** Whether this clang-tidy names each source before it checks it. */
  readonly namesSources: boolean
  readonly mayRead: MayRead
}

/**
 * The report of one run on several sources, from the reports of a run on each. One run sorts all findings, prints a
 * repeated one once, and adds up its counts. Undefined if its output could be any different.
 */
export function mergeReports(
  reports: readonly TidyReport[],
  { sources, namesSources, mayRead }: MergeInit,
): TidyReport | undefined {
  const lists = reports.flatMap((report) => (isClean(report) ? [findingsOf(report) ?? []] : []))
  const isParsed = lists.every((list, at) => list.length > 0 || reports[at]?.findings === '')
  const findings = lists.length === reports.length && isParsed ? mergeFindings(lists, mayRead) : undefined
  const totals = findings && mergeTotals(reports, findings.filter(({ isError }) => isError).length)
  if (findings === undefined || totals === undefined) return undefined
  let warnings = 0
  const progress = reports.map((report, at) => {
    warnings += Number.parseInt(report.progress, 10) || 0
    const path = Buffer.from(sources[at] ?? '').toString('latin1')
    const name = namesSources ? `[${at + 1}/${reports.length}] Processing file ${path}.\n` : ''
    return name + (warnings > 0 ? `${counted(warnings, 'warning')} generated.\n` : '')
  })
  const [head] = /^---\n.*\n.*\n/.exec(reports[0]?.fixes ?? '') ?? [headOfFixes(sources[0] ?? '')]
  return {
    exitCode: Math.max(...reports.map(({ exitCode }) => exitCode)),
    progress: progress.join(''),
    findings: findings.map(({ text }) => text).join(''),
    totals,
    fixes: findings.length === 0 ? '' : `${head}${findings.map(({ entry }) => entry).join('')}...\n`,
  }
}

/** The exported fixes name the first source, even if that has no findings. */
function headOfFixes(source: string): string {
  const quoted = /^[ -~]*$/.test(source) ? `'${source.replaceAll("'", "''")}'` : JSON.stringify(source)
  return `---\nMainSourceFile:  ${Buffer.from(quoted).toString('latin1')}\nDiagnostics:\n`
}

function mergeFindings(
  lists: readonly (readonly TidyFinding[])[],
  mayRead: MayRead,
): readonly TidyFinding[] | undefined {
  /** The findings at each position, as the first source that has any there reports them. */
  const merged = new Map<string, readonly TidyFinding[]>()
  const spellings = new Map<string, string>()
  for (const list of lists) {
    for (const [position, found] of Map.groupBy(list, ({ file, offset }) => `${offset} ${file}`)) {
      const first = merged.get(position) ?? found
      if (!areRepeats(first, found)) return undefined
      merged.set(position, first)
    }
    // One run remembers the name by which it first opened a file.
    for (const { file, absoluteFile } of list) {
      if ((spellings.get(absoluteFile) ?? file) !== file) return undefined
      spellings.set(absoluteFile, file)
    }
  }
  const kept = [...merged.values()].flat()
  if (!keepsFixes(lists, new Set(kept), mayRead)) return undefined
  return kept.sort((a, b) => (a.file === b.file ? a.offset - b.offset : a.file < b.file ? -1 : 1))
}

/** The notes and fixes of a repeated finding may differ, and the first are printed. */
function areRepeats(first: readonly TidyFinding[], later: readonly TidyFinding[]): boolean {
  const facts = ({ title, absoluteFile }: TidyFinding) => [title, absoluteFile]
  return isDeepStrictEqual(first.map(facts), later.map(facts))
}

/** Why clang-tidy suppresses warnings, in the order in which it lists them. */
const SUPPRESSED = ['in non-user code', 'due to line filter', 'NOLINT', 'with check filters']
const TOTALS =
  /^(?:Suppressed \d+ warnings \((.*)\)\.\n)?(Use -header-filter.*\n)?(\d+ warnings? treated as errors?\n)?$/

function mergeTotals(reports: readonly TidyReport[], errors: number): string | undefined {
  const sums = new Map(SUPPRESSED.map((why) => [why, 0]))
  let advice = ''
  let countsErrors = false
  for (const { totals } of reports) {
    const [whole, suppressed, own, treated] = TOTALS.exec(totals) ?? []
    if (whole === undefined) return undefined
    for (const item of suppressed?.split(', ') ?? []) {
      const why = item.slice(item.indexOf(' ') + 1)
      const sum = sums.get(why)
      if (sum === undefined) return undefined
      sums.set(why, sum + Number.parseInt(item, 10))
    }
    advice = own ?? advice
    countsErrors ||= treated !== undefined
  }
  const items = [...sums].filter(([, sum]) => sum > 0)
  const all = items.reduce((total, [, sum]) => total + sum, 0)
  const listed = items.map(([why, sum]) => `${sum} ${why}`).join(', ')
  const treated = countsErrors ? `${counted(errors, 'warning')} treated as error${errors === 1 ? '' : 's'}\n` : ''
  return (all > 0 ? `Suppressed ${all} warnings (${listed}).\n` : '') + advice + treated
}

function counted(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`
}

/** Whether the source with this index may read a file. */
type MayRead = (source: number, file: string) => boolean

/** A finding with one particular fix. A rename, for example, replaces other uses in each source. */
interface Variant {
  readonly finding: TidyFinding
  /** The sources that report it with this fix. */
  readonly sources: Set<number>
  /** Whether one run on all sources would keep it, and drop the other variants as repeats. */
  readonly isKept: boolean
}

/**
 * clang-tidy drops a fix that overlaps with another, after it has removed repeated findings. This returns whether one
 * run would drop the same fixes of the `kept` findings as the separate runs did, whose findings are in `lists`.
 */
function keepsFixes(
  lists: readonly (readonly TidyFinding[])[],
  kept: ReadonlySet<TidyFinding>,
  mayRead: MayRead,
): boolean {
  const variants = new Map<string, Variant>()
  const hiding: number[] = []
  for (const [source, list] of lists.entries()) {
    let hasOtherFixes = false
    for (const finding of list) {
      const { absoluteFile, offset, title, ranges, lostFix } = finding
      // The ranges of a dropped fix are not exported, so it may differ in each source.
      const key = JSON.stringify([absoluteFile, offset, title, lostFix ? source : ranges])
      const variant = variants.getOrInsert(key, { finding, sources: new Set(), isKept: kept.has(finding) })
      variant.sources.add(source)
      hasOtherFixes ||= !variant.isKept
    }
    if (!list.some((finding) => finding.lostFix && kept.has(finding))) continue
    if (hasOtherFixes) return false // It may have overlapped with one of those only.
    hiding.push(source)
  }
  const remaining = [...variants.values()].filter(({ isKept, finding }) => isKept && !finding.lostFix)
  // A dropped fix still displaces others, in any file that its source reads.
  const mayBeDisplaced = ({ finding, sources }: Variant) =>
    hiding.some((source) => !sources.has(source) && finding.ranges.some(({ file }) => mayRead(source, file)))
  return !remaining.some(mayBeDisplaced) && !overlap(remaining)
}

/** Whether two fixes touch that no source has reported together. */
function overlap(variants: readonly Variant[]): boolean {
  const ranges = variants.flatMap(({ finding, sources }) => finding.ranges.map((range) => ({ ...range, sources })))
  for (const inFile of Map.groupBy(ranges, ({ file }) => file).values()) {
    let open: typeof inFile = []
    for (const range of inFile.sort((a, b) => a.start - b.start)) {
      open = open.filter(({ end }) => end >= range.start)
      if (open.some(({ sources }) => ![...sources].some((source) => range.sources.has(source)))) return true
      open.push(range)
    }
  }
  return false
}
