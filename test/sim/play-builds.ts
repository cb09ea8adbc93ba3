import { largeBuild, recordedBuild } from './builds/recorded-build.ts'
import { MAC, PC, PI, type ReplayInit, replay, replayPlain } from './builds/replay.ts'

// Prints how the scheduler does on recorded builds. Arguments: the number of seeds, and a pattern for the rows.
const [seeds = '3', pattern = ''] = process.argv.slice(2)

const equal = (cores: number) => {
  const [client = MAC, ...workers] = ['a', 'b', 'c'].map((name) => ({ name, cores, speed: 1 }))
  return { client, workers, form: 'tree' } as const
}
const MESHES: Readonly<Record<string, ReplayInit>> = {
  desk: { workers: [PC, PI], form: 'text' },
  'desk, -j16': { workers: [PC, PI], form: 'text', jobs: 16 },
  'desk, fast PC': { workers: [{ ...PC, speed: 2 }, PI], form: 'text' },
  'desk without groups': { workers: [PC, PI], form: 'text', lacksGroups: true },
  'desk without the Pi': { workers: [PC], form: 'text' },
  'desk without the PC': { workers: [PI], form: 'text' },
  'desk, unknown speeds': { workers: [PI, PC].map((each) => ({ ...each, hidesSpeed: true })), form: 'text' },
  'desk, input trees': { workers: [PC, PI], form: 'tree' },
  'three of one core': equal(1),
  'three of one core, serial': { ...equal(1), jobs: 1 },
  'three of four cores': equal(4),
}

const farm = (jobs: number, speeds = [1]): ReplayInit => {
  const workers = Array.from({ length: 8 }, (_, at) => ({
    name: `w${at}`,
    cores: 16,
    speed: speeds[at % speeds.length] ?? 1,
  }))
  return { client: { name: 'client', cores: 8, speed: 1 }, workers, form: 'tree', jobs }
}
const FARMS = {
  '-j8': farm(8),
  '-j200': farm(200),
  '-j8, unlike': farm(8, [1, 1, 0.6, 0.3]),
  '-j200, unlike': farm(200, [1, 1, 0.6, 0.3]),
}

for (const project of ['cpython', 'curl', 'large'] as const) {
  const build = project === 'large' ? largeBuild() : recordedBuild(project)
  for (const [mesh, init] of Object.entries(project === 'large' ? FARMS : MESHES)) {
    const title = `${project}, ${mesh}`
    if (!new RegExp(pattern).test(title)) continue
    const plainMs = await replayPlain(build, init)
    const cells = []
    for (let seed = 1; seed <= Number(seeds); seed += 1) {
      const { ms, busy, waitsMs, guesses } = await replay(build, { ...init, seed })
      const grouped = guesses.grouped > 0 ? `; ${guesses.grouped} of ${guesses.started} guesses grouped` : ''
      const shares = busy.map((share) => Math.round(100 * share)).join(', ')
      const waited = `calls waited up to ${Math.round(Math.max(0, ...waitsMs))} ms`
      cells.push(`${(plainMs / ms).toFixed(2)} × (${shares} % busy; ${waited}${grouped})`)
    }
    console.log(title.padEnd(36), cells.join('  '))
  }
}
