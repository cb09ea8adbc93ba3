import { added, counts, fields, nullable, number, type Shaped } from '../base/data/shape.ts'
import type { RunningJob } from '../execution/calls/job-log.ts'
import { type BuildStatus, buildProgress } from './history/builds.ts'

/** The progress of a running build. */
export const isBuildProgress = fields({
  compiles: number,
  /** The compile count of the build files or of the last similar build, and the time left; null if unknown. */
  expected: nullable(number),
  leftMs: nullable(number),
  /** Running compiles by node name; `here` is the client. */
  running: counts,
  /** Links that are running, if any. */
  linking: added(number),
})
export type BuildProgress = Shaped<typeof isBuildProgress>

export function progressOf(
  build: BuildStatus | undefined,
  running: Iterable<RunningJob>,
  nameOf: (peer: string) => string,
  now: number,
): BuildProgress {
  const byPlace = new Map<string, number>()
  let linking = 0
  for (const { build: id, link, progress } of running) {
    if (id !== build?.id || progress.at === undefined) continue
    if (link) linking += 1
    const place = progress.at === 'here' ? 'here' : nameOf(progress.at)
    byPlace.set(place, (byPlace.get(place) ?? 0) + 1)
  }
  const estimate = build && buildProgress(build, now)
  return {
    compiles: build?.compiles ?? 0,
    expected: estimate?.total ?? null,
    leftMs: estimate?.leftMs ?? null,
    running: Object.fromEntries(byPlace),
    ...(linking > 0 && { linking }),
  }
}
