import { released } from '../contenders/last-release.ts'
import type { Hardware } from './machine.ts'
import type { Build, Session } from './replay.ts'
import type { ToolName } from './tools.ts'
import type { Workload } from './workload.ts'

/** The same work on the same machines, by contender. */
type Scenario = Readonly<Record<string, Session>>

const LLVM: Workload = { project: 'llvm', sources: 1000 }
/** Two real cores could not feed 128 cores of the recorded speed. */
const SPEED = 0.5
const OFFICE = { clients: machines(1, 8, SPEED), workers: machines(8, 16, SPEED) }
const J200 = [build('cold', 'ninja -j200')]

/** CPU costs do not depend on how long the compiler sleeps, but it must be worth sending a compile away. */
const BRIEF = { compileMs: 1000, preprocessMs: 0 }
const SMALL_CLIENT = { clients: machines(1, 2), workers: machines(2, 16) }
const COLD = build('cold', 'ninja -j32', { isCpuBound: true })
const WARM = { ...COLD, name: 'warm' }
const HIT = build('hit', 'ninja -j2', { isCpuBound: true, isCached: true })
const RESTART: Build = { ...HIT, name: 'restart', after: 'restart' }
const CLONE: Build = { ...HIT, name: 'clone', after: 'clone' }
const PEER: Build = { ...HIT, name: 'peer', after: 'new-nodes' }
const BRIEF_LLVM: Workload = { ...LLVM, sources: 300, costs: BRIEF, isCloned: true }
const BRIEF_QUANTLIB: Workload = { ...BRIEF_LLVM, project: 'quantlib', sources: 60 }

/** Fits two real cores. Its sources are among the recorded ones. */
const CHECK: Session = {
  tool: 'hybridgrid',
  workload: { ...LLVM, sources: 12 },
  clients: machines(1, 1),
  workers: machines(1, 1),
  builds: [build('cold', 'ninja -j4', { isCpuBound: true })],
}

export const SCENARIOS = {
  'ninja-j200': withEach(['hybridgrid', 'distcc', 'pump'], { ...OFFICE, workload: LLVM, builds: J200 }),
  'ninja-j8': besideLastRelease({ ...OFFICE, workload: LLVM, builds: [build('cold', 'ninja -j8')] }),
  'make-j8': withEach(['hybridgrid'], { ...OFFICE, workload: LLVM, builds: [build('cold', 'make -j8')] }),
  'three-clients': withEach(['hybridgrid', 'distcc'], {
    ...OFFICE,
    clients: machines(3, 8, SPEED),
    workload: { ...LLVM, sources: 250 },
    builds: J200,
  }),
  // The paused build is compared with a warm one, or the cost of starting would hide part of the loss.
  pause: withEach(['hybridgrid'], {
    ...OFFICE,
    workload: { project: 'generated', sources: 360, costs: { compileMs: 2500, objectBytes: 8000 } },
    builds: [...J200, build('warm', 'ninja -j200'), build('paused', 'ninja -j200', { pauses: true })],
  }),
  'llvm-costs': {
    ...besideCcache(BRIEF_LLVM, [COLD, WARM, HIT, RESTART, CLONE]),
    [released.name]: {
      ...SMALL_CLIENT,
      tool: 'hybridgrid',
      isReleased: true,
      workload: BRIEF_LLVM,
      builds: [COLD, WARM],
    },
    ...withEach(['pump'], { ...SMALL_CLIENT, workload: BRIEF_LLVM, builds: [COLD] }),
  },
  'peer-hits': besideLastRelease({ ...SMALL_CLIENT, workload: BRIEF_LLVM, builds: [COLD, PEER] }),
  'directory-hits': besideLastRelease({
    ...SMALL_CLIENT,
    workload: { ...BRIEF_LLVM, sources: 1000, sampling: 'directories' },
    builds: [COLD, PEER],
  }),
  'worktree-hits': besideLastRelease({
    ...SMALL_CLIENT,
    workload: { ...BRIEF_LLVM, isMapped: true },
    builds: [COLD, { ...PEER, isInWorktree: true }],
  }),
  'quantlib-costs': besideCcache(BRIEF_QUANTLIB, [COLD, HIT, RESTART, CLONE]),
  'large-objects': besideCcache({ project: 'generated', sources: 30, costs: { ...BRIEF, objectBytes: 10_000_000 } }, [
    COLD,
    WARM,
  ]),
  'unlike-workers': withEach(['hybridgrid', 'distcc'], {
    clients: machines(1, 8),
    workers: [...machines(1, 16, 1.5), ...machines(2, 8), ...machines(2, 4, 0.7), ...machines(1, 4, 0.4)],
    workload: { project: 'qt', sources: 300 },
    builds: [build('cold', 'ninja -j80')],
  }),
  // Two real cores could not feed so many slots with headers, or with shorter compiles.
  '512-slots': withEach(['hybridgrid'], {
    ...OFFICE,
    workers: machines(16, 32, SPEED),
    workload: { project: 'generated', sources: 2000, timeScale: 1.5, costs: { objectBytes: 8000 } },
    builds: [build('cold', 'ninja -j1000')],
  }),
  'real-build': { hybridgrid: CHECK, real: { ...CHECK, isReal: true } },
} satisfies Record<string, Scenario>
export type ScenarioName = keyof typeof SCENARIOS

export function machines(count: number, cores: number, speed = 1): readonly Hardware[] {
  return Array.from({ length: count }, () => ({ cores, speed }))
}

function build(name: string, command: string, traits: Partial<Build> = {}): Build {
  return { name, command: command.split(' '), ...traits }
}

function withEach(tools: readonly ToolName[], session: Omit<Session, 'tool'>): Scenario {
  return Object.fromEntries(tools.map((tool) => [tool, { ...session, tool }]))
}

function besideLastRelease(session: Omit<Session, 'tool'>): Scenario {
  const own: Session = { ...session, tool: 'hybridgrid' }
  return { hybridgrid: own, [released.name]: { ...own, isReleased: true } }
}

/** ccache has no workers and nothing to warm up or restart, and its misses need not sleep. */
function besideCcache(workload: Workload, builds: readonly Build[]): Scenario {
  const own = builds.filter((each) => [COLD, HIT, CLONE].includes(each))
  return {
    ...withEach(['hybridgrid'], { ...SMALL_CLIENT, workload, builds }),
    ...withEach(['ccache'], { ...SMALL_CLIENT, workers: [], workload: { ...workload, timeScale: 0 }, builds: own }),
  }
}
