import type { TidyFinding } from './findings.ts'

/** Whether the source with this index may read a file. */
export type MayRead = (source: number, file: string) => boolean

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
export function keepsFixes(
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
      const variant = variants.get(key) ?? { finding, sources: new Set<number>(), isKept: kept.has(finding) }
      variants.set(key, variant)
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
