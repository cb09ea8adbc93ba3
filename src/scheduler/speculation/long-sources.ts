import { dirname } from 'node:path'
import { SPECULATION_FOLDER_MAX } from '../../base/ahead-limits.ts'
import { baseName, inFolder } from '../../compiler/calls/file-name.ts'
import type { SyncFiles } from '../../compiler/includes/sync-files.ts'
import type { JobCosts } from '../placing/job-costs.ts'
import { applied, type PatternRule, stemOf } from './pattern-rule.ts'

export interface LongSourcesComponents {
  readonly files: Pick<SyncFiles, 'stat' | 'list'>
  readonly costs: Pick<JobCosts, 'estimate'>
}

export interface LongSourcesInit {
  readonly cwd: string
  /** What headers add to the size of each source: see `sizeOf`. */
  readonly headerBytes: number
  /** Compiles that peers run at once. */
  readonly slots: number
}

/** A source that a build has yet to compile, if it belongs to that build. */
export interface UnbuiltSource {
  readonly stem: string
  /** Absolute path of its object. */
  readonly output: string
  readonly costMs: number
}

/** Among sources that cost about the same, the order does not matter. */
const LONG_TIMES_MEAN = 1.5
/** Nor does it for one that takes less of the time that the mesh needs for the whole folder. */
const LONG_FOLDER_SHARE = 0.15
/** Nobody notices a shorter wait. */
const LONG_MIN_MS = 50

/** The sources of a rule that a build would wait for in the end if it came to them late; the longest first. */
export function longSources(
  components: LongSourcesComponents,
  rule: PatternRule,
  init: LongSourcesInit,
): readonly UnbuiltSource[] {
  const all = unbuiltSources(components, rule, init)
  const totalMs = all.reduce((sum, { costMs }) => sum + costMs, 0)
  const longMs = Math.max(
    LONG_MIN_MS,
    (LONG_TIMES_MEAN * totalMs) / all.length,
    (LONG_FOLDER_SHARE * totalMs) / init.slots,
  )
  return all.filter(({ costMs }) => costMs >= longMs).sort((a, b) => b.costMs - a.costMs)
}

function unbuiltSources(
  { files, costs }: LongSourcesComponents,
  rule: PatternRule,
  { cwd, headerBytes }: LongSourcesInit,
): readonly UnbuiltSource[] {
  const folder = dirname(inFolder(cwd, rule.source))
  const found = files.stat(folder)
  const names = typeof found === 'object' ? files.list(folder, found.dev) : undefined
  if (names === undefined || names.length > SPECULATION_FOLDER_MAX) return []
  return names.flatMap((name) => {
    const stem = stemOf(name)
    const call = applied({ ...rule, args: [] }, stem)
    const output = inFolder(cwd, call.output)
    if (baseName(call.source) !== name || files.stat(output) !== undefined) return []
    const source = inFolder(cwd, call.source)
    const file = files.stat(source)
    if (typeof file !== 'object' || file.kind !== 'file') return []
    return { stem, output, costMs: costs.estimate({ source, bytes: file.size + headerBytes }) }
  })
}
