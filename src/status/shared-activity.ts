import { dirname, isAbsolute, resolve } from 'node:path'
import { DEFAULT_TOOL, parseSubject } from '../base/programs/tool-names.ts'
import type { RunningJob } from '../execution/calls/job-log.ts'
import { foldersIn } from '../execution/calls/named-paths.ts'
import type { Privacy } from '../execution/privacy/privacy.ts'
import { namedPaths } from '../tools/registry.ts'
import type { BuildCommands } from './command-listing.ts'
import type { BuildStatus } from './history/builds.ts'
import { listedCommands } from './history/command-history.ts'
import type { History } from './history/history.ts'
import type { JobStatus } from './job-listing.ts'

/** What a node's activity is made from. */
export interface ActivitySource {
  readonly history: Pick<History, 'job' | 'jobsOf' | 'jobsSince' | 'build' | 'builds' | 'recorded'>
  readonly running: () => Iterable<RunningJob>
  readonly commands: (build: BuildStatus) => BuildCommands | undefined
}

export interface SharedActivityComponents extends Omit<ActivitySource, 'commands'> {
  readonly history: ActivitySource['history'] & Pick<History, 'folders' | 'hasPrivateJob' | 'commands'>
  readonly privacy: Markers
}

type Markers = Pick<Privacy, 'marksFolders'>

/**
 * The activity that other machines may see: no job or command that was private or that a marker covers now, and no build
 * that has one. Markers are looked for at each request.
 */
export function withoutPrivate({ history, running, privacy }: SharedActivityComponents): ActivitySource {
  /** Tests the directories of many jobs. Most share theirs, and usually none is marked. */
  const unmarkedAmong = (lists: Iterable<readonly string[]>): ((folders: readonly string[]) => boolean) => {
    if (!privacy.marksFolders([...new Set([...lists].flat())])) return () => true
    const isMarked = markerTest(privacy)
    return (folders) => !folders.some(isMarked)
  }

  const sharedJobs = (jobs: readonly JobStatus[]): readonly JobStatus[] => {
    const foldersById = history.folders.ofJobs(jobs.flatMap(({ id }) => id ?? []))
    const isUnmarked = unmarkedAmong(foldersById.values())
    return withoutMarkedNames(privacy, jobs).filter(({ id }) => {
      const folders = id === undefined ? undefined : foldersById.get(id)
      return folders !== undefined && isUnmarked(folders)
    })
  }

  /** Only its calls and commands show what a build works on, so it is hidden until the first. */
  const isShared = ({ id, cwd, command }: BuildStatus): boolean => {
    const calls = [...running()].filter(({ build }) => build === id)
    const commands = history.commands.of(id)
    const hasPrivateCommand = commands?.hasPrivate || (commands?.folders?.length ? false : undefined)
    const known = [...calls.map(({ isPrivate = false }) => isPrivate), history.hasPrivateJob(id), hasPrivateCommand]
    const folders = known.includes(false) && !known.includes(true) ? history.folders.ofBuild(id) : undefined
    const named = foldersIn(cwd, namedPaths(DEFAULT_TOOL, command.split(/[ '=]/)))
    const others = [cwd, ...named, ...calls.flatMap(foldersOf), ...(commands?.folders ?? [])]
    return folders !== undefined && !privacy.marksFolders([...new Set([...folders, ...others])])
  }

  return {
    running() {
      const jobs = [...running()].filter(({ isPrivate }) => !isPrivate)
      const isUnmarked = unmarkedAmong(jobs.map(foldersOf))
      return jobs.filter((job) => isUnmarked(foldersOf(job)))
    },
    commands(build) {
      const recorded = history.commands.of(build.id)
      // make may have put a password into a command line.
      return recorded && isShared(build) ? listedCommands({ ...recorded, uncached: [] }) : undefined
    },
    history: {
      jobsOf: (...query) => sharedJobs(history.jobsOf(...query)),
      jobsSince: (...query) => sharedJobs(history.jobsSince(...query)),
      builds: (...query) => history.builds(...query).filter(isShared),
      recorded(build) {
        const recorded = history.recorded(build)
        const calls = withoutMarkedNames(privacy, recorded.calls).map(({ sharing, ...call }) =>
          sharing && NAMES_PATH.test(`${sharing.why} ${sharing.remedy}`) ? call : { ...call, sharing },
        )
        return { ...recorded, calls }
      },
      job(id) {
        const found = history.job(id)
        const [job] = found ? sharedJobs([found.job]) : []
        if (found === undefined || job === undefined) return undefined
        if (job.link) return { ...found, job, words: [] } // A linker's options name paths in too many ways.
        // Its command line may name a marked project, for example after `-I`.
        const [program] = found.words
        return program !== undefined && privacy.marksFolders(foldersIn(found.cwd, namedPaths(program, found.words)))
          ? undefined
          : { ...found, job }
      },
      build(id) {
        const found = history.build(id)
        return found && isShared(found) ? found : undefined
      },
    },
  }
}

/** Looks for each directory's marker only once. */
function markerTest(privacy: Markers): (folder: string) => boolean {
  const marked = new Map<string, boolean>()
  return (folder) => marked.getOrInsertComputed(folder, () => privacy.marksFolders([folder]))
}

/** A directory in a text, other than that of the manual. */
const NAMES_PATH = /(?<!\bdocs)[/\\]/

/**
 * A job's reasons may name a file of another project, which may have been marked since. A path remains only if it is
 * absolute, so that this can be checked.
 */
function withoutMarkedNames<Job extends JobStatus>(privacy: Markers, jobs: readonly Job[]): readonly Job[] {
  const isMarked = markerTest(privacy)
  const isShown = (name: string) => (isAbsolute(name) ? !isMarked(dirname(name)) : !/[/\\]/.test(name))
  const shownChange = (change: string) => change.replace(/: (.*)/s, (all, path) => (isShown(path) ? all : ''))
  return jobs.map((job) => ({
    ...job,
    ...(job.miss && { miss: shownChange(job.miss) }),
    ...(job.noEffect && { noEffect: shownChange(job.noEffect) }),
    ...(job.cause && !isShown(job.cause) && { cause: undefined }),
    ...(job.noTree && { noTree: { reason: job.noTree.reason } }),
    ...(job.uncached && { uncached: { reason: job.uncached.reason } }),
  }))
}

function foldersOf({ cwd, subject }: RunningJob): readonly string[] {
  return cwd === undefined ? [] : [resolve(cwd), dirname(resolve(cwd, parseSubject(subject).source))]
}
