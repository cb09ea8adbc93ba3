import { readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { RUNS_SLOW_TESTS } from '../lab/slow-tests.ts'

/** How long a command took beside the other tests. */
export interface Time {
  readonly seconds: number
  /** On all cores together. */
  readonly cpuSeconds: number
}

/** By the command's name, which is `LEVEL: TITLE`. */
export type Times = ReadonlyMap<string, Time>

/** The slow tests make some of the shortest files the longest, and those must start first. */
const fileOf = (withSlowTests: boolean) => join(import.meta.dirname, `${withSlowTests ? 'slow-' : ''}test-times.txt`)
const HEADER =
  '# Wall and CPU seconds on two cores, three commands at a time. The runner writes this with --save-times.'

/** A run keeps two cores nearly busy. CPU time predicts its length better than wall times, which depend on the load. */
const CPU_SECONDS_PER_MINUTE = 110

/** Assumed for a command that the table lacks. */
const TYPICAL: Time = { seconds: 60, cpuSeconds: 30 }

export function readTimes(withSlowTests: boolean = RUNS_SLOW_TESTS): Times {
  const rows = readFileSync(fileOf(withSlowTests), 'utf8').matchAll(/^ *(\d+) +(\d+) +(.+)$/gm)
  return new Map(
    Array.from(rows, ([, wall, cpu, name = '']) => [name, { seconds: Number(wall), cpuSeconds: Number(cpu) }]),
  )
}

/** Updates the table. Commands that were not measured keep their rows, unless they are no longer among `names`. */
export function saveTimes(measured: Times, names: readonly string[]): void {
  const times = new Map([...readTimes(), ...measured])
  const cell = (seconds: number) => seconds.toFixed(0).padStart(4)
  const rows = names.flatMap((name) => {
    const time = times.get(name)
    return time === undefined ? [] : `${cell(time.seconds)} ${cell(time.cpuSeconds)}  ${name}`
  })
  writeFileSync(fileOf(RUNS_SLOW_TESTS), `${[HEADER, ...rows].join('\n')}\n`)
}

/** The line above a command's output. */
export function headingOf(name: string, { seconds, cpuSeconds }: Time): string {
  return `=== ${name} (${seconds.toFixed(1)} s, CPU ${cpuSeconds.toFixed(1)} s)`
}

/** The times in the headings of a run's log. */
export function timesIn(log: string): Times {
  const headings = log.matchAll(/=== (\w+: .+) \(([\d.]+) s, CPU ([\d.]+) s\)$/gm)
  return new Map(
    Array.from(headings, ([, name = '', wall, cpu]) => [name, { seconds: Number(wall), cpuSeconds: Number(cpu) }]),
  )
}

export function cpuSecondsOf(name: string, times: Times): number {
  return (times.get(name) ?? TYPICAL).cpuSeconds
}

/** How long these commands make a run on two cores. */
export function minutesOf(names: readonly string[], times: Times): number {
  return names.reduce((sum, name) => sum + cpuSecondsOf(name, times), 0) / CPU_SECONDS_PER_MINUTE
}

/**
 * The index of the command that a slot of the runner starts next. The first slot takes the one with the most CPU time,
 * and the others the one that waits longest. That keeps the cores busy, and leaves the short commands for the end.
 */
export function nextIndex(names: readonly string[], times: Times, slot: number): number {
  const costs = names.map((name) => {
    const { seconds, cpuSeconds } = times.get(name) ?? TYPICAL
    return slot === 0 ? cpuSeconds : seconds - cpuSeconds / availableParallelism()
  })
  return costs.indexOf(Math.max(...costs))
}
