import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { sha256 } from '../../src/base/data/digest.ts'
import { mustRun } from '../../test/lab/command.ts'
import { debianSource } from '../../test/lan/builds/debian-source.ts'
import { FIXED_KERNEL_STAMPS } from '../../test/look-ahead/projects.ts'
import { ccache } from '../contenders/ccache.ts'
import type { Field } from '../contenders/contender.ts'
import { distcc } from '../contenders/distcc.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { meshAtRest } from '../contenders/whole-mesh.ts'
import { expectedOf } from '../fault.ts'
import { onField } from '../field.ts'
import { MACHINE_SHARE, MACHINES, STEP_TITLES } from '../main-suites/main-suite.ts'
import { rotated } from '../rounds.ts'
import type { Suite, SuiteOptions } from '../suite.ts'
import { type Builder, type Measured, startBuilder, tablesByRound, timeStep } from '../timing/builders.ts'
import { type BuildWork, buildUntimed, treeWork } from '../timing/timed-build.ts'

const TITLES = { cold: STEP_TITLES.cold, clean: STEP_TITLES.clean } as const
type Step = keyof typeof TITLES

const JOBS = 2
/** Two for each worker, one for the client's own compile, and one that preprocesses. */
const DISTCC_JOBS = 6
/** The kernel's C sources. A few of the other compiles are assembly, or read from standard input. */
const COMPILES = 440
const FALLBACKS_MAX = 20
const UNTIMED_MAX_MS = 120_000

export const kernelSuite: Suite = {
  name: 'linux',
  title: 'The Linux kernel',
  question: `Linux 6.1, configured with \`tinyconfig\` and built with \`O=\` on three machines of ${MACHINE_SHARE} core: \`make -j${JOBS}\`, or \`-j${DISTCC_JOBS}\` for distcc. After \`make clean\`, the client may use both cores of the host, and hybridgrid's peers are idle.`,
  rounds: { full: 3, quick: 1 },
  contenders: [hybridgrid, distcc, ccache],
  packages: { 'dpkg-source': 'dpkg-dev', bc: 'bc', bison: 'bison', flex: 'flex' },
  run: (options) =>
    onField({ hosts: MACHINES, quota: MACHINE_SHARE, jobs: 2, clientJobs: 1 }, async function* (_, field) {
      const work = await configuredKernel(field)
      const cache = options.wants(TITLES.clean) ? await filledCcache(field, work) : undefined
      yield* tablesByRound(TITLES, options, (round) => measureRound({ field, work, cache }, options, round))
    }),
}

interface KernelBench {
  readonly field: Field
  readonly work: BuildWork
  readonly cache: Builder | undefined
}

async function* measureRound(
  { field, work, cache }: KernelBench,
  { wants }: SuiteOptions,
  round: number,
): AsyncIterable<Measured<Step>> {
  const distributed = { ...expectedOf(field, COMPILES), fallbacks: FALLBACKS_MAX }
  const cleaned = { ...withJobs(work, JOBS), reset: () => makeClean(work) }
  for (const contender of rotated(wants(TITLES.cold) ? [hybridgrid, distcc] : [hybridgrid], round)) {
    const builder = await startBuilder(contender, field)
    const jobs = contender === distcc ? DISTCC_JOBS : JOBS
    yield await withDigest(work, await timeStep('cold', builder, withJobs(work, jobs), distributed))
    for (const each of contender === hybridgrid && cache !== undefined ? rotated([builder, cache], round) : []) {
      await meshAtRest([field.client, ...field.workers])
      const measured = await field.client.unlimited(() => timeStep('clean', each, cleaned, { hits: COMPILES }))
      yield await withDigest(work, measured)
    }
    await builder.deployed.stop()
  }
}

async function configuredKernel(field: Field): Promise<BuildWork> {
  const make = ['make', '-s', '-C', await debianSource('linux', '6.1')]
  const work = await treeWork(field.shared, 'linux', [], async (tree) => {
    await mustRun([...make, `-j${JOBS}`, `O=${tree}`, 'tinyconfig'], { timeoutMs: UNTIMED_MAX_MS })
  })
  return { ...work, command: [...make, `O=${work.tree}`, ...FIXED_KERNEL_STAMPS] }
}

/** Debian has removed some directories that the makefiles still name, hence `-i`. */
async function makeClean({ tree }: BuildWork): Promise<void> {
  await mustRun(['make', '-i', `-j${JOBS}`, 'clean'], { cwd: tree, timeoutMs: UNTIMED_MAX_MS })
}

async function filledCcache(field: Field, work: BuildWork): Promise<Builder> {
  const builder = await startBuilder(ccache, { ...field, workers: [] })
  const fill = builder.deployed.inside(withJobs(work, JOBS).command)
  await field.client.unlimited(() => buildUntimed(field.client, fill, work))
  return builder
}

function withJobs(work: BuildWork, jobs: number): BuildWork {
  return { ...work, command: [...work.command, `-j${jobs}`] }
}

async function withDigest({ tree }: BuildWork, measured: Measured<Step>): Promise<Measured<Step>> {
  const digest = sha256(await readFile(join(tree, 'vmlinux')))
  return { ...measured, run: { ...measured.run, digest } }
}
