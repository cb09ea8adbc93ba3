import { recordedBuild } from './builds/recorded-build.ts'
import { MAC, PC, PI, type ReplayInit, replay, replayPlain } from './builds/replay.ts'

// Prints how the scheduler does on recorded builds. Arguments: the number of seeds, and a pattern for the rows.
const [seeds = '3', pattern = ''] = process.argv.slice(2)

const equal = (cores: number) => {
  const [client = MAC, ...workers] = ['a', 'b', 'c'].map((name) => ({ name, cores, speed: 1 }))
  return { client, workers, form: 'tree' } as const
}
const MESHES: Readonly<Record<string, ReplayInit>> = {
  desk: { workers: [PC, PI], form: 'text' },
  'desk without the Pi': { workers: [PC], form: 'text' },
  'desk without the PC': { workers: [PI], form: 'text' },
  'desk, unknown speeds': { workers: [PI, PC].map((each) => ({ ...each, hidesSpeed: true })), form: 'text' },
  'desk, input trees': { workers: [PC, PI], form: 'tree' },
  'three of one core': equal(1),
  'three of one core, serial': { ...equal(1), jobs: 1 },
  'three of four cores': equal(4),
}

for (const project of ['cpython', 'curl'] as const) {
  const build = recordedBuild(project)
  for (const [mesh, init] of Object.entries(MESHES)) {
    const title = `${project}, ${mesh}`
    if (!new RegExp(pattern).test(title)) continue
    const plainMs = await replayPlain(build, init)
    const cells = []
    for (let seed = 1; seed <= Number(seeds); seed += 1) {
      const { ms, busy } = await replay(build, { ...init, seed })
      cells.push(`${(plainMs / ms).toFixed(2)} × (${busy.map((share) => Math.round(100 * share)).join(', ')} % busy)`)
    }
    console.log(title.padEnd(36), cells.join('  '))
  }
}
