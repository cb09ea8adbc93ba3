import { asBuffer } from '../../base/data/bytes.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import { noting } from '../../inputs/dependencies.ts'
import { disk } from '../../inputs/reads.ts'
import type { Queries, RunQuery } from '../../toolchain/queries.ts'
import { inScratchFolder } from '../../toolchain/scratch-folder.ts'
import type { AnyToolchain } from '../../toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../toolchain/toolchain-process.ts'
import { filesOfRule } from '../cc/plans/reported-inputs.ts'
import { type DryRun, PLACEHOLDERS, parseDryRun } from './dry-run.ts'
import { agreesWith, findDeviceQuery, type NativeArchitectures, parseDeviceQuery } from './native.ts'
import type { NvccCommand } from './nvcc-command.ts'
import { SEARCH_VARIABLES } from './variables.ts'

export interface NvccQueriesComponents {
  readonly queries: Queries
  readonly processes: ToolchainProcesses
  readonly scratchFolder: string
}

/** Preprocessing a source with PyTorch's headers for ten architectures can take minutes on a busy machine. */
const LISTING_MAX_MS = 600_000

/** Asks nvcc what a compile reads. */
export class NvccQueries {
  readonly #components: NvccQueriesComponents
  readonly #deviceAnswers = new WeakMap<LauncherHello, Promise<string | undefined>>()

  constructor(components: NvccQueriesComponents) {
    this.#components = components
  }

  /** Asks once for each call, because no file or variable shows that the GPUs have changed. */
  async nativeArchitectures(call: Call, { driver }: AnyToolchain): Promise<NativeArchitectures | undefined> {
    noting()?.addObstacle('the GPUs may change')
    const query = findDeviceQuery(call.hello.compiler, driver)
    if (query === undefined || call.launcher?.isRecording) return undefined
    const answer = await this.#deviceAnswers.getOrInsertComputed(call.hello, () => this.#devicesOfCall(call, query))
    return answer === undefined ? undefined : { query, answer }
  }

  /** A call may have access to other GPUs than the node, as under a batch system. */
  async #devicesOfCall(call: Call, query: string): Promise<string | undefined> {
    if (call.launcher === undefined) return this.#devicesOfNode(call, query)
    const argv = [query, '--silent']
    const child = await call.launcher.run({ argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES })
    return child && parseDeviceQuery(child.exitCode, String(asBuffer(child.stdout)), String(asBuffer(child.stderr)))
  }

  async #devicesOfNode({ hello, env }: Call, query: string): Promise<string | undefined> {
    const answer = await this.#ask([query, '--silent'], hello.cwd, [...env])
    return answer && parseDeviceQuery(answer.exitCode, answer.stdout, answer.stderr)
  }

  /** One dry run serves all sources with the same options and GPUs. `keyed` names the variables that nvcc reads. */
  dryRun(
    call: Call,
    { id }: AnyToolchain,
    { modes, options, optionsFiles, hostCompiler, hasThreads }: NvccCommand,
    keyed: readonly string[],
    native?: NativeArchitectures,
  ): DryRun | undefined | Promise<DryRun | undefined> {
    const { compiler, cwd } = call.hello
    const env = [...keyed, ...SEARCH_VARIABLES].flatMap((name) => {
      const value = call.env.get(name)
      return value === undefined ? [] : [[name, value] as const]
    })
    const argv = [compiler, '--dryrun', ...options, ...modes, PLACEHOLDERS.source, '-o', PLACEHOLDERS.output]
    const isFolder = hostCompiler !== undefined && disk.typeOf(inFolder(cwd, hostCompiler)) === 'folder'
    const inputs = [id, disk.realPath(compiler), cwd, env, optionsFiles, isFolder, native]
    // Up to CUDA 12.8, a dry run with threads fails. This overrides those from variables and options files.
    const appended = `${call.env.get('NVCC_APPEND_FLAGS') ?? ''} --threads=1`
    const serial = hasThreads ? [['NVCC_APPEND_FLAGS', appended] as const] : []
    const parse = async (run: RunQuery) => {
      // Any variable may tell the driver which GPUs to show. Unobserved, the dry run is repeated in each build.
      const answer = await (native
        ? this.#ask(argv, cwd, [...call.env, ...serial])
        : inScratchFolder(this.#components.scratchFolder, (TMPDIR) =>
            run({ env: { ...Object.fromEntries([...env, ...serial]), TMPDIR } }),
          ))
      if (native && (await this.#devicesOfNode(call, native.query)) !== native.answer) return undefined
      // nvcc has read the options files later than the plan.
      const isCurrent = optionsFiles.every(({ path, text }) => disk.read(inFolder(cwd, path))?.toString() === text)
      if (answer?.exitCode !== 0 || !isCurrent) return undefined
      const dryRun = parseDryRun(answer.stderr)
      return dryRun && native && !agreesWith(native, dryRun.images, answer.stderr) ? undefined : dryRun
    }
    // nvcc asks the host compiler what it is, so its steps change when that is replaced.
    return this.#components.queries.ask(
      { kind: 'nvcc', inputs, dependsOn: 'installation', argv, cwd, maxBytes: PRINTED_MAX_BYTES, parse },
      { env: call.env, after: call.began.now },
    )
  }

  /** The files that nvcc lists for the host and all architectures. Empty if it fails. */
  async inputs({ hello, env }: Call, { modes, options, source }: NvccCommand): Promise<readonly string[]> {
    const argv = [
      hello.compiler,
      ...options,
      ...(modes.findLast((mode) => mode !== '-c') === '-dc' ? ['-rdc=true'] : []),
      '-M',
      source,
    ]
    const answer = await this.#ask(argv, hello.cwd, [...env], LISTING_MAX_MS)
    return answer?.exitCode === 0 ? filesOfRule(Buffer.from(answer.stdout)) : []
  }

  #ask(argv: readonly string[], cwd: string, variables: readonly (readonly [string, string])[], withinMs?: number) {
    return inScratchFolder(this.#components.scratchFolder, (folder) => {
      const env = { ...Object.fromEntries(variables), TMPDIR: folder }
      return this.#components.processes.ask(argv, {
        cwd,
        env,
        maxBytes: PRINTED_MAX_BYTES,
        ...(withinMs && { withinMs }),
      })
    })
  }
}
