import { printable } from '../../base/printable.ts'
import type { NodeActivity } from '../../status/activity.ts'
import { buildProgress } from '../../status/history/builds.ts'
import { busySlots, jobsOn } from '../../status/machine-jobs.ts'
import type { WorkerStatus } from '../../status/snapshot.ts'
import { type Paint, PLAIN } from './paint.ts'
import { counted, cut, elapsed } from './wording.ts'

export interface TopView {
  /** Milliseconds since 1970. */
  readonly now: number
  readonly nodes: readonly WorkerStatus[]
  readonly activity: readonly NodeActivity[]
}

export interface TopSize {
  readonly columns: number
  readonly rows: number
}

/** Renders the screen of `hg top`: each machine with its running jobs, then the builds. */
export function topScreen({ now, nodes, activity }: TopView, { columns, rows }: TopSize, paint: Paint = PLAIN): string {
  const slots = nodes.reduce((sum, node) => sum + node.slots, 0)
  const running = nodes.reduce((sum, node) => sum + busySlots(node, activity), 0)
  const head = `${counted(nodes.length, 'machine')}, ${running} of ${slots} slots busy`
  const width = Math.min(24, Math.max(8, ...nodes.map(({ name }) => name.length)))
  const machines = nodes.flatMap((node) => {
    const files = filesOn(node.name, activity, now)
    const busy = busySlots(node, activity)
    const bar = `[${'#'.repeat(Math.min(node.slots, busy))}${'.'.repeat(Math.max(0, node.slots - busy))}]`
    const load = node.failing === true ? paint.bad('cannot compile') : `${busy}/${node.slots}`
    return [
      `${paint.strong(printable(node.name).slice(0, width).padEnd(width))}  ${load}  ${cut(bar, Math.max(12, columns - width - 12))}`,
      ...files.map((file) => cut(`  ${file}`, columns)),
    ]
  })
  const builds = activity.flatMap(({ name, builds: all }) =>
    all
      .filter(({ endedAt, startedAt }) => endedAt === null && now - startedAt < 6 * 3_600_000)
      .map((build) => {
        const progress = buildProgress(build, now)
        const left = progress === undefined ? '' : `, about ${elapsed(progress.leftMs)} left`
        const all = build.expected === null ? '' : ` of ${build.expected.compiles}`
        return cut(`${name}: ${build.command}: ${build.compiles}${all} compiles${left}`, columns)
      }),
  )
  const lines = [cut(`hybridgrid  ${head}`, columns), '', ...machines]
  if (builds.length > 0) lines.push('', ...builds)
  return lines.slice(0, rows - 1).join('\n')
}

function filesOn(machine: string, activity: readonly NodeActivity[], now: number): readonly string[] {
  return jobsOn(machine, activity).map(({ subject, startedAt, runsMs = now - startedAt, client }) => {
    const from = client === machine ? '' : `  for ${client}`
    return `${elapsed(Math.max(0, runsMs)).padStart(8)}  ${subject}${from}`
  })
}
