import { ACTIVITY_SPAN_MS } from '../base/limits/limits.ts'
import type { NodeActivity } from '../status/activity.ts'
import type { WorkerStatus } from '../status/snapshot.ts'
import { type Bar, endedBar, runningBars } from './bars.ts'
import { distinctName } from './labels.ts'

/** A bar with its row in its machine's lane. */
export interface PlacedBar extends Bar {
  readonly row: number
}

type LaneMachine = Pick<WorkerStatus, 'id' | 'name' | 'slots'>

/** Tolerance for clock differences: bars that overlap by less count as consecutive. */
const SLACK_MS = 3

/**
 * Assigns bars to the rows of each machine. Overlapping bars get different rows, and a bar keeps its row, so that
 * nothing jumps as the timeline advances.
 */
export class TimelineLanes {
  /** Finished bars in chronological order, by machine and row. */
  readonly #machines = new Map<string, PlacedBar[][]>()
  #running: readonly PlacedBar[] = []
  /** The id of the last job placed, by node. */
  readonly #last = new Map<string, number>()
  /** The most slots that each machine has offered. */
  readonly #slots = new Map<string, number>()
  readonly #names = new Map<string, string>()

  /** Places the new and running jobs. */
  add(activity: Iterable<NodeActivity>, now: number, machines: readonly LaneMachine[] = []): void {
    for (const { id, slots } of machines) this.#slots.set(id, Math.max(slots, this.#slots.get(id) ?? 0))
    const nodes = [...activity]
    for (const { id, name } of [...nodes, ...machines]) this.#names.set(id, name)
    const earlier = [...this.#running]
    /** The row that a compile had in the previous update. */
    const rowBefore = ({ machine, label }: Bar): number | undefined => {
      const index = earlier.findIndex((each) => each.machine === machine && each.label === label)
      return earlier.splice(index, index < 0 ? 0 : 1)[0]?.row
    }
    const running = nodes.flatMap(runningBars).map((bar) => ({ bar, row: rowBefore(bar) }))
    this.#running = running.flatMap(({ bar, row }) => (row === undefined ? [] : { ...bar, row }))
    const ended = nodes.flatMap((node) => this.#newlyEnded(node)).sort((a, b) => a.from - b.from)
    for (const bar of ended) if (!this.#replaceGuess(bar)) this.#keep(this.#place(bar, rowBefore(bar)))
    // A finished guess is not reported again until its build asks for it.
    for (const bar of earlier) if (bar.outcome === 'guess') this.#keep(bar)
    this.#running = this.#running.map((bar) => this.#afterEnded(bar))
    for (const { bar } of running.filter(({ row }) => row === undefined)) {
      const placed = this.#place(bar)
      // A compile that finds every slot in use is still in the peer's queue.
      if (!this.#isRunningIn(placed.row, placed)) this.#running = [...this.#running, placed]
    }
    this.#forget(now - ACTIVITY_SPAN_MS)
  }

  /** The bars visible in a time range, in chronological order within each row. */
  between(from: number, to: number): readonly PlacedBar[] {
    const ended = [...this.#machines.values()].flatMap((rows) => rows.flat())
    return [...ended, ...this.#running].filter((bar) => bar.to >= from && bar.from <= to)
  }

  nameOf(machine: string): string {
    return distinctName(machine, this.#names.get(machine) ?? machine, this.#names)
  }

  #newlyEnded(node: NodeActivity): readonly Bar[] {
    const last = this.#last.get(node.id) ?? 0
    const first = node.jobs.findLastIndex(({ id = 0 }) => id <= last) + 1
    this.#last.set(node.id, node.jobs.at(-1)?.id ?? last)
    const jobs = node.jobs.slice(first)
    // A worker may have left since.
    for (const { peer, producerId } of jobs)
      if (peer && producerId && !this.#names.has(producerId)) this.#names.set(producerId, peer)
    return jobs.map((job) => endedBar(node, job))
  }

  /** Puts a compile in the place of the guess that it began as. Returns whether there was one. */
  #replaceGuess(bar: Bar): boolean {
    const isIt = ({ outcome, client, label, to }: Bar) =>
      outcome === 'guess' && client === bar.client && label === bar.label && to > bar.from
    for (const [row, bars] of (this.#machines.get(bar.machine) ?? []).entries()) {
      const last = bars.findLastIndex((each) => each.to <= bar.from || isIt(each))
      const guess = bars[last]
      if (guess === undefined || !isIt(guess)) continue
      const to = Math.max(guess.to, Math.min(bar.to, bars[last + 1]?.from ?? bar.to))
      bars[last] = { ...bar, row, from: guess.from, to }
      return true
    }
    return false
  }

  /** A worker runs one compile per slot, so a bar that fits no slot's row was waiting until one became free. */
  #place(bar: Bar, wished?: number): PlacedBar {
    const row = this.#freeRow(bar, wished)
    const slots = this.#slots.get(bar.machine) ?? 0
    if (!bar.isRemote || slots === 0 || row < slots) return { ...bar, row }
    const rows = this.#machines.get(bar.machine) ?? []
    const others = [...rows.flatMap((each) => each.at(-1) ?? []), ...this.#running]
    // The machine's own compiles take rows but no slots.
    if (others.some((each) => each.machine === bar.machine && !each.isRemote && each.to > bar.from))
      return { ...bar, row }
    const choices = Array.from({ length: slots }, (_, slot) => this.#afterEnded({ ...bar, row: slot }))
    const idle = choices.filter((each) => !this.#isRunningIn(each.row, each))
    return (idle.length > 0 ? idle : choices).reduce((best, each) => (each.from < best.from ? each : best))
  }

  /** The part of a bar that follows the finished bars of its row. */
  #afterEnded(bar: PlacedBar): PlacedBar {
    const before = this.#machines.get(bar.machine)?.[bar.row]?.findLast(({ from }) => from < bar.to)
    return before === undefined ? bar : { ...bar, from: Math.min(bar.to, Math.max(bar.from, before.to)) }
  }

  #isRunningIn(row: number, { machine, to }: Bar): boolean {
    return this.#running.some((each) => each.machine === machine && each.row === row && each.from + SLACK_MS < to)
  }

  #freeRow(bar: Bar, wished?: number): number {
    const rows = this.#machines.get(bar.machine) ?? []
    const isFree = (row: number) => !overlaps(rows[row] ?? [], bar) && !this.#isRunningIn(row, bar)
    if (wished !== undefined && isFree(wished)) return wished
    let row = 0
    while (!isFree(row)) row++
    return row
  }

  #keep(bar: PlacedBar): void {
    const rows = this.#machines.get(bar.machine) ?? []
    this.#machines.set(bar.machine, rows)
    while (rows.length <= bar.row) rows.push([])
    const row = rows[bar.row] ?? []
    row.splice(row.findLastIndex(({ from }) => from <= bar.from) + 1, 0, bar)
  }

  #forget(before: number): void {
    for (const [machine, rows] of this.#machines) {
      for (const row of rows) {
        const first = row.findIndex(({ to }) => to >= before)
        if (first !== 0) row.splice(0, first < 0 ? row.length : first)
      }
      if (rows.every((row) => row.length === 0)) this.#machines.delete(machine)
    }
  }
}

/** Whether a bar overlaps any in a sorted row. Searches from the end, because new bars are usually the latest. */
function overlaps(row: readonly Bar[], { from, to }: Bar): boolean {
  const nearest = row.findLast((bar) => bar.to <= from + SLACK_MS || bar.from + SLACK_MS < to)
  return nearest !== undefined && nearest.to > from + SLACK_MS
}

/** Merges adjacent bars that would share the same few pixels, which bounds the number of bars drawn. */
export function joinNarrow(bars: readonly PlacedBar[], pixelMs: number): readonly PlacedBar[] {
  const last = new Map<string, number>()
  const joined: PlacedBar[] = []
  const narrow = 2 * pixelMs
  for (const bar of bars) {
    const key = `${bar.row} ${bar.machine}`
    const index = last.get(key) ?? joined.length
    const before = joined[index]
    const joins =
      before !== undefined &&
      before.client === bar.client &&
      before.outcome === bar.outcome &&
      bar.from - before.to < pixelMs &&
      (bar.to - bar.from < narrow || before.to - before.from < narrow)
    if (joins) {
      const count = before.count + bar.count
      joined[index] = { ...before, to: Math.max(before.to, bar.to), count, label: `${count} compiles`, link: undefined }
    } else {
      last.set(key, joined.length)
      joined.push(bar)
    }
  }
  return joined
}

/** Row height in pixels: as tall as fits on a screen, within legible limits. */
const ROW_MAX = 18
const ROW_MIN = 5
const ROWS_HEIGHT = 480
/** The height of a machine's name, with a margin. */
const NAME_HEIGHT = 18

export interface RowLayout {
  /** In pixels. */
  readonly rowHeight: number
  /** The number of rows of each machine, from the top. */
  readonly rows: ReadonlyMap<string, number>
}

/** Gives each machine a row per slot, or per compile that it ran at once, and enough rows for its name to fit beside them. */
export function rowLayout(nodes: readonly LaneMachine[], bars: readonly PlacedBar[]): RowLayout {
  const rows = new Map(nodes.map(({ id, slots }) => [id, Math.max(1, slots)]))
  for (const { machine, row } of bars) rows.set(machine, Math.max(rows.get(machine) ?? 0, row + 1))
  const total = [...rows.values()].reduce((sum, count) => sum + count, 0)
  const rowHeight = Math.min(ROW_MAX, Math.max(ROW_MIN, Math.floor(ROWS_HEIGHT / Math.max(1, total))))
  const least = Math.ceil(NAME_HEIGHT / rowHeight)
  return { rowHeight, rows: new Map([...rows].map(([id, count]) => [id, Math.max(least, count)])) }
}
