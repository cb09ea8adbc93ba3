import { mkdtempSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { temporaryFolder } from '../../base/files/temporary-folder.ts'
import { BUILD_ID_BYTES, TARGET_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import type { Random } from '../../base/random.ts'
import type { JobStatus } from '../../status/job-listing.ts'
import type { BuildSummary } from '../../status/snapshot.ts'
import { MADE_BY_PEERS } from '../../toolchain/targets.ts'
import { TARGET_OPTION } from '../build/target-option.ts'
import { programCommand } from '../package-folder.ts'
import type { LauncherProgram } from '../wrappers/programs-in-path.ts'
import type { LocalNode } from './local-node.ts'
import type { ProgramResult, RunProgram } from './run-program.ts'

export interface WorkspaceComponents {
  readonly clock: Clock
  readonly random: Random
  readonly run: RunProgram
  readonly node: Pick<LocalNode, 'summary' | 'jobs'>
}

export interface WorkspaceInit {
  readonly stateDirectory: string
  readonly env: NodeJS.ProcessEnv
  readonly launcher: LauncherProgram
}

/** How commands run under `hgbuild`. */
export interface Routing {
  /** The id of the only peer that may compile; without it, the scheduler chooses. */
  readonly peer?: string
  readonly cache: 'on' | 'off'
  readonly fallback: 'on' | 'off'
  /** Whether a peer without this machine's compiler may use a compatible one. By default the node's setting decides. */
  readonly compatible?: boolean
  /** Has the peer build for this target, even if this machine could do so itself. */
  readonly target?: string
  readonly cwd?: string
}

export interface RoutedResults {
  readonly build: string
  /** In the order of the commands. */
  readonly results: readonly ProgramResult[]
  readonly summary: BuildSummary
  readonly jobs: readonly Pick<JobStatus, 'way' | 'miss' | 'compatible'>[]
}

/** Settings of the user's shell that would change what is tested. */
const OVERRIDDEN =
  /^HG_(?:REMOTE|PEER|COMPATIBLE|TARGET|MADE_BY_PEERS|BUILD|VERBOSE|TRACE|COMPILE_COMMANDS|NODE_STARTED)$/
const LOGGED_MAX_MS = 5_000
const POLL_MS = 100

/** A temporary directory in which commands run with or without `hgbuild`. */
export class Workspace {
  readonly directory: string
  readonly #components: WorkspaceComponents
  readonly #init: WorkspaceInit
  readonly #env: NodeJS.ProcessEnv
  readonly #running = new RunningTasks()

  constructor(components: WorkspaceComponents, init: WorkspaceInit) {
    this.#components = components
    this.#init = init
    this.directory = realpathSync.native(mkdtempSync(join(temporaryFolder(init.stateDirectory), 'hg-selftest-')))
    const inherited = Object.entries(init.env).filter(([name]) => !OVERRIDDEN.test(name))
    this.#env = { ...Object.fromEntries(inherited), CCACHE_DISABLE: '1' }
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.directory, name), text)
  }

  read(name: string): Buffer | undefined {
    return ifThere(() => readFileSync(join(this.directory, name)))
  }

  /** Runs a command without `hgbuild`. */
  plain(
    command: readonly string[],
    signal: AbortSignal,
    { cwd = this.directory, env = {} }: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv } = {},
  ): Promise<ProgramResult> {
    return this.#run(command, cwd, env, signal)
  }

  /** Runs commands under `hgbuild`, all at once and as one build, and reads from the job log where they compiled. */
  async routed(
    commands: readonly (readonly string[])[],
    routing: Routing,
    signal: AbortSignal,
    onEnded?: (count: number) => void,
  ): Promise<RoutedResults> {
    const { clock, random, node } = this.#components
    const { stateDirectory, launcher } = this.#init
    const { peer, cache, fallback, compatible, target, cwd = this.directory } = routing
    const build = random.hex(BUILD_ID_BYTES)
    const env = {
      HG_HOME: stateDirectory,
      HG_BUILD: build,
      HG_QUIET: '1',
      HG_PEER: peer,
      HG_CACHE: cache,
      HG_FALLBACK: fallback,
      ...(compatible && { HG_COMPATIBLE: 'on' }),
      ...(target !== undefined && { [TARGET_VARIABLE]: target, [MADE_BY_PEERS]: target }),
    }
    const hgbuild =
      target === undefined ? [launcher.file] : [...programCommand('hgbuild'), `${TARGET_OPTION}=${target}`]
    let ended = 0
    const results = await Promise.all(
      commands.map(async (command) => {
        const result = await this.#run([...hgbuild, ...command], cwd, env, signal)
        ended += 1
        onEnded?.(ended)
        return result
      }),
    )
    let summary = await node.summary(build)
    // A busy node logs a compile some time after its launcher has exited.
    const expected = peer === undefined ? 0 : results.filter(({ exitCode }) => exitCode === 0).length
    for (const until = clock.now() + LOGGED_MAX_MS; summary.compiles < expected && clock.now() < until;) {
      await clock.sleep(POLL_MS, signal)
      summary = await node.summary(build)
    }
    return { build, results, summary, jobs: await node.jobs(build) }
  }

  /** Waits for the commands that were aborted to exit, and removes the directory. */
  async remove(): Promise<void> {
    await this.#running.ended()
    // Virus scanners on Windows keep new programs open for a moment.
    await rm(this.directory, { recursive: true, force: true, maxRetries: 10 })
  }

  #run(command: readonly string[], cwd: string, env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<ProgramResult> {
    return this.#running.track(this.#components.run(command, { cwd, env: { ...this.#env, PWD: cwd, ...env } }, signal))
  }
}
