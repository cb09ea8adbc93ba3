import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { MachineUse } from './explanation.ts'
import { hasLeftGuesses } from './look-ahead.ts'
import type { TimedGroup } from './reason-groups.ts'
import type { RecordedBuild, WatchedPeer } from './recorded-build.ts'
import { largest, sumOf, type TimedCall, type Timeline } from './timeline.ts'

/** Slots that are used for this share of the time count as busy, because each compile leaves a short gap. */
export const BUSY_SHARE = 0.75

/** What keeps a machine from helping. One that its own user has withdrawn has no remedy. */
export const OBSTACLES: ReadonlyMap<string, { readonly what: string; readonly remedy?: string }> = new Map([
  ['paused', { what: 'was paused' }],
  ['paused-by-another-user', { what: 'was paused' }],
  ['on-battery', { what: 'was on battery' }],
  ['absent', { what: 'was not in the mesh for most of the build' }],
  ['no-slots', { what: 'offered no slots' }],
  ['failing', { what: 'could not run compiles', remedy: 'Run `hg doctor` there.' }],
  ['fetching', { what: 'spent the build fetching a compiler', remedy: 'No action needed: the next build can use it.' }],
  [
    'no-compiler',
    {
      what: 'lacked this build’s compiler',
      remedy: 'Install the same compiler there, or run `hg doctor` to see how it can help without that.',
    },
  ],
])

export interface Machine extends MachineUse {
  readonly obstacle: string | null
  /** The slots that it had left for this build, if nothing kept it from helping. */
  readonly freeSlots: number
}

/** How much a build used each machine, and why not more: its own first, then the peers by their compiles. */
export function machinesOf(build: RecordedBuild, timeline: Timeline, local: readonly TimedGroup[]): readonly Machine[] {
  const { self, peers: watched = [] } = build
  const { wallMs, time, calls, compiled, periods } = timeline
  const peers = watched.filter((each) => !each.self)
  const allSlots = self.cores + sumOf(peers, ({ slots, obstacle }) => (obstacle === null ? slots : 0))
  const scarceMs = sumOf(periods, ({ part, ms, awaited, running }) =>
    part === 'compilesMs' ? ms * Math.max(0, 1 - Math.max(awaited, running) / allSlots) : 0,
  )
  const scarce = hasLeftGuesses(build)
    ? 'the build stopped before it used what was compiled ahead'
    : 'too few compiles were ready at once'
  const callsOn = Map.groupBy(calls, ({ call }) => call.peer)
  const compiledMs = sumOf(compiled, ({ shareMs }) => shareMs)

  const describe = ({ name, slots: offered, running, load, obstacle }: WatchedPeer, isSelf = false): Machine => {
    const own = callsOn.get(isSelf ? null : name) ?? []
    const used = slotTimeMs(own, offered || own.length) / Math.max(1, wallMs)
    const slots = offered || Math.ceil(used)
    const busy = Math.min(1, used / Math.max(1, slots))
    const forOthers = Math.max(0, running - used)
    const kept = isSelf ? [] : local.filter(({ code }) => code !== 'peers-busy' || own.length === 0)
    const keptMs = sumOf(kept, ({ shareMs }) => shareMs)
    const failedMs = sumOf(kept, ({ code, shareMs }) => (code === 'remote-failed' ? shareMs : 0))
    const unusedMs = Math.max(0, compiledMs - busy * wallMs)
    const taken = (cores: number) => Math.min(unusedMs, (compiledMs * cores) / Math.max(1, slots))
    const restMs = unusedMs - keptMs - taken(load + forOthers)
    const idleMsByCause: readonly (readonly [number, string])[] = [
      [wallMs - time.compilesMs, 'the build was not compiling'],
      [time.compilesMs - compiledMs, 'results came from the cache'],
      [keptMs - failedMs, `compiles stayed on ${self.name}`],
      [failedMs, `compiles failed, and were repeated on ${self.name}`],
      [taken(load), 'other programs used its cores'],
      [taken(forOthers), 'it worked for other builds'],
      [Math.min(restMs, scarceMs), scarce],
      [restMs - scarceMs, 'compiles were in transit or ran elsewhere'],
    ]
    const cause =
      obstacle === null
        ? largest(idleMsByCause, ([ms]) => ms)?.[1]
        : `it ${OBSTACLES.get(obstacle)?.what ?? 'took no work'}`
    return {
      name,
      self: isSelf,
      slots,
      compiles: own.filter(({ call }) => call.compile && call.cache === null).length,
      busy,
      whyIdle: busy < BUSY_SHARE ? (cause ?? null) : null,
      obstacle,
      freeSlots: Math.max(1, used, slots - load - forOthers),
    }
  }

  const unwatched = (name: string, slots = 0): WatchedPeer => ({ name, slots, running: 0, load: 0, obstacle: null })
  const missing = [...callsOn.keys()].flatMap((name) =>
    name === null || peers.some((peer) => peer.name === name) ? [] : unwatched(name),
  )
  const others = [...peers, ...missing.slice(0, PEERS_MAX)].map((peer) => describe(peer))
  return [
    describe(watched.find((each) => each.self) ?? unwatched(self.name, self.cores), true),
    ...others.sort((a, b) => b.compiles - a.compiles || (a.name < b.name ? -1 : 1)),
  ]
}

/** The time for which these calls occupied a machine's slots. Their times include transfers, so more of them can overlap. */
function slotTimeMs(calls: readonly TimedCall[], slots: number): number {
  const events = calls.flatMap(({ runFrom, runMs }) => [
    { at: runFrom, change: 1 },
    { at: runFrom + runMs, change: -1 },
  ])
  let [ms, from, running] = [0, 0, 0]
  for (const { at, change } of events.sort((a, b) => a.at - b.at)) {
    ms += (at - from) * Math.min(running, slots)
    from = at
    running += change
  }
  return ms
}
