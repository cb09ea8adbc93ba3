import { mkdtemp, readFile, rm, stat, symlink } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import { messageOf } from '../../../base/errors.ts'
import { LAUNCHER_CHILDREN_MAX, PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { RunPart } from '../../../contract/tool.ts'
import type { LauncherCall } from '../../../execution/calls/call.ts'
import { printed } from '../../../execution/remote/remote-result.ts'
import { majorVersion } from '../../../toolchain/toolchain.ts'
import { backendArgs, moduleName } from '../thin-lto/backend-args.ts'
import { parseDistributorJobs } from '../thin-lto/distributor-jobs.ts'
import { type LldCommand, parseLldCommand } from '../thin-lto/lld-command.ts'
import { inProcessOrder } from '../thin-lto/module-order.ts'
import { driverCommands } from '../toolchain/driver-commands.ts'
import { backendPeers, planBackend } from './backend-plan.ts'
import { Batch, type BatchInit, type BatchJob } from './batch.ts'
import type { LinkInit, LtoComponents, SplitLink } from './split-link.ts'
import { archiveFiles, ThinModule } from './thin-modules.ts'

/** The releases whose backends were compared with lld's own. 21 has a distributor too, but not for archives. */
const REVIEWED_VERSIONS: ReadonlySet<number> = new Set([22])
/** A smaller link is over before the questions to clang and lld have paid off. */
const SMALL_BYTES = 32 * 1024

/**
 * Runs the link `"$@"` with the option `$0`, and again without it unless that succeeds silently. Messages of the first
 * run would name lld's temporary files.
 */
const WITH_RETRY = 'said=$("$@" "$0" 2>&1) && [ -z "$said" ] || exec "$@"'

/** Splits a ThinLTO link with clang and lld, which hands the backends of all modules to a distributor. */
export async function splitClangLink(components: LtoComponents, init: LinkInit): Promise<SplitLink | undefined> {
  const { toolchain, args } = init
  const isThin = args.findLast((arg) => /^-flto(?:=|$)/.test(arg)) === '-flto=thin'
  if (!isThin || process.platform !== 'linux' || !REVIEWED_VERSIONS.has(majorVersion(toolchain))) return undefined
  if (components.privacy.hasMarkedBitcode) return undefined
  // Peers have to make up for the cores that lld would use and an inner call cannot.
  const peerSlots = backendPeers(components, toolchain).reduce((sum, { announcement }) => sum + announcement.slots, 0)
  if (peerSlots + localLanes() <= availableParallelism() || args.includes('--')) return undefined
  const command = isSmall(components, init) ? undefined : await askForLldCommand(init)
  return command && new ClangLink(components, init, command)
}

function localLanes(): number {
  return Math.min(availableParallelism(), LAUNCHER_CHILDREN_MAX)
}

/** Libraries that `-l` finds in the project's directories count as large. */
function isSmall({ table }: LtoComponents, { call, args }: LinkInit): boolean {
  let bytes = 0
  return args.every((arg) => {
    const found = /\.(?:o|a)$/.test(arg) ? table.stat(inFolder(call.hello.cwd, arg)) : undefined
    bytes += typeof found === 'object' ? found.size : 0
    return bytes < SMALL_BYTES && !arg.startsWith('-L')
  })
}

/** Undefined unless clang would only run an lld of its own version, with known options, and without a warning. */
async function askForLldCommand({ call: { launcher, hello }, toolchain }: LinkInit): Promise<LldCommand | undefined> {
  const ask = async (...argv: readonly string[]) => {
    const child = await launcher?.run({ argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES })
    return child?.exitCode === 0 ? Buffer.concat([child.stdout, child.stderr]).toString() : ''
  }
  const steps = await ask(hello.compiler, '-###', ...hello.args)
  const [[linker = '', ...args] = [], other] = driverCommands(steps)
  if (other !== undefined || !/^ld\.lld(?:-\d+)?$/.test(basename(linker)) || /^\S+: .*warning: /m.test(steps))
    return undefined
  const command = parseLldCommand(args)
  const [, version] = /\bLLD (\d+\.\d+\.\d+)/.exec(command === undefined ? '' : await ask(linker, '--version')) ?? []
  return version !== undefined && version === /\d+\.\d+\.\d+/.exec(toolchain.version)?.[0] ? command : undefined
}

class ClangLink implements SplitLink {
  /** If the node is lost, the inner call fails, and the link starts over without it. */
  readonly compiler = 'false'
  readonly #components: LtoComponents
  readonly #init: LinkInit
  readonly #command: LldCommand
  #served: Promise<unknown> | undefined
  #batch: Batch | undefined
  #folder: string | undefined

  constructor(components: LtoComponents, init: LinkInit, command: LldCommand) {
    this.#components = components
    this.#init = init
    this.#command = command
  }

  command(argv: readonly string[]): readonly string[] {
    return ['/bin/sh', '-c', WITH_RETRY, `-fthinlto-distributor=${this.#init.launcherPath}`, ...argv]
  }

  /** lld calls its distributor once, with the path of a JSON file. */
  async serve(inner: LauncherCall, run: RunPart): Promise<void> {
    const { launcher } = inner
    const served = this.#runBackends(inner, run).catch((error: unknown) => {
      if (!launcher.closed.aborted) this.#components.log.info('a link was left to lld', { why: messageOf(error) })
      return false
    })
    this.#served = served
    await launcher.exit((await served) ? 0 : 1)
  }

  async end(): Promise<void> {
    await this.#batch?.end()
    await this.#served
    if (this.#folder !== undefined) await rm(this.#folder, { recursive: true, force: true }).catch(() => undefined)
  }

  /** Resolves to whether every backend has succeeded silently. */
  async #runBackends(inner: LauncherCall, run: RunPart): Promise<boolean> {
    const init = await this.#jobs(inner)
    const batch = new Batch({ ...this.#components, run }, init)
    this.#batch = batch
    this.#init.slot.release()
    await batch.join(inner, localLanes())
    const results = await Promise.all(init.jobs.map(({ output }) => batch.collect(output)))
    return results.every((result) => result !== undefined && !printed(result))
  }

  async #jobs({ hello: { args, cwd } }: LauncherCall): Promise<BatchInit> {
    const { toolchain } = this.#init
    const asked = parseDistributorJobs(await readFile(inFolder(cwd, args.at(-1) ?? ''), 'utf8'))
    if (asked === undefined) throw new Error('lld asks for unknown options')
    const paths = asked.jobs.map(({ module }) => module)
    const ordered = inProcessOrder(paths, this.#command, archiveFiles(cwd))
    if (ordered === undefined) throw new Error('the archive of a module is not known')
    const modules = new Map(ordered.map((module, rank) => [module.path, new ThinModule(module, { cwd, rank })]))
    const options = { ...asked.options, passed: this.#command.passed }

    // Local runs need names in the right order too.
    const folder = await mkdtemp(join(this.#components.temporaryFolder, 'hg-thin-lto-'))
    this.#folder = folder
    this.#init.call.launcher?.temporary(folder) // If the node is lost, it may kill the link with its inner call.
    const pathOf = ({ rank }: ThinModule) => join(folder, moduleName(rank))
    const jobs: BatchJob[] = []
    for (const job of asked.jobs) {
      const module = modules.get(job.module)
      if (module === undefined) continue
      await symlink(module.path, pathOf(module))
      const output = inFolder(cwd, job.output)
      const local = { index: `${pathOf(module)}.index`, output: `${pathOf(module)}.native`, pathOf }
      const init = { toolchain, options, module, modules, index: inFolder(cwd, job.index), local }
      jobs.push({
        args: backendArgs(options, { ...local, module: pathOf(module) }),
        staged: local.output,
        output,
        bytes: (await stat(module.path)).size,
        plan: (call) => planBackend(this.#components, call, init),
      })
    }
    return { toolchain, compiler: toolchain.driver, jobs, folder }
  }
}
