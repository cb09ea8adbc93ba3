import { printable } from '../../base/data/printable.ts'
import { wholeNumber } from '../../node/settings/setting-kinds.ts'
import { isJobList, JOBS_LISTED_MAX, type JobStatus, placeOf } from '../../status/job-listing.ts'
import { briefMiss, briefReason, countedCode, showsAsFailed } from '../../status/reasons.ts'
import { isProducedObjectList, type ProducedObject } from '../../status/verification.ts'
import { type Command, JSON_FLAG } from '../command.ts'
import { EXIT, noNode } from '../exit-codes.ts'
import { numberFlag } from '../number-flag.ts'
import { type Paint, PLAIN, paintFor } from '../terminal/paint.ts'
import { textTable } from '../terminal/text-table.ts'
import { dayAndTime, elapsed } from '../terminal/wording.ts'

const JOBS_SHOWN = 20

export const jobs: Command = {
  words: ['jobs'],
  verbatim: true,
  summary: 'list recent compiles: where each ran, and how long each phase took',
  flags: [
    { name: 'last', shape: 'value', usage: '--last N', help: `the last N (default: ${JOBS_SHOWN})` },
    { name: 'from', shape: 'value', usage: '--from NAME', help: 'list the objects that machine compiled, by build' },
    JSON_FLAG,
  ],
  run: async ({ flags }, { ask, clock, env, terminal }) => {
    if (typeof flags.from === 'string') {
      const objects = await ask('produced-by', isProducedObjectList, { machine: flags.from })
      if (objects === undefined) throw noNode()
      const text = producedObjectsText(objects, flags.from, clock.wallTime())
      terminal.out(flags.json === true ? `${JSON.stringify({ objects })}\n` : text)
      return EXIT.ok
    }
    const last = numberFlag('last', flags.last, wholeNumber(1, JOBS_LISTED_MAX)) ?? JOBS_SHOWN
    const listed = await ask('jobs', isJobList, { last })
    if (listed === undefined) throw noNode()
    const table = () => jobsTable(listed, clock.wallTime(), paintFor(terminal.columns, env))
    terminal.out(flags.json === true ? `${JSON.stringify({ jobs: listed })}\n` : table())
    return EXIT.ok
  },
}

/** Formats the output of `hg jobs`. `now` is in milliseconds since 1970. */
export function jobsTable(listed: readonly JobStatus[], now: number, paint: Paint = PLAIN): string {
  const rows = listed.map((job) => [
    dayAndTime(job.startedAt, now),
    { text: placeOf(job), paint: emphasisOf(job, paint) },
    elapsed(job.phases.totalMs ?? 0),
    PHASES.flatMap(([key, name]) =>
      job.phases[key] === undefined ? [] : [`${name} ${elapsed(job.phases[key])}`],
    ).join(', '),
    [job.subject, ...notes(job)].join('  '),
  ])
  const head = ['AT', 'WHERE', 'TOTAL', 'PHASES', 'WHAT'].map((text) => ({ text, paint: paint.muted }))
  return textTable([head, ...rows])
}

/** Uses the same colours as the status page. */
function emphasisOf(job: JobStatus, paint: Paint): (text: string) => string {
  const { peer, cache } = job
  if (showsAsFailed(job)) return paint.bad
  if (peer !== null) return paint.remote
  return cache === null ? paint.warn : paint.good
}

/** Why the job ran locally, and why it missed the cache. */
function notes(job: JobStatus): readonly string[] {
  const { miss, compatible } = job
  const reason = countedCode(job)
  const missed = miss === null || miss === 'first-time' ? [] : [`(${miss.replace(/^[a-z-]+/, briefMiss)})`]
  if (compatible !== undefined) return [`(compatible ${compatible})`, ...missed]
  return reason === null ? missed : [`(${briefReason(reason)})`, ...missed]
}

const PHASES = [
  ['treeMs', 'scan'],
  ['lookupMs', 'look up'],
  ['preprocessMs', 'preprocess'],
  ['waitMs', 'wait'],
  ['remoteMs', 'remote'],
  ['localMs', 'local'],
] as const

/** Formats the output of `hg jobs --from`: each build, then its objects. `now` is in milliseconds since 1970. */
export function producedObjectsText(objects: readonly ProducedObject[], name: string, now: number): string {
  if (objects.length === 0) return `the history has no object from ${printable(name)}\n`
  const lines = [...Map.groupBy(objects, ({ build }) => build).values()].flatMap((ofBuild) => {
    const [{ startedAt = 0, command = null, cwd = null } = {}] = ofBuild
    const title = command === null ? 'single compiles' : `${command} in ${cwd}`
    return [`${dayAndTime(startedAt, now)}  ${title}`, ...ofBuild.map(({ output }) => `  ${output}`)]
  })
  return lines.map((line) => `${printable(line)}\n`).join('')
}
