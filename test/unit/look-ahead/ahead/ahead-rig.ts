import type { EndedCompile } from '../../../../src/agent/build-observer.ts'
import { sha256 } from '../../../../src/base/data/digest.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { tablesInMemory } from '../../../../src/base/state/tables-file.ts'
import type { ActionKey } from '../../../../src/cache/digest.ts'
import { QuietTimes } from '../../../../src/cache/store/quiet-times.ts'
import { Ahead } from '../../../../src/look-ahead/ahead/ahead.ts'
import { BuildMemory } from '../../../../src/look-ahead/ahead/build-memory.ts'
import { BuildsUnderWay } from '../../../../src/look-ahead/ahead/builds-under-way.ts'
import type { AheadEnd } from '../../../../src/look-ahead/ahead/compile-ahead.ts'
import type { AheadTotals } from '../../../../src/look-ahead/ahead/made-results.ts'
import { AheadNews } from '../../../../src/look-ahead/ahead/news.ts'
import { PAST_COMPILE_TABLES } from '../../../../src/look-ahead/ahead/past-compile.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import type { KnownPeer, PeerTableListener } from '../../../../src/scheduler/peers/peer-table.ts'
import { relevantEnvironment } from '../../../../src/tools/cc/calls/environment.ts'
import { SimClock } from '../../../sim/clock.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import { announcementOf } from '../../scheduler/peers/announcements.ts'
import { dispatcherFor } from '../../scheduler/placing/dispatcher-rig.ts'
import { GCC } from '../../worker/worker-rig.ts'

export const PROJECT = '/home/ada/project'
const PI = 'pi' as PeerId

/** A compile of a build that has ended. */
export function endedCompile(
  clock: SimClock,
  source: string,
  headers: readonly string[] = [],
  facts: Partial<EndedCompile> = {},
): EndedCompile {
  const output = source.replace(/\.c$/, '.o')
  const { hello } = new FakeLauncher(['-c', source, '-o', output])
  const paths = [source, ...headers].map((path) => (path.startsWith('/') ? path : `${PROJECT}/${path}`))
  return {
    key: sha256(`${source} as built`) as string as ActionKey,
    toolchain: GCC.id,
    invocation: { source, output },
    env: relevantEnvironment((facts.hello ?? hello).env),
    files: paths.map((path) => ({ path, digest: sha256(path), bytes: 1, mtimeSeconds: 1 })),
    hello: { ...hello, env: [...hello.env, 'SECRET=1', 'HG_BUILD=b'] },
    compatible: false,
    place: { at: 'peer', peer: PI, name: 'pi', way: 'tree' },
    startedAt: clock.wallTime(),
    costMs: 100,
    ...facts,
  }
}

/** A compile ahead that took so long and gave that. */
export interface FakeEnd {
  readonly ms?: number
  readonly timesOut?: boolean
  readonly end?: Partial<AheadEnd>
}

/** Compiles ahead in simulated time, at a peer of so many slots. */
export function aheadBench({
  slots = 4,
  compile = () => ({}),
  battery = false,
  unsuited = [],
}: {
  readonly slots?: number
  readonly compile?: (source: string) => FakeEnd
  readonly battery?: boolean
  /** The sources that the peer cannot compile. */
  readonly unsuited?: readonly string[]
} = {}) {
  const clock = new SimClock()
  const quiet = new QuietTimes({ clock })
  const memory = new BuildMemory({
    clock,
    log: silentLog,
    quiet,
    database: tablesInMemory(PAST_COMPILE_TABLES),
    built: () => undefined,
  })
  const listeners = new Set<PeerTableListener>()
  const pi: KnownPeer = {
    id: PI,
    announcement: announcementOf({
      slots,
      running: 0,
      loadByOthers: 0,
      toolchains: [{ id: GCC.id, version: GCC.version, target: GCC.target }],
    }),
    connected: true,
    silentMs: 0,
    failures: 0,
  }
  const peers = {
    alive: () => [],
    schedulable: () => (slots > 0 ? [pi] : []),
    subscribe: (listener: PeerTableListener) => {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
  const builds = new BuildsUnderWay({ clock, quiet })
  const news = new AheadNews({ clock })
  const counted: Partial<AheadTotals>[] = []
  /** What was compiled: `main.c`, or `main.c called off`. */
  const compiled: string[] = []
  let atOnce = 0
  let mostAtOnce = 0
  const ahead = new Ahead({
    projectOf: (folder) => folder,
    clock,
    log: silentLog,
    memory,
    dispatcher: dispatcherFor(clock, peers),
    own: undefined,
    builds,
    news,
    onBattery: async () => battery,
    peersFor:
      async ({ source }) =>
      () =>
        !unsuited.includes(source.slice(PROJECT.length + 1)),
    memoryFor: () => 1_000,
    counted: (change) => counted.push(change),
    compile: async ({ source }, lease, signal, onAbandoned) => {
      const name = source.slice(PROJECT.length + 1)
      const { ms = 100, timesOut = false, end = {} } = compile(name)
      atOnce += 1
      mostAtOnce = Math.max(mostAtOnce, atOnce)
      const cancelled = await clock.sleep(ms, signal).then(
        () => false,
        () => true,
      )
      atOnce -= 1
      lease.release()
      compiled.push(cancelled ? `${name} called off` : name)
      if (cancelled) return { kind: 'nothing', costMs: ms, again: false }
      const key = sha256(`${name} ahead`) as string as ActionKey
      if (timesOut) {
        onAbandoned(key)
        return { kind: 'nothing', costMs: 0, again: true }
      }
      return { kind: 'ready', key, cached: false, costMs: ms, diagnostics: new Uint8Array(), ...end } as AheadEnd
    },
  })
  memory.start()
  ahead.start()
  /** A build that compiles these sources, each with these headers. */
  const build = async (sources: readonly string[], headers: readonly string[], facts: Partial<EndedCompile> = {}) => {
    const ready = sources.map((source) => ahead.ended(endedCompile(clock, source, headers, facts)))
    await clock.run(1_000)
    return ready
  }
  const save = (path: string) => ahead.saved(`${PROJECT}/${path}`)
  return { clock, quiet, memory, ahead, builds, news, compiled, build, save, mostAtOnce: () => mostAtOnce }
}

/** The key of what `aheadBench` compiles. */
export function keyAhead(source: string): ActionKey {
  return sha256(`${source} ahead`) as string as ActionKey
}
