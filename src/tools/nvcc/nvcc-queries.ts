import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import { noting } from '../../inputs/dependencies.ts'
import { disk } from '../../inputs/reads.ts'
import type { RunQuery } from '../../toolchain/queries.ts'
import { inScratchFolder } from '../../toolchain/scratch-folder.ts'
import type { AnyToolchain } from '../../toolchain/toolchain.ts'
import { filesOfRule } from '../cc/plans/reported-inputs.ts'
import type { ClientHost } from '../host.ts'
import { type DryRun, PLACEHOLDERS, parseDryRun } from './dry-run.ts'
import { agreesWith, findDeviceQuery, type NativeArchitectures, parseDeviceQuery } from './native.ts'
import type { NvccCommand } from './nvcc-command.ts'
import { SEARCH_VARIABLES } from './variables.ts'

// Asks nvcc what a compile reads.

export type NvccQueriesComponents = Pick<ClientHost, 'queries' | 'processes' | 'scratchFolder'>

/** A call whose command line, environment and toolkit are understood. */
export interface CheckedCall {
  readonly command: NvccCommand
  readonly toolchain: AnyToolchain
  /** The variables that nvcc reads. */
  readonly keyed: readonly string[]
}

/** Preprocessing a source with PyTorch's headers for ten architectures can take minutes on a busy machine. */
const LISTING_MAX_MS = 600_000

const deviceAnswers = new WeakMap<LauncherHello, Promise<string | undefined>>()

/** Asks once for each call, because no file or variable shows that the GPUs have changed. */
export async function nativeArchitectures(
  components: NvccQueriesComponents,
  call: Call,
  { driver }: AnyToolchain,
): Promise<NativeArchitectures | undefined> {
  noting()?.addObstacle('the GPUs may change')
  const query = findDeviceQuery(call.hello.compiler, driver)
  if (query === undefined || call.launcher?.isRecording) return undefined
  const answer = await deviceAnswers.getOrInsertComputed(call.hello, () => devicesOf(components, call, query))
  return answer === undefined ? undefined : { query, answer }
}

/** A launcher may have access to other GPUs than the node, as under a batch system. Without one, the node asks. */
async function devicesOf(
  components: NvccQueriesComponents,
  { hello, env, launcher }: Call,
  query: string,
): Promise<string | undefined> {
  const argv = [query, '--silent']
  const answer = await (launcher === undefined
    ? ask(components, argv, { cwd: hello.cwd, env })
    : launcher.run({ argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES }))
  const textOf = (printed: string | Uint8Array) => Buffer.from(printed).toString()
  return answer && parseDeviceQuery(answer.exitCode, textOf(answer.stdout), textOf(answer.stderr))
}

/** One dry run serves all sources with the same options and GPUs. */
export function askForDryRun(
  components: NvccQueriesComponents,
  call: Call,
  { toolchain, command, keyed }: CheckedCall,
  native?: NativeArchitectures,
): DryRun | undefined | Promise<DryRun | undefined> {
  const { modes, options, optionsFiles, hostCompiler, hasThreads } = command
  const { compiler, cwd } = call.hello
  const env = [...keyed, ...SEARCH_VARIABLES].flatMap((name) => {
    const value = call.env.get(name)
    return value === undefined ? [] : [[name, value] as const]
  })
  const argv = [compiler, '--dryrun', ...options, ...modes, PLACEHOLDERS.source, '-o', PLACEHOLDERS.output]
  const isFolder = hostCompiler !== undefined && disk.typeOf(inFolder(cwd, hostCompiler)) === 'folder'
  const inputs = [toolchain.id, disk.realPath(compiler), cwd, env, optionsFiles, isFolder, native]
  // Up to CUDA 12.8, a dry run with threads fails. This overrides those from variables and options files.
  const appended = `${call.env.get('NVCC_APPEND_FLAGS') ?? ''} --threads=1`
  const serial = hasThreads ? [['NVCC_APPEND_FLAGS', appended] as const] : []
  const parse = async (run: RunQuery) => {
    // Any variable may tell the driver which GPUs to show. Unobserved, the dry run is repeated in each build.
    const answer = await (native
      ? ask(components, argv, { cwd, env: [...call.env, ...serial] })
      : inScratchFolder(components.scratchFolder, (TMPDIR) =>
          run({ env: { ...Object.fromEntries([...env, ...serial]), TMPDIR } }),
        ))
    if (native && (await devicesOf(components, { ...call, launcher: undefined }, native.query)) !== native.answer)
      return undefined
    // nvcc has read the options files later than the plan.
    const isCurrent = optionsFiles.every(({ path, text }) => disk.read(inFolder(cwd, path))?.toString() === text)
    if (answer?.exitCode !== 0 || !isCurrent) return undefined
    const dryRun = parseDryRun(answer.stderr)
    return dryRun && native && !agreesWith(native, dryRun.images, answer.stderr) ? undefined : dryRun
  }
  // nvcc asks the host compiler what it is, so its steps change when that is replaced.
  return components.queries.ask(
    { kind: 'nvcc', inputs, dependsOn: 'installation', argv, cwd, maxBytes: PRINTED_MAX_BYTES, parse },
    { env: call.env, after: call.began.now },
  )
}

/** The files that nvcc lists for the host and all architectures. Empty if it fails. */
export async function listedInputs(
  components: NvccQueriesComponents,
  { hello: { compiler, cwd }, env }: Call,
  { modes, options, source }: NvccCommand,
): Promise<readonly string[]> {
  const relocatable = modes.findLast((mode) => mode !== '-c') === '-dc' ? ['-rdc=true'] : []
  const argv = [compiler, ...options, ...relocatable, '-M', source]
  const answer = await ask(components, argv, { cwd, env, withinMs: LISTING_MAX_MS })
  return answer?.exitCode === 0 ? filesOfRule(Buffer.from(answer.stdout)) : []
}

function ask(
  { processes, scratchFolder }: NvccQueriesComponents,
  argv: readonly string[],
  init: { readonly cwd: string; readonly env: Iterable<readonly [string, string]>; readonly withinMs?: number },
) {
  const env = Object.fromEntries(init.env)
  return inScratchFolder(scratchFolder, (TMPDIR) =>
    processes.ask(argv, { ...init, env: { ...env, TMPDIR }, maxBytes: PRINTED_MAX_BYTES }),
  )
}
