import { existsSync, realpathSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import {
  type CompilerRunner,
  hidesFiles,
  isOutdated,
  RunnerError,
  type RunRequest,
  type RunResult,
  type RunTree,
} from '../action/runner.ts'
import {
  headerFolder,
  holdsMore,
  isBelowAny,
  isShown,
  type ShownFolders,
  toolchainFolder,
} from '../action/shown-paths.ts'
import { disposable } from '../base/async/disposable.ts'
import type { Clock } from '../base/clock.ts'
import { asBuffer } from '../base/data/bytes.ts'
import { makeFolder } from '../base/files/make-folder.ts'
import type { Logger } from '../base/log.ts'
import type { Random } from '../base/random.ts'
import { allHomes } from '../base/system/user-home.ts'
import { hasGccBytecode, hashesSourcePath } from '../toolchain/formats/object-formats.ts'
import { gccTarget } from '../toolchain/gcc-installation.ts'
import { toolchainProcesses } from '../toolchain/toolchain-process.ts'
import { collectFiles, placeFiles, placeList, withEarlyOutput } from './job-files.ts'
import { isAbsolutePath, type JobPaths, jobPaths, pathRefused, plainJobPaths } from './job-paths.ts'
import { confinedOnMac, confinesOnMac } from './mac-sandbox.ts'
import { plainArguments } from './plain-arguments.ts'
import { divideTree } from './pooled-part.ts'
import { RUN_LIMITS, type RunLimits } from './run-limits.ts'
import type { Sandbox, SandboxEnd, Sandboxes, ShippedRoot } from './sandboxes.ts'
import { type Confinement, spawnedSandboxes } from './spawned-sandboxes.ts'
import { supervisedSandboxes } from './supervised-sandboxes.ts'
import { encodeStrings } from './supervisor-messages.ts'
import { treeList } from './tree-list.ts'
import { windowsConfinement } from './windows-job.ts'

export interface SandboxRunnerComponents {
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

export interface SandboxRunnerInit {
  /** The path of the native supervisor (supervisor.c), which may be missing. */
  readonly helper: string
  /** The directory for unconfined runs. Its previous contents are removed. */
  readonly workFolder: string
  /** The content-addressed store that input trees are built from. It must exist while the runner does. */
  readonly contentFolder?: string
  readonly limits?: RunLimits
  /** Extra host directories that all runs see and that may not contain client files. */
  readonly shownFolders?: readonly string[]
}

/**
 * Creates the runner for peers' compiles, with the strongest confinement available: namespaces, child processes with
 * resource limits, or plain child processes. Its `sandbox` property says which, and why.
 */
export async function createSandboxRunner(
  components: SandboxRunnerComponents,
  { helper, workFolder, contentFolder, limits = RUN_LIMITS, shownFolders = [] }: SandboxRunnerInit,
): Promise<CompilerRunner> {
  rmSync(workFolder, { recursive: true, force: true })
  const folder = join(workFolder, components.random.hex(4))
  makeFolder(workFolder, 0o700)
  makeFolder(folder)
  const plainFolder = realpathSync(folder) // As compilers will see it.
  const elsewhere = await platformConfinement(plainFolder, helper, limits)
  const confined =
    elsewhere ??
    (existsSync(helper)
      ? await supervisedSandboxes(components, { program: helper, folder: plainFolder, contentFolder, limits })
      : { why: NOT_BUILT })
  const sandboxes =
    'why' in confined ? spawnedSandboxes(components, { folder: plainFolder, limits, ...confined }) : confined
  for (const shown of shownFolders) sandboxes.expose(shown)
  return new SandboxRunner(sandboxes, { clock: components.clock, workFolder, limits, shownFolders })
}

interface ShippedRunnerInit extends Required<Pick<SandboxRunnerInit, 'helper' | 'workFolder' | 'contentFolder'>> {
  readonly root: ShippedRoot
}

/** Creates the runner for one shipped toolchain. Rejects unless it gets namespaces: a peer's programs never run without. */
export async function createShippedRunner(
  components: SandboxRunnerComponents,
  { helper: program, workFolder: folder, contentFolder, root }: ShippedRunnerInit,
): Promise<CompilerRunner> {
  const limits = RUN_LIMITS
  const sandboxes = await supervisedSandboxes(components, { program, folder, contentFolder, limits, root })
  if ('why' in sandboxes)
    throw new RunnerError({ code: 'RUNNER_COMPILER_REFUSED' }, `it has no sandbox: ${sandboxes.why}`)
  return new SandboxRunner(sandboxes, { clock: components.clock, workFolder: folder, limits, shownFolders: [], root })
}

/** The confinement available on macOS or Windows, if any. */
async function platformConfinement(
  folder: string,
  helper: string,
  limits: RunLimits,
): Promise<Confinement | undefined> {
  if (process.platform === 'darwin' && (await confinesOnMac(toolchainProcesses, folder)))
    return { why: ON_MAC, commandPrefix: confinedOnMac }
  if (process.platform !== 'win32' || !existsSync(helper)) return undefined
  return windowsConfinement(toolchainProcesses, helper, folder, limits)
}

const ON_MAC = 'on macOS they cannot use the network or read home directories, but can read other files'
const NOT_BUILT = 'the native sandbox was not built: no C compiler was found'

interface RunnerInit extends Required<Pick<SandboxRunnerInit, 'workFolder' | 'limits' | 'shownFolders'>> {
  readonly clock: Clock
  readonly root?: ShippedRoot
}

class SandboxRunner implements CompilerRunner {
  readonly sandbox: CompilerRunner['sandbox']
  readonly takesTrees: boolean
  readonly #sandboxes: Sandboxes
  readonly #init: RunnerInit
  readonly #emptyFolders = new Set<string>()
  readonly #shown: ShownFolders & { readonly toolchains: Set<string>; readonly masked: Set<string> }
  readonly #privateFolders: readonly string[]
  /** Caches the last compiler's installation directory, because a tree queries thousands of paths in a row. */
  #lastCompiler: { readonly compiler: string; readonly own: readonly string[] } = { compiler: '', own: [] }

  constructor(sandboxes: Sandboxes, init: RunnerInit) {
    const shipped = init.root && new Set([...init.root.files, ...init.root.links].map(({ path }) => path))
    this.#shown = { toolchains: new Set(init.shownFolders), masked: new Set(), shipped }
    this.sandbox = sandboxes.sandbox
    this.takesTrees = sandboxes.takesTrees
    this.#sandboxes = sandboxes
    this.#init = init
    this.#privateFolders = [...allHomes(), init.workFolder]
  }

  shows(path: string, compiler?: string): boolean {
    if (compiler !== undefined && compiler !== this.#lastCompiler.compiler) {
      const folder = toolchainFolder(compiler)
      const own = folder === undefined || holdsMore(folder, this.#privateFolders) ? [] : [folder]
      this.#lastCompiler = { compiler, own }
    }
    return isShown(path, this.#shown) || (compiler !== undefined && isBelowAny(path, this.#lastCompiler.own))
  }

  get view(): number {
    return this.#shown.masked.size
  }

  mask(paths: readonly string[]): boolean {
    const { masked } = this.#shown
    const wanted = new Set([...masked, ...paths.flatMap((path) => headerFolder(path) ?? foreignGcc(path) ?? [])])
    if (!paths.every((path) => isBelowAny(path, wanted) || leadsToAny(path, wanted))) return false
    for (const folder of wanted) {
      if (!this.#sandboxes.mask(folder)) return false
      masked.add(folder)
    }
    return true
  }

  addEmptyFolder(folder: string): boolean {
    if (!this.#sandboxes.mask(folder)) return false
    this.#emptyFolders.add(folder)
    return true
  }

  leadsToMasked(path: string): boolean {
    return leadsToAny(path, this.#shown.masked) || leadsToAny(path, this.#emptyFolders)
  }

  async run(request: RunRequest, signal: AbortSignal): Promise<RunResult> {
    signal.throwIfAborted()
    const { limits } = this.#init
    const inputBytes = request.files.reduce((total, { bytes }) => total + bytes.length, 0)
    if (inputBytes > limits.inputBytes) throw tooLarge('input')
    const paths = this.#paths(request)
    if (request.tree !== undefined && !this.takesTrees) throw pathRefused('this sandbox does not support input trees')
    const pooled = await this.#withPool(request, paths)
    if (pooled !== undefined) return this.#runIn(pooled.sandbox, request, paths, pooled.list, signal)
    const list = request.tree && this.#list(request.tree, paths)
    try {
      return await this.#runIn(await this.#sandboxes.take(), request, paths, list, signal)
    } catch (error) {
      if (!isOutdated(error)) throw error
      return this.#runIn(await this.#sandboxes.take('new'), request, paths, list, signal)
    }
  }

  /** A sandbox that has most of the tree from its client's pool, and the list of the rest. */
  async #withPool({ tree }: RunRequest, paths: JobPaths): Promise<{ sandbox: Sandbox; list: Uint8Array } | undefined> {
    if (tree?.client === undefined) return undefined
    const divided = divideTree(tree, paths.folders, this.#shown)
    if (divided === undefined) return undefined
    const list = this.#list(divided.rest, paths)
    const sandbox = await this.#sandboxes.takeWith?.(tree.client, divided.pooled)
    return sandbox && { sandbox, list }
  }

  async #runIn(
    sandbox: Sandbox,
    request: RunRequest,
    paths: JobPaths,
    list: Uint8Array | undefined,
    signal: AbortSignal,
  ): Promise<RunResult> {
    using _sandbox = disposable(() => sandbox.discard())
    if (request.tree !== undefined && request.tree.view !== this.view)
      throw new RunnerError({ code: 'RUNNER_VIEW_CHANGED' }, 'the exposed directories have changed')
    const { early, resources, isObserved } = request
    if (list === undefined || request.files.length > 0 || early) await placeFiles(sandbox.root, paths, request.files)
    if (list !== undefined) await placeList(sandbox.root, list)
    const confined = this.sandbox.kind === 'namespaces'
    const args = confined ? request.args : plainArguments(request, sandbox.root, paths)
    const argv = [request.calledAs ?? request.compiler, ...args]
    const env = this.#environment(request)
    const command = { cwd: paths.cwd, argv, env, placing: list !== undefined, resources, isObserved }
    const run = () => sandbox.run(command, signal)
    const watched = early && paths.outputs[request.outputs.indexOf(early.path)]
    const end = await (early && watched
      ? withEarlyOutput(this.#init, { ...early, path: sandbox.root + watched }, run)
      : run())
    return await this.#result(sandbox.root, request, paths.outputs, end)
  }

  renew(): Promise<void> {
    return this.#sandboxes.renew()
  }

  async stop(): Promise<void> {
    await this.#sandboxes.stop()
    rmSync(this.#init.workFolder, { recursive: true, force: true })
  }

  #paths(request: RunRequest): JobPaths {
    const { root } = this.#init
    if (root !== undefined)
      return jobPaths({ ...request, folders: [...(request.folders ?? []), ...root.folders] }, this.#shown)
    if (hidesFiles(this.sandbox)) this.#exposeInstallation(request.compiler)
    return this.sandbox.kind === 'none' ? plainJobPaths(request) : jobPaths(request, this.#shown)
  }

  #exposeInstallation(compiler: string): void {
    const folder = toolchainFolder(compiler)
    if (folder === undefined || this.#shown.toolchains.has(folder)) return
    if (holdsMore(folder, this.#privateFolders))
      throw new RunnerError({ code: 'RUNNER_COMPILER_REFUSED' }, `${folder} holds more than a compiler`)
    this.#shown.toolchains.add(folder)
    this.#sandboxes.expose(folder)
  }

  #list(tree: RunTree, { folders }: JobPaths): Uint8Array {
    return encodeStrings(treeList(tree, folders, this.#shown))
  }

  /** Keeps temporary files inside the sandbox. An unconfined one has no private /tmp. */
  #environment({ env, compiler, libraryFolders = [] }: RunRequest): readonly string[] {
    // A directory that the sandbox does not expose could hold a client's files.
    const installed =
      this.sandbox.kind === 'none' ? [] : libraryFolders.filter((folder) => this.shows(folder, compiler))
    const libraries = this.#init.root?.libraryFolders ?? installed
    const libraryPath = libraries.length === 0 ? [] : [`LD_LIBRARY_PATH=${libraries.join(':')}`]
    return [...env, ...libraryPath, ...(this.sandbox.kind === 'none' ? TEMPORARY_IN_CWD : ['TMPDIR=/tmp'])]
  }

  async #result(root: string, request: RunRequest, outputs: readonly string[], end: SandboxEnd): Promise<RunResult> {
    const { limits } = this.#init
    if (Math.max(end.stdout.length, end.stderr.length) >= limits.printedBytes) throw tooLarge('printed')
    const contents = await collectFiles(root, outputs, limits)
    const mayDiffer = this.sandbox.kind === 'none' && !request.mayRecordPaths
    if (mayDiffer && contents.some((bytes) => bytes && (containsSandboxPath(bytes, root) || hasGccBytecode(bytes))))
      throw pathRefused('an output contains the path of the sandbox')
    const isRedirected = request.files.some(({ path }) => isAbsolutePath(path))
    if (mayDiffer && isRedirected && contents.some((bytes) => bytes && hashesSourcePath(bytes)))
      throw pathRefused('an output depends on the path of its source')
    const found = request.outputs.flatMap((path, index) => {
      const bytes = contents[index]
      return bytes === undefined ? [] : [{ path, bytes }]
    })
    return { ...end, outputs: found }
  }
}

/** Windows uses TMP and TEMP. */
const TEMPORARY_IN_CWD = ['TMPDIR=.', ...(process.platform === 'win32' ? ['TMP=.', 'TEMP=.'] : [])]

/** The GCC directory of a target not installed on this machine, where clang looks for the client's headers. */
function foreignGcc(path: string): string | undefined {
  const folder = gccTarget(path)
  return folder === undefined || existsSync(folder) ? undefined : folder
}

/** Whether a path is one of these directories or an ancestor of one. */
function leadsToAny(path: string, folders: ReadonlySet<string>): boolean {
  for (const folder of folders) if (isBelowAny(folder, [path])) return true
  return false
}

/**
 * Whether an output contains the sandbox's path. Matches only its random component, because a compiler may spell the
 * parent directories differently, as Cygwin's do.
 */
function containsSandboxPath(bytes: Uint8Array, root: string): boolean {
  return asBuffer(bytes).includes(basename(dirname(root)))
}

function tooLarge(what: 'input' | 'printed'): RunnerError {
  return new RunnerError({ code: 'RUNNER_TOO_LARGE', what }, `the ${what} of a compile exceeds its limit`)
}
