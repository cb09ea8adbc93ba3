import { join } from 'node:path'
import { ACTIVITY_JOBS_MAX } from '../base/limits/limits.ts'
import { openTables } from '../base/state/tables-file.ts'
import { isLoopback } from '../base/system/tcp-user.ts'
import type { JobLog } from '../execution/calls/job-log.ts'
import { ACTIVITY_PROTOCOL } from '../protocols/activity.ts'
import { type BuildPage, ownActivity } from '../status/activity.ts'
import { BuildRecorder, type BuildRecorderComponents } from '../status/history/build-recorder.ts'
import { listedCommands } from '../status/history/command-history.ts'
import { firstDayOf } from '../status/history/day-counts.ts'
import { History } from '../status/history/history.ts'
import { HISTORY_TABLES } from '../status/history/history-file.ts'
import { activityHandler, MeshActivity, type OwnActivity } from '../status/mesh-activity.ts'
import { type ActivitySource, withoutPrivate } from '../status/shared-activity.ts'
import type { NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'

/** Records this node's compiler calls in the build history. */
export function startHistory(
  { clock, random, log, settings, stateDirectory, stops, flushes }: NodeBasics,
  jobs: JobLog,
  cores: number,
  watched: Pick<BuildRecorderComponents, 'peers' | 'ownLoad'>,
): { readonly history: History; readonly recorder: BuildRecorder } {
  const database = openTables(join(stateDirectory, 'history.sqlite'), HISTORY_TABLES, log)
  const history = new History({ clock, log, cores, database })
  const canCacheCommands = process.platform === 'linux' && settings.launcherHits !== 'off'
  const self = { name: settings.name, cores, canCacheCommands }
  const recorder = new BuildRecorder({ clock, random, history, jobs, ...watched, self })
  jobs.commands.subscribe((build, totals) => history.commands.set(build, totals))
  jobs.subscribe((record, called) => recorder.add(record, called))
  stops.add(() => history.stop())
  stops.add(() => recorder.stop())
  flushes.add(() => history.write())
  history.start()
  return { history, recorder }
}

/**
 * Serves this node's build activity to peers, except what is private, and returns clients for theirs:
 * one for this machine's user, and one for the web page, which other machines may be allowed to read.
 */
export function shareActivity(
  { clock, settings }: NodeBasics,
  { mesh, sessions, peers, jobs, history, recorder, privacy, nameOf }: NodeParts,
) {
  const self = { id: mesh.self, name: settings.name }
  const week = () => {
    const { savedCpuMs, cpuMsByClient } = history.stats(firstDayOf(7, clock.wallTime()))
    return { savedCpuMs, cpuMsByClient }
  }
  const activityOf = ({ history, running, commands }: ActivitySource): OwnActivity => ({
    self: mesh.self,
    job: (id) => {
      const found = history.job(id)
      return found === undefined ? null : { name: settings.name, job: found.job, cwd: found.cwd, words: found.words }
    },
    jobs: (request) => ({
      ...ownActivity({ self, now: clock.wallTime(), running: running(), history, nameOf }, request),
      week: week(),
    }),
    build: (id): BuildPage => {
      const build = history.build(id)
      if (build === undefined) return null
      const jobs = history.jobsOf(id, ACTIVITY_JOBS_MAX)
      return { ...self, build, jobs, explanation: recorder.explain(build, history), commands: commands(build) }
    },
  })
  const running = () => [...jobs.running(), ...jobs.runningGuesses()]
  const shared = activityOf(withoutPrivate({ history, running, privacy }))
  mesh.handle(ACTIVITY_PROTOCOL, activityHandler({ clock, own: shared }))
  const client = (own: OwnActivity) =>
    new MeshActivity({
      clock,
      sessions,
      own,
      peers: () => peers.alive().flatMap(({ id, connected }) => (connected ? id : [])),
    })
  const forUser = client(
    activityOf({ history, running, commands: ({ id }) => listedCommands(history.commands.of(id)) }),
  )
  const isPageLocal = settings.httpHost === 'localhost' || isLoopback(settings.httpHost)
  return { forUser, forPages: isPageLocal ? forUser : client(shared), isPageLocal }
}
