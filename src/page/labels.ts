import type { BuildStatus } from '../status/history/builds.ts'
import type { JobStatus } from '../status/job-listing.ts'
import type { BarOutcome } from './bars.ts'

export const OUTCOME_LABELS: { readonly [Each in BarOutcome]: string } = {
  peer: 'remote',
  cache: 'cache hit',
  here: 'local',
  failed: 'failed',
  running: 'running',
  guess: 'compiled ahead',
}

/** `1 min 12 s`, `4.2 s`, `35 ms`. */
export function span(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`
  if (ms < 60_000) return `${(ms / 1000).toFixed(1)} s`
  const minutes = Math.floor(ms / 60_000)
  if (minutes < 60) return `${minutes} min ${Math.floor(ms / 1000) % 60} s`
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`
}

/** The estimated time that a build was spared. Help that saved CPU time need not show in the build's duration. */
export function savedTime({ savedMs, savedCpuMs = 0, endedAt }: BuildStatus): string {
  if (savedMs !== null) return `≈ ${span(savedMs)}`
  return endedAt !== null && savedCpuMs > 0 ? `${span(savedCpuMs)} of CPU time` : '–'
}

export function durationOf({ startedAt, endedAt, endUnknown }: BuildStatus): string {
  return endedAt === null ? 'still running' : `${endUnknown ? 'at least ' : ''}${span(endedAt - startedAt)}`
}

/** Adds the end of a machine's id to its name, if another of `all` has that name too. */
export function distinctName(id: string, name: string, all: Iterable<readonly [id: string, name: string]>): string {
  return [...all].some(([other, same]) => same === name && other !== id) ? `${name} (${id.slice(-4)})` : name
}

/** `1 machine`, `2 machines`. */
export function counted(count: number, one: string): string {
  return `${count} ${one}${count === 1 ? '' : 's'}`
}

export function clockTime(at: number): string {
  return new Date(at).toLocaleTimeString([], {
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    hourCycle: 'h23',
  })
}

export function dayAndTime(at: number): string {
  const date = new Date(at)
  const isToday = date.toDateString() === new Date().toDateString()
  return isToday ? clockTime(at) : `${date.toLocaleDateString([], { day: 'numeric', month: 'short' })} ${clockTime(at)}`
}

export function describePlace({ peer, cache, onSave }: JobStatus, node: string): string {
  if (peer !== null) return peer
  if (cache === null) return node
  if (onSave) return 'compiled on save'
  return cache === 'local' ? 'cache' : `cache of ${cache}`
}

/** `76 on pc, 40 on pi, 20 cached, 6 on mac`. */
export function countsByPlace(
  { remote, cached, here, byPeer }: Pick<BuildStatus, 'remote' | 'cached' | 'here' | 'byPeer'>,
  node: string,
  peersMax: number,
): string {
  const named = Object.entries(byPeer)
    .sort(([, a], [, b]) => b - a)
    .slice(0, peersMax)
  const parts: readonly (readonly [number, string])[] = [
    ...named.map(([name, count]) => [count, `on ${name}`] as const),
    [named.reduce((rest, [, count]) => rest - count, remote), 'on other machines'],
    [cached, 'cached'],
    [here, `on ${node}`],
  ]
  return parts.flatMap(([count, place]) => (count > 0 ? `${count} ${place}` : [])).join(', ')
}

/** Capitalizes the first letter. */
export function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

/** Shortens a path to its last two components. */
export function shortFolder(path: string): string {
  const parts = path.split(/[/\\]/).filter((part) => part !== '')
  return parts.length <= 2 ? path : `…/${parts.slice(-2).join('/')}`
}
