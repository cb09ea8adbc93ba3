import type { Clock } from '../../base/clock.ts'
import { sha256 } from '../../base/digest.ts'
import { inFolder } from '../../base/file-name.ts'
import { DRIVER_RUNS_MAX, PRINTED_MAX_BYTES } from '../../base/limits.ts'
import { disk } from '../../inputs/reads.ts'
import type { Call } from '../../scheduler/calls/call.ts'
import { inScratchFolder } from '../../toolchain/scratch-folder.ts'
import type { AnyToolchain } from '../../toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../toolchain/toolchain-process.ts'
import { filesOfRule } from '../cc/plans/reported-inputs.ts'
import { QueryCache } from '../cc/toolchain/query-cache.ts'
import { type DryRun, PLACEHOLDERS, parseDryRun } from './dry-run.ts'
import type { NvccCommand } from './nvcc-command.ts'
import { SEARCH_VARIABLES } from './variables.ts'

export interface NvccQueriesComponents {
  readonly clock: Clock
  readonly processes: ToolchainProcesses
  readonly scratchFolder: string
}

/** Preprocessing a source with PyTorch's headers for ten architectures can take minutes on a busy machine. */
const LISTING_MAX_MS = 600_000

/** Asks nvcc what a compile reads. */
export class NvccQueries {
  readonly #components: NvccQueriesComponents
  readonly #dryRuns: QueryCache<DryRun | undefined>

  constructor(components: NvccQueriesComponents) {
    this.#components = components
    this.#dryRuns = new QueryCache(components.clock, DRIVER_RUNS_MAX)
  }

  /** One dry run serves all sources with the same options. `keyed` names the variables that nvcc reads. */
  dryRun(
    call: Call,
    { id }: AnyToolchain,
    { mode, options, optionsFiles, hostCompiler }: NvccCommand,
    keyed: readonly string[],
  ): DryRun | undefined | Promise<DryRun | undefined> {
    const { compiler, cwd } = call.hello
    const env = [...keyed, ...SEARCH_VARIABLES].flatMap((name) => {
      const value = call.env.get(name)
      return value === undefined ? [] : [[name, value] as const]
    })
    const argv = [compiler, '--dryrun', ...options, mode, PLACEHOLDERS.source, '-o', PLACEHOLDERS.output]
    const isFolder = hostCompiler !== undefined && disk.typeOf(inFolder(cwd, hostCompiler)) === 'folder'
    const key = sha256(JSON.stringify([id, disk.realPath(compiler), argv, cwd, env, optionsFiles, isFolder]))
    return this.#dryRuns.get(key, async () => {
      const answer = await this.#ask(argv, cwd, env)
      // nvcc has read the options files later than the plan.
      const isCurrent = optionsFiles.every(({ path, text }) => disk.read(inFolder(cwd, path))?.toString() === text)
      return answer?.exitCode === 0 && isCurrent ? parseDryRun(answer.stderr) : undefined
    })
  }

  /** The files that nvcc lists for the host and all architectures. Empty if it fails. */
  async inputs({ hello, env }: Call, { mode, options, source }: NvccCommand): Promise<readonly string[]> {
    const argv = [hello.compiler, ...options, ...(mode === '-dc' ? ['-rdc=true'] : []), '-M', source]
    const answer = await this.#ask(argv, hello.cwd, [...env], LISTING_MAX_MS)
    return answer?.exitCode === 0 ? filesOfRule(Buffer.from(answer.stdout)) : []
  }

  #ask(argv: readonly string[], cwd: string, variables: readonly (readonly [string, string])[], withinMs?: number) {
    const { processes, scratchFolder } = this.#components
    return inScratchFolder(scratchFolder, (folder) => {
      const env = { ...Object.fromEntries(variables), TMPDIR: folder }
      return processes.ask(argv, { cwd, env, maxBytes: PRINTED_MAX_BYTES, ...(withinMs && { withinMs }) })
    })
  }
}
