import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { cpuGroups } from '../../test/lab/cpu-group.ts'
import { namespacesMissing } from '../../test/lab/support.ts'
import { releasedCheckout } from '../contenders/last-release.ts'
import { type Clone, planClone } from './clone.ts'
import type { Hardware } from './machine.ts'
import type { Measured } from './measured.ts'
import { DATA, relinkedPrograms, standIns } from './programs.ts'
import type { ToolName } from './tools.ts'
import { type Compile, compilesOf, type Workload } from './workload.ts'

/** One build from scratch, which all clients run at once. */
export interface Build {
  readonly name: string
  readonly command: readonly string[]
  /** Repeats the compiles of the build before it. Otherwise no cache has its results. */
  readonly isCached?: boolean
  /** It is meant to keep the host busy, so only other programs' load invalidates it. */
  readonly isCpuBound?: boolean
  /**
   * What happens first: the clients' nodes restart, new nodes without any state replace them, or the project's files are
   * written again with equal contents.
   */
  readonly after?: 'restart' | 'new-nodes' | 'clone'
  /** It builds a second copy of the project, in another directory. */
  readonly isInWorktree?: boolean
  /** All workers stop for 4 s, after a third of the ideal time. */
  readonly pauses?: boolean
}

/** Consecutive builds with one tool, on new machines. */
export interface Session {
  readonly tool: ToolName
  readonly workload: Workload
  readonly clients: readonly Hardware[]
  readonly workers: readonly Hardware[]
  readonly builds: readonly Build[]
  /** Uses the real compiler, and the launcher and sandbox as they are shipped. */
  readonly isReal?: boolean
  /** Measures the last release of hybridgrid. */
  readonly isReleased?: boolean
}

export interface ReplayOptions {
  /** A built checkout of hybridgrid; this one by default. */
  readonly checkout?: string | undefined
  /** Directories for logs, and for CPU profiles of the clients' nodes. */
  readonly keep?: string | undefined
  readonly profile?: string | undefined
  readonly buildMaxMs?: number | undefined
}

/** The input of session.ts. */
export interface Plan extends ReplayOptions {
  readonly session: Session
  readonly compiles: readonly Compile[]
  /** Undefined if the compiles read the project where it is kept. */
  readonly clone: Clone | undefined
  readonly checkout: string
  readonly buildMaxMs: number
  readonly standIns: string
  readonly relinked: string
  readonly root: string
  readonly logs: string
  /** The directories of the control group that holds one for each machine; none if the system has no such groups. */
  readonly cpuGroup: readonly string[]
}

const THIS_CHECKOUT = join(import.meta.dirname, '../..')
const BUILD_MAX_MS = 180_000
/** The shell stays as process 1, to reap orphans. Everything ends when this process does. */
const ISOLATED = [
  '--pdeathsig=KILL',
  'unshare',
  '--net',
  '--pid',
  '--mount-proc',
  '--kill-child',
  'sh',
  '-c',
  '"$@"; exit',
  'sh',
]

/** Why this machine cannot run a replay; false if it can. */
export function replayObstacle(): string | false {
  if (process.getuid?.() !== 0) return 'the replay needs root'
  return namespacesMissing() || (!(process.arch === 'x64' && existsSync(DATA)) && 'the replay needs Debian on x64')
}

/** Runs a session in its own network, mount and process namespaces, up to the first build that fails. */
export async function replay(session: Session, options: ReplayOptions = {}): Promise<readonly Measured[]> {
  const folder = await mkdtemp(join(tmpdir(), 'hg-replay-'))
  const groups = cpuGroups()
  const group = groups?.create(basename(folder), undefined)
  try {
    const { buildMaxMs = BUILD_MAX_MS, keep: logs = folder } = options
    const checkout = session.isReleased ? await releasedCheckout() : (options.checkout ?? THIS_CHECKOUT)
    const root = join(folder, 'machines')
    const sources = join(folder, 'sources')
    for (const each of [root, sources, logs]) await mkdir(each, { recursive: true })
    const kept = await compilesOf(session.workload, sources)
    const { compiles, clone } = session.workload.isCloned
      ? planClone(kept, join(folder, 'clone'))
      : { compiles: kept, clone: undefined }
    const programs = { checkout, standIns: await standIns(), relinked: await relinkedPrograms(checkout) }
    const cpuGroup = group?.folders.slice(0, 1) ?? []
    if (groups?.version === 2 && groups.quotas) await writeFile(join(...cpuGroup, 'cgroup.subtree_control'), '+cpu')
    const plan: Plan = { ...options, ...programs, session, compiles, clone, buildMaxMs, root, logs, cpuGroup }
    const planFile = join(folder, 'plan.json')
    const resultFile = join(logs, 'results.json')
    await writeFile(planFile, JSON.stringify(plan))
    const command = [process.execPath, join(import.meta.dirname, 'session.ts'), planFile, resultFile]
    const [exitCode] = await once(
      spawn('setpriv', [...ISOLATED, ...command], { stdio: ['ignore', 'ignore', 'inherit'] }),
      'exit',
    )
    if (exitCode !== 0) throw new Error(`the replay with ${session.tool} broke off`)
    return JSON.parse(await readFile(resultFile, 'utf8'))
  } finally {
    group?.remove()
    await rm(folder, { recursive: true, force: true })
  }
}
