import { added, both, counts, fields, flag, list, nullable, number, type Shaped, text } from '../base/data/shape.ts'
import { ACTIVITY_JOBS_MAX, PEERS_MAX } from '../base/limits/limits.ts'
import type { RunningJob } from '../execution/calls/job-log.ts'
import { isBuildCommands } from './command-listing.ts'
import { isExplanation } from './explanation/explanation.ts'
import { isBuildStatus } from './history/builds.ts'
import type { History } from './history/history.ts'
import { isJobStatus } from './job-listing.ts'

/** The most builds that a node lists in one reply. */
const BUILDS_MAX = 200
/** A node has at most one running job per waiting launcher. */
const RUNNING_MAX = 10_000

const isRunningJob = fields({
  build: nullable(text),
  startedAt: number,
  subject: text,
  /** The peer compiling it; null if it runs locally or is waiting. */
  peer: nullable(text),
  /** That peer's id, since names may repeat. */
  peerId: added(text),
  /** Whether a compiler is running for it, and for how long. */
  runs: flag,
  runsMs: added(number),
  /** Set if its build has not asked for it yet. */
  guess: added(flag),
})

/** A node's running jobs, and its recent jobs and builds. */
export const isNodeActivity = fields({
  id: text,
  name: text,
  /** Its clock, in milliseconds since 1970. */
  now: number,
  running: list(isRunningJob, RUNNING_MAX),
  jobs: list(isJobStatus, ACTIVITY_JOBS_MAX),
  builds: list(isBuildStatus, BUILDS_MAX),
  /** Part of its `hg stats --week`. */
  week: added(fields({ savedCpuMs: counts, cpuMsByClient: counts })),
})
export type NodeActivity = Shaped<typeof isNodeActivity>
export const isMeshActivity = list(isNodeActivity, PEERS_MAX + 1)

/** The jobs and the builds of all nodes, each with the name of its node. */
export const isMeshJobs = list(both(fields({ node: text }), isJobStatus), ACTIVITY_JOBS_MAX)
export type MeshJobs = Shaped<typeof isMeshJobs>
export const isMeshBuilds = list(both(fields({ node: text }), isBuildStatus), BUILDS_MAX * (PEERS_MAX + 1))
export type MeshBuilds = Shaped<typeof isMeshBuilds>

/** One build and its jobs. */
export const isBuildDetails = fields({
  id: text,
  name: text,
  build: isBuildStatus,
  jobs: list(isJobStatus, ACTIVITY_JOBS_MAX),
  explanation: added(isExplanation),
  /** Only with `--cache-commands`. */
  commands: added(isBuildCommands),
})
/** Null if the node does not have the build. */
export const isBuildPage = nullable(isBuildDetails)
export type BuildPage = Shaped<typeof isBuildPage>

/** One job with its command line. `words` is empty if the command line has been pruned. */
export const isJobDetails = fields({
  name: text,
  job: isJobStatus,
  cwd: text,
  words: list(text, Number.POSITIVE_INFINITY),
})
/** Null if the job has been pruned. */
export const isJobPage = nullable(isJobDetails)
export type JobPage = Shaped<typeof isJobPage>

export interface OwnActivityParts {
  readonly self: { readonly id: string; readonly name: string }
  readonly now: number
  readonly running: Iterable<RunningJob>
  readonly history: Pick<History, 'jobsSince' | 'builds'>
  readonly nameOf: (peer: string) => string
}

/** This node's activity since the time `since`, limited to jobs with an id above `after`. */
export function ownActivity(
  { self, now, running, history, nameOf }: OwnActivityParts,
  { since, after }: { readonly since: number; readonly after: number },
): NodeActivity {
  return {
    ...self,
    now,
    running: Array.from(running, ({ build, startedAt, subject, isGuess, progress: { at, atSince = startedAt } }) => ({
      build: build ?? null,
      startedAt,
      subject,
      ...(at === undefined || at === 'here' ? { peer: null } : { peer: nameOf(at), peerId: at }),
      runs: at !== undefined,
      runsMs: at === undefined ? 0 : Math.max(0, now - atSince),
      ...(isGuess && { guess: true }),
    })).slice(0, RUNNING_MAX),
    jobs: history.jobsSince(since, ACTIVITY_JOBS_MAX, after),
    builds: history.builds(since, BUILDS_MAX),
  }
}
