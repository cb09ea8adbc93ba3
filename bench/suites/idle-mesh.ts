import { hybridgrid } from '../contenders/hybridgrid.ts'
import type { Goal, Table } from '../results.ts'
import type { Suite } from '../suite.ts'
import { type IdleCosts, type IdleMesh, idleCosts } from '../timing/idle-mesh.ts'

const MESHES: readonly IdleMesh[] = [
  { nodes: 32, lightPeers: 0 },
  { nodes: 1, lightPeers: 99 },
]
const QUICK_MESHES: readonly IdleMesh[] = [{ nodes: 4, lightPeers: 0 }]
/** What a start leaves to do is done by then. */
const PACE = { settleMs: 20_000, watchMs: 30_000 }
const QUICK_PACE = { settleMs: 15_000, watchMs: 15_000 }

const METRICS: readonly { readonly of: keyof IdleCosts; readonly title: string; readonly unit: string }[] = [
  { of: 'cpuPercent', title: 'CPU of an idle node', unit: '% of a core' },
  { of: 'traffic', title: 'Its traffic, sent and received', unit: 'KB/s' },
  { of: 'memoryMb', title: 'Its memory', unit: 'MB' },
  { of: 'wholeSeconds', title: 'Until all know all, started at once', unit: 's' },
]

const GOALS: Readonly<Record<keyof IdleCosts, readonly Goal[]>> = {
  cpuPercent: [{ contender: '100 nodes', atMost: 1, over: [] }],
  traffic: [{ contender: '100 nodes', atMost: 5, over: [] }],
  memoryMb: [],
  wholeSeconds: [{ contender: '32 nodes', atMost: 60, over: [] }],
}

/** What a mesh costs while nobody builds. */
export const idleMesh: Suite = {
  name: 'idle-mesh',
  title: 'A mesh at rest',
  question:
    'Nodes that have nothing to do, by their number: what each takes on average over half a minute. All start at the same moment, and share the cores of one machine. Of 100, only one is a whole node: the others announce themselves to it, and do no more.',
  rounds: { full: 3, quick: 1 },
  contenders: [hybridgrid],
  packages: {},
  run: async function* ({ quick, rounds, say }) {
    const measured: { readonly name: string; readonly costs: readonly IdleCosts[] }[] = []
    for (const mesh of quick ? QUICK_MESHES : MESHES) {
      const name = `${mesh.nodes + mesh.lightPeers} nodes`
      const costs: IdleCosts[] = []
      for (let round = 0; round < rounds; round++) {
        say(name)
        costs.push(await idleCosts(mesh, quick ? QUICK_PACE : PACE))
      }
      measured.push({ name, costs })
    }
    for (const { of, title, unit } of METRICS) {
      const rows = measured.map(({ name, costs }) => ({
        contender: name,
        runs: costs.map((each) => ({ value: each[of], fault: null, remote: null, alongside: null })),
        missing: null,
      }))
      yield { title, unit, rows, goals: quick ? [] : GOALS[of], notes: [], at: null } satisfies Table
    }
  },
}
