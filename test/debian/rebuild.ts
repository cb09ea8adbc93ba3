import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { ExplanationCheck } from '../builds/explanation-check.ts'
import { bareSystem, buildSystem } from './base-systems.ts'
import { comparedCounts, differences, type Oracle, oracleOf } from './compare-builds.ts'
import { compilers, type LocalTime, type LoggedCall, localTimes } from './compile-time.ts'
import { Machine } from './machine.ts'
import { copyProgram, loggedBugs, loggedCalls, PROGRAM, STATE, startMesh, UNDER_HGBUILD } from './nodes.ts'
import { buildPackage, type PackageBuild } from './package-build.ts'
import { PassedOver, prepare } from './prepare.ts'
import { endedProcesses, totalSeconds } from './process-accounting.ts'
import type { Trial } from './trial.ts'

/** Where the compilers of a build under hgbuild used CPU time. */
export interface BuildTimes {
  readonly workerSeconds: number
  /** On the client, by reason. */
  readonly local: Readonly<Record<string, LocalTime>>
}

/** The three builds of a package. */
export interface Rebuilt {
  /** Of the plain build. */
  readonly exitCode: number | undefined
  readonly compileSeconds: number
  readonly compared: { readonly packages: number; readonly objects: number; readonly messages: number }
  readonly oracle: Oracle
  /** Without those that two plain builds have too. A node's crash counts as one. */
  readonly differences: readonly string[]
  readonly mesh: BuildTimes
  readonly cache: BuildTimes
}

export interface RebuildFolders {
  /** An empty directory for the machines. */
  readonly work: string
  /** Gets the output of each build and the logs of the nodes. */
  readonly logs: string
}

/** A package whose compilers take less compiles nothing of its own. */
const COMPILE_MIN_SECONDS = 0.2
const DIFFERENCES_KEPT = 40

/** Builds a package plainly, on a mesh of two machines, and once more from the cache. */
export async function rebuild(trial: Trial, { work, logs }: RebuildFolders): Promise<Rebuilt> {
  const layers = await prepare(trial, work)
  const mounts = { [PROGRAM]: join(work, 'program') }
  copyProgram(join(work, 'program'))
  rmSync(logs, { recursive: true, force: true })
  mkdirSync(logs, { recursive: true })
  const client = await Machine.boot({ folder: join(work, 'client'), layers, network: 'own', mounts })
  let worker: Machine | undefined
  try {
    const { cpuMaxSeconds } = trial
    const plain = await buildPackage(client, trial, { log: join(logs, 'plain.log'), cpuMaxSeconds })
    const compileSeconds = totalSeconds(compilers(plain.processes))
    if (compileSeconds < COMPILE_MIN_SECONDS) throw new PassedOver('it compiles no C or C++')
    if (plain.exitCode === 0 && plain.products.size === 0) throw new Error('the plain build left nothing to compare')

    const system = await (trial.bareWorker ? bareSystem() : buildSystem(trial.suite))
    worker = await Machine.boot({ folder: join(work, 'worker'), layers: [system], network: 'own', mounts })
    await startMesh(client, worker, trial)
    const mesh = await buildOnMesh(client, worker, trial, join(logs, 'mesh.log'), ({ reason }) => reason ?? '')
    const explanations = new ExplanationCheck(agentOf(client.mountedPath(STATE), systemClock))
    const untrue = [...(await explanations.faults())]
    const cache = await buildOnMesh(client, worker, trial, join(logs, 'cache.log'), whyNotCached)
    untrue.push(...(await explanations.faults()))

    const against = (build: PackageBuild) => differences(plain, build, trial.jobs > 1)
    const found = { mesh: against(mesh.build), cache: against(cache.build) }
    const all = [...found.mesh, ...found.cache]
    const repeat = async (jobs: number, name: string) =>
      against(await buildPackage(client, { ...trial, jobs }, { log: join(logs, `${name}.log`) }))
    const unreproducible = all.length === 0 ? [] : [...(await repeat(trial.jobs, 'plain-again'))]
    // Compilers that run at once may write into each other's lines, also in both plain builds.
    const isMessage = (line: string) => line.startsWith('message ')
    if (trial.jobs > 1 && all.some((line) => isMessage(line) && !unreproducible.includes(line)))
      unreproducible.push(...(await repeat(1, 'plain-serial')).filter(isMessage))
    const ours = Object.entries(found).flatMap(([build, lines]) =>
      lines.filter((line) => !unreproducible.includes(line)).map((line) => `${build}: ${line}`),
    )
    const bugs = [client, worker].flatMap(loggedBugs).map((line) => `node: ${line}`)
    return {
      exitCode: plain.exitCode,
      compileSeconds,
      compared: comparedCounts(plain, trial.jobs > 1, unreproducible),
      oracle: oracleOf(plain, unreproducible),
      differences: [...bugs, ...ours, ...untrue.map((line) => `hg why ${line}`)].slice(0, DIFFERENCES_KEPT),
      mesh: mesh.times,
      cache: cache.times,
    }
  } finally {
    for (const [name, machine] of Object.entries({ client, worker })) {
      await machine?.stop()
      const log = machine?.path(join(STATE, 'logs/node.log'))
      if (log !== undefined && existsSync(log)) cpSync(log, join(logs, `${name}-node.log`))
    }
  }
}

async function buildOnMesh(
  client: Machine,
  worker: Machine,
  trial: Trial,
  log: string,
  reasonOf: (call: LoggedCall) => string,
): Promise<{ readonly build: PackageBuild; readonly times: BuildTimes }> {
  const start = worker.accounting().length
  const build = await buildPackage(client, trial, { log, under: UNDER_HGBUILD })
  const pids = new Set(build.processes.map(({ pid }) => pid))
  const calls = loggedCalls(client).filter(({ pid }) => pids.has(pid))
  // If no call got its result from the worker, all that ran there were unused guesses.
  const used = calls.some(({ at }) => at === 'peer') ? endedProcesses(worker.accounting(), start) : []
  const workerSeconds = totalSeconds(compilers(used))
  return { build, times: { workerSeconds, local: localTimes(build.processes, calls, reasonOf) } }
}

function whyNotCached({ reason, miss }: LoggedCall): string {
  return miss === undefined ? (reason ?? '') : `${reason}, ${miss.code}`
}
