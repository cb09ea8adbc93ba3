import { readFileSync, writeFileSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as rest } from 'node:timers/promises'
import { systemClock } from '../../src/base/clock.ts'
import { LOAD_INTEREST_MS, SPARE_MEMORY_LOOK_MS, SPARE_MEMORY_REST_MS } from '../../src/base/limits/idle-limits.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { isNodeStatus } from '../../src/status/snapshot.ts'
import { eventually } from '../../test/lab/eventually.ts'
import { startMesh, statsOf } from '../../test/lab/mesh.ts'
import type { Field } from '../contenders/contender.ts'
import { endAll } from '../contenders/daemons.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { onField } from '../field.ts'
import type { Run } from '../results.ts'
import { inRounds } from '../rounds.ts'
import type { Suite } from '../suite.ts'
import { buildUntimed } from '../timing/timed-build.ts'
import { tinyFiles } from '../workloads/tiny-files.ts'

const COMPILES = 10_000
const RULES = 50_000
const BUILDS = 10
const BUILD_MAX_MS = 1_200_000
const IDLE_MS = LOAD_INTEREST_MS + SPARE_MEMORY_REST_MS + 2 * SPARE_MEMORY_LOOK_MS

/** A node's memory in large builds. */
export const memory: Suite = {
  name: 'memory',
  title: 'Memory',
  question:
    'The resident memory of the node on the machine that builds, which has one peer. Each round starts new nodes. The sources have a few lines each. The builds with the large `build.ninja` compile three of them, and last until the node has read the file and looks ahead.',
  rounds: { full: 3, quick: 1 },
  contenders: [hybridgrid],
  packages: { ninja: 'ninja-build' },
  run: ({ rounds, quick, say }) =>
    onField({ hosts: 2, jobs: 2 }, async function* (_, field) {
      const scale = quick ? 0.01 : 1
      const work = await tinyFiles(field, scale * COMPILES)
      const build = (...options: string[]) =>
        buildUntimed(field.client, { argv: ['hgbuild', ...options, 'make', '-rj4'], env: {} }, work)
      await withNodes(field, () => build('--no-remote'))
      const measure = async () => {
        const cached = await withNodes(field, async (megabytes) => {
          await build()
          const stats = await statsOf(field.client)
          if (stats.cached < scale * COMPILES)
            throw new Error(`some compiles were not cached: ${JSON.stringify(stats)}`)
          const peak = megabytes('VmHWM')
          await rest(scale * IDLE_MS)
          return { peak, idle: megabytes('VmRSS') }
        })
        const rules = await withNodes(field, async (megabytes) => {
          await buildWithManyRules(field, scale * RULES)
          return megabytes('VmHWM')
        })
        say(`${cached.peak.value}, ${cached.idle.value} and ${rules.value} MB`)
        return { ...cached, rules }
      }
      const rows = await inRounds(rounds, ['peak', 'idle', 'rules'], [{ name: hybridgrid.name, measure }])
      const common = { unit: 'MB', notes: [] }
      const [compiles, rules] = [COMPILES, RULES].map((count) => (scale * count).toLocaleString('en'))
      yield { ...common, title: `peak in ${compiles} cached compiles`, rows: rows.peak }
      yield { ...common, title: 'idle after those', rows: rows.idle }
      yield { ...common, title: `peak in ${BUILDS} builds with ${rules} ninja rules`, rows: rows.rules }
    }),
}

/** Runs `work` with new nodes that keep their caches. It can read the client node's memory from /proc. */
async function withNodes<T>(
  { client, workers }: Field,
  work: (megabytes: (name: 'VmHWM' | 'VmRSS') => Run) => Promise<T>,
): Promise<T> {
  const nodes = await startMesh([client, ...workers])
  try {
    const status = await agentOf(client.home, systemClock)('status', isNodeStatus)
    return await work((name) => {
      const [, kib] = new RegExp(`${name}:\\s+(\\d+)`).exec(readFileSync(`/proc/${status?.pid}/status`, 'utf8')) ?? []
      return { value: Math.round(Number(kib) / 1024), fault: null, remote: null }
    })
  } finally {
    await endAll(nodes)
  }
}

async function buildWithManyRules({ client }: Field, count: number): Promise<void> {
  const cwd = join(client.folder, 'rules')
  const names = Array.from({ length: count }, (_, index) => `f${index}`)
  const rules = names.map((name) => `build ${name}.o: cc ${name}.c\n  flags = -O2 -Wall\n`)
  const all = `build all: phony ${names.join('.o ')}.o\n`
  await mkdir(cwd, { recursive: true })
  for (const name of names) writeFileSync(join(cwd, `${name}.c`), `long ${name} = NOW;\n`)
  const guesses = async () => (await statsOf(client)).lookAhead?.started ?? 0
  for (let build = 0; build < BUILDS; build += 1) {
    const rule = `rule cc\n  command = gcc -DNOW=${Date.now()} $flags -c $in -o $out\n`
    await writeFile(join(cwd, 'build.ninja'), rule + rules.join('') + all)
    const [before, done] = [await guesses(), `done-${Date.now()}`]
    const script = `rm -f *.o && ninja f0.o f1.o f2.o && until [ -e ${done} ]; do sleep 0.1; done`
    const running = client.run(['hgbuild', 'sh', '-c', script], { cwd, timeoutMs: BUILD_MAX_MS })
    await eventually('the node looks ahead', 10_000, async () => (await guesses()) > before)
    await writeFile(join(cwd, done), '')
    await running
  }
}
