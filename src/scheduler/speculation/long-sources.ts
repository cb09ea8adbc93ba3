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
  /** The number of compiles that peers run at once. */
  readonly slots: number
}

/** A source that a build has yet to compile, assuming that it belongs to the build. */
export interface UnbuiltSource {
  readonly stem: string
  /** Absolute path of its object. */
  readonly output: string
  readonly costMs: number
}

/** A source is long if it costs this many times the mean. Among similar sources, the order does not matter. */
const LONG_TIMES_MEAN = 1.5
/** It must also take this share of the time that the mesh needs for the whole directory. */
const LONG_FOLDER_SHARE = 0.08
/** Nobody notices a shorter wait. */
const LONG_MIN_MS = 50

/** The sources of a rule that would delay the end of a build if they started late, the longest first. */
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
