import { printable } from '../../base/data/printable.ts'
import type { NodeActivity } from '../../status/activity.ts'
import { type BuildStatus, buildProgress, ENDINGS, resultOf } from '../../status/history/builds.ts'
import { busySlots, jobsOn, unavailableLabel } from '../../status/machine-jobs.ts'
import type { WorkerStatus } from '../../status/snapshot.ts'
import { type Paint, PLAIN } from './paint.ts'
import { endWithin, padding, startWithin, textWidth } from './text-width.ts'
import { counted, cut, elapsed } from './wording.ts'

export interface TopView {
  /** Milliseconds since 1970. */
  readonly now: number
  readonly nodes: readonly WorkerStatus[]
  readonly activity: readonly NodeActivity[]
  readonly last: MachineBuild | undefined
}

export interface MachineBuild extends BuildStatus {
  readonly machine: string
}

/** The build that ended last, of those in `activity` and the one that was known before. */
export function lastBuild(activity: readonly NodeActivity[], before?: MachineBuild): MachineBuild | undefined {
  const endOf = (build?: MachineBuild) => build?.endedAt ?? 0
  return buildsOf(activity).reduce((last, build) => (endOf(build) > endOf(last) ? build : last), before)
}

/** On a narrower screen, the end of a job's line is cut instead. */
const PATH_MIN_COLUMNS = 20

/** Renders the screen of `hg top`: the builds, then each machine with its running jobs. */
export function topScreen(
  { now, nodes, activity, last }: TopView,
  { columns, rows }: { readonly columns: number; readonly rows: number },
  paint: Paint = PLAIN,
): string {
  const slots = nodes.reduce((sum, node) => sum + node.slots, 0)
  const running = nodes.reduce((sum, node) => sum + busySlots(node, activity), 0)
  const head = `${counted(nodes.length, 'machine')}, ${running} of ${slots} slots busy`
  const width = Math.min(24, Math.max(8, ...nodes.map(({ name }) => textWidth(printable(name)))))
  const machines = nodes.flatMap((node) => {
    const files = filesOn(node.id, { activity, now }, columns - 2)
    const name = startWithin(printable(node.name), width)
    const busy = busySlots(node, activity)
    const bar = node.slots === 0 ? '' : `[${'#'.repeat(Math.min(node.slots, busy)).padEnd(node.slots, '.')}]`
    const load =
      node.failing === true ? paint.bad('cannot compile') : (unavailableLabel(node) ?? `${busy}/${node.slots}`)
    return [
      `${paint.strong(name + padding(name, width))}  ${load}  ${cut(bar, Math.max(12, columns - width - 12))}`,
      ...files.map((file) => cut(`  ${file}`, columns)),
    ]
  })
  const current = buildsOf(activity).filter(
    ({ endedAt, startedAt }) => endedAt === null && now - startedAt < 6 * 3_600_000,
  )
  const builds = [...current.map((build) => runningLine(build, now, columns)), ...(last ? [endedLine(last)] : [])]
  const lines = [cut(`hybridgrid  ${head}  (press q to quit)`, columns), '']
  if (builds.length > 0) lines.push(...builds.map((line) => cut(line, columns)), '')
  return [...lines, ...machines].slice(0, rows - 1).join('\n')
}

function buildsOf(activity: readonly NodeActivity[]): readonly MachineBuild[] {
  return activity.flatMap(({ name, builds }) => builds.map((build) => ({ ...build, machine: name })))
}

function runningLine(build: MachineBuild, now: number, columns: number): string {
  const progress = buildProgress(build, now)
  const left = progress?.leftMs === undefined ? '' : `, about ${elapsed(progress.leftMs)} left`
  const done = progress
    ? `${build.compiles} of ${counted(progress.total, 'compile')}`
    : counted(build.compiles, 'compile')
  const counts = `: ${done}, ${build.cached} cached${left}`
  return cut(`${build.machine}: ${build.command}`, columns - counts.length) + counts
}

function endedLine(build: MachineBuild): string {
  const { machine, command, compiles, cached, startedAt, endedAt } = build
  const time = elapsed((endedAt ?? startedAt) - startedAt)
  return `Last build ${ENDINGS[resultOf(build)]} ${time}: ${counted(compiles, 'compile')}, ${cached} cached (${machine}: ${command})`
}

/** A long path loses its beginning, so that the file's name and what follows it remain. */
function filesOn(
  machine: string,
  { activity, now }: Pick<TopView, 'activity' | 'now'>,
  columns: number,
): readonly string[] {
  return jobsOn(machine, activity).map(({ subject, startedAt, runsMs = now - startedAt, client, peer, guess }) => {
    const before = `${elapsed(Math.max(0, runsMs)).padStart(8)}  `
    const after = `${peer === null ? '' : `  for ${client}`}${guess ? '  (compiled ahead)' : ''}`
    const room = Math.max(PATH_MIN_COLUMNS, columns - before.length - textWidth(after))
    return before + (textWidth(subject) <= room ? subject : `…${endWithin(subject, room - 1)}`) + after
  })
}
