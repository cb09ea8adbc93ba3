import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { CommandResult } from '../../test/lab/command.ts'
import type { Host } from '../../test/lab/host.ts'
import type { Deployed } from '../contenders/contender.ts'
import { textOf } from '../contenders/own-folder.ts'

/** A build with the CPU time of its machines. */
export interface SampledBuild {
  readonly result: CommandResult
  /** Milliseconds since 1970, as in the job log. */
  readonly startedAt: number
  /** CPU seconds of each machine. */
  readonly cpu: readonly number[]
  /** Seconds since the start, followed by each machine's CPU seconds until then. */
  readonly samples: readonly (readonly number[])[]
}

const SAMPLE_MS = 1_000

/** Runs a build, and samples the CPU time of each machine meanwhile. */
export async function withCpuSamples(
  hosts: readonly Host[],
  build: () => Promise<CommandResult>,
): Promise<SampledBuild> {
  const startedAt = Date.now()
  const before = hosts.map((host) => host.cpuSeconds() ?? 0)
  const used = () => hosts.map((host, index) => Number(((host.cpuSeconds() ?? 0) - (before[index] ?? 0)).toFixed(2)))
  const samples: number[][] = []
  const timer = setInterval(() => samples.push([(Date.now() - startedAt) / 1000, ...used()]), SAMPLE_MS)
  try {
    const result = await build()
    return { result, startedAt, cpu: used(), samples }
  } finally {
    clearInterval(timer)
  }
}

export interface Profile {
  readonly hosts: readonly Host[]
  readonly deployed: Deployed
  readonly sampled: SampledBuild
}

/** Writes `cpu.tsv`, `build.log` and, for hybridgrid, `jobs.json` and the nodes' logs into a directory. */
export async function saveProfile(folder: string, { hosts, deployed, sampled }: Profile): Promise<void> {
  await mkdir(folder, { recursive: true })
  const { result, samples, cpu } = sampled
  const lines = [['seconds', ...hosts.map(({ name }) => name)], ...samples, [(result.ms / 1000).toFixed(3), ...cpu]]
  await writeFile(join(folder, 'cpu.tsv'), lines.map((line) => `${line.join('\t')}\n`).join(''))
  await writeFile(join(folder, 'build.log'), `${result.stdout}${result.stderr}`)
  if (deployed.jobLog === undefined) return
  await writeFile(join(folder, 'jobs.json'), await deployed.jobLog())
  for (const host of hosts)
    await writeFile(join(folder, `${host.name}.log`), await textOf(join(host.folder, 'node.log')))
}
