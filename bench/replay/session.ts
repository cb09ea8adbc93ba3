/** Runs one session inside the namespaces that replay.ts made. Arguments: the plan's file, and the file for the results. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { distccComplaints } from '../contenders/distcc-log.ts'
import { sum } from '../statistics.ts'
import { movedCompiles, writeClone } from './clone.ts'
import { Machine, nowMs } from './machine.ts'
import { busySlots, idealSeconds, inOrderSeconds, type Measured } from './measured.ts'
import { DATA, hideOtherCompilers, mount, mountStandIns } from './programs.ts'
import type { Build, Plan } from './replay.ts'
import { type Counts, TOOLS } from './tools.ts'
import { peakMb, type Usage, untilQuiet, usageOf } from './usage.ts'
import { type Compile, writeBuild, writeRecords } from './workload.ts'

/** Caches distrust files that have just been written. */
const CLONE_AGE_MS = 3000
const PAUSE_MS = 4000

const [planFile = '', resultFile = ''] = process.argv.slice(2)
const plan: Plan = JSON.parse(readFileSync(planFile, 'utf8'))
const { session, compiles, root } = plan

execFileSync('ip', ['link', 'set', 'lo', 'up'])
for (const folder of [root, DATA]) mount('-t', 'tmpfs', '-o', 'mode=755', 'replay', folder)
mount('-t', 'tmpfs', 'replay', '/dev/shm')
mkdirSync(join(DATA, 'machine'))
hideOtherCompilers()
if (!session.isReal) mountStandIns(plan)
writeRecords(compiles)
const firstClone = cloneAndAge()

const clients = session.clients.map((hardware, index) => new Machine(plan, `client${index}`, hardware))
const workers = session.workers.map((hardware, index) => new Machine(plan, `worker${index}`, hardware))
const markers = (...stages: string[]) => stages.flatMap((stage) => compiles.map((_, id) => `${stage}-${id}`))
await Promise.all([
  ...clients.map((client) => client.start(plan.standIns, markers('compile', 'preprocess'))),
  ...workers.map((worker) => worker.start(plan.standIns, markers('compile'))),
])
const tool = await TOOLS[session.tool]({ clients, workers }, plan)
await Promise.all([firstClone, untilQuiet([...clients, ...workers])])

const results: Measured[] = []
let variant = 0
let counted: Counts = {}
for (const build of session.builds) {
  if (!build.isCached) variant += clients.length
  if (build.after === 'restart' || build.after === 'new-nodes') {
    await tool.restart?.(build.after === 'restart' ? 'keep' : 'remove')
    counted = await totalCounts()
    await untilQuiet([...clients, ...workers])
  }
  const built = build.isInWorktree ? await addWorktree() : compiles
  const idle = usageOf(clients, workers)
  if (build.after === 'clone') await cloneAndAge()
  for (const [index, { folder }] of clients.entries())
    writeBuild(join(folder, 'build'), built, tool.compiler, variant + index)
  const result = await measure(build, idle)
  results.push(result)
  if (result.failure !== undefined) break
}
writeFileSync(resultFile, JSON.stringify(results))
await tool.finish?.()
process.exit(0) // The kernel ends all other processes of the namespace.

async function cloneAndAge(clone = plan.clone): Promise<void> {
  if (clone === undefined) return
  writeClone(clone)
  await sleep(CLONE_AGE_MS)
}

async function addWorktree(): Promise<readonly Compile[]> {
  assert(plan.clone, 'a worktree needs a cloned workload')
  const to = join(dirname(plan.clone.to), 'second-worktree')
  await cloneAndAge({ ...plan.clone, to })
  return movedCompiles(compiles, plan.clone.to, to)
}

/** The daemons' CPU time counts from `idle`, since they may react to changed files, and until they have done what they deferred. */
async function measure(build: Build, idle: Usage): Promise<Measured> {
  const hardware = [...session.workers, ...session.clients]
  const timesMs = compiles.flatMap(({ compileMs }) => clients.map(() => (build.isCached ? 0 : compileMs)))
  const ideal = idealSeconds(timesMs, hardware)
  const before = usageOf(clients, workers)
  const startMs = nowMs()
  for (const worker of build.pauses ? workers : []) setTimeout(() => worker.pause(PAUSE_MS), (1000 * ideal) / 3)
  const ends = await Promise.all(clients.map((client) => runBuild(client, build)))
  const endMs = nowMs()
  const atEnd = usageOf(clients, workers)
  await untilQuiet([...clients, ...workers])
  const settled = usageOf(clients, workers)

  const perCompile = (part: keyof Usage, from = idle) => (settled[part] - from[part]) / timesMs.length
  const hostShare = (part: keyof Usage) => (atEnd[part] - before[part]) / (atEnd.hostTotal - before.hostTotal)
  const spans = (machine: Machine) => machine.compiles.filter((span) => span.startMs >= startMs && span.startMs < endMs)
  const earlier = counted
  counted = await totalCounts()
  const counts = Object.entries(counted).map(([name, count]) => [name, count - (earlier[name] ?? 0)])
  return {
    build,
    failure: ends.find(({ failure }) => failure !== undefined)?.failure,
    compiles: timesMs.length,
    recorded: compiles.filter(({ isRecorded }) => isRecorded).length * clients.length,
    seconds: (endMs - startMs) / 1000,
    clientSeconds: ends.map(({ seconds }) => seconds),
    idealSeconds: ideal,
    inOrderSeconds: inOrderSeconds(timesMs, hardware),
    slots: sum(session.workers.map(({ cores }) => cores)),
    busySlots: busySlots(
      workers.map((worker) => ({ ...worker.hardware, spans: spans(worker) })),
      { startMs, endMs },
    ),
    busyLocally: busySlots(
      clients.map((client) => ({ ...client.hardware, spans: spans(client) })),
      { startMs, endMs },
    ),
    started: Object.fromEntries([...clients, ...workers].map((machine) => [machine.name, spans(machine).length])),
    counts: { ...Object.fromEntries(counts), complaints: sum(ends.map(({ complaints }) => complaints)) },
    cpuMs: {
      mainThread: perCompile('mainThread'),
      client: perCompile('clients') + perCompile('commands', before),
      workers: perCompile('workers'),
    },
    peakMb: Math.max(...clients.map(peakMb)),
    hostBusy: hostShare('hostBusy'),
    otherLoad: Math.max(0, hostShare('hostBusy') - hostShare('replay')),
  }
}

async function runBuild(client: Machine, { name, command }: Build) {
  const cwd = join(client.folder, 'build')
  const log = join(plan.logs, `${client.name}-${name}.log`)
  writeFileSync(log, '')
  const options = { cwd, log, env: tool.env(client), timeoutMs: plan.buildMaxMs }
  const { exitCode, ms } = await client.spawn([...(tool.prefix ?? []), ...command], options).ended
  const output = readFileSync(log, 'utf8')
  const objects = globSync('*.o', { cwd }).length
  const how = exitCode === undefined ? 'was stopped' : `exited with ${exitCode}`
  const failure = `the build ${how} with ${objects} of ${compiles.length} objects\n${exitCode ? output.slice(-2000) : ''}`
  return {
    seconds: ms / 1000,
    complaints: distccComplaints(output).length,
    failure: exitCode === 0 && objects === compiles.length ? undefined : failure,
  }
}

async function totalCounts(): Promise<Counts> {
  const total: Record<string, number> = {}
  for (const client of clients)
    for (const [name, count] of Object.entries((await tool.counts?.(client)) ?? {}))
      total[name] = (total[name] ?? 0) + count
  return total
}
