import { delimiter, dirname } from 'node:path'
import { STORES } from '../action/shown-paths.ts'
import { withDeadline } from '../base/async/deadline.ts'
import { messageOf } from '../base/errors.ts'
import type { PathState } from '../base/files/path-states.ts'
import { StatTrust } from '../base/files/stat-trust.ts'
import { systemSyncFiles } from '../base/files/system-sync-files.ts'
import {
  TOOLCHAIN_PATHS_MAX,
  TOOLCHAIN_PATIENCE_MS,
  TOOLCHAIN_RETRY_MAX_MS,
  TOOLCHAIN_RETRY_MIN_MS,
  TOOLCHAINS_MAX,
} from '../base/limits/limits.ts'
import { isOtherTool } from '../base/programs/tool-names.ts'
import { noting } from '../inputs/dependencies.ts'
import { PathTable } from '../inputs/path-table.ts'
import { selectsOtherLibraries } from './compiler-libraries.ts'
import { haveSameConfigFiles } from './config-folders.ts'
import { SHELL_START_VARIABLE, startedByScript } from './forwarding-script.ts'
import { originFolders } from './loaded-libraries.ts'
import type { ToolchainRegistryComponents, ToolchainRegistryInit } from './registry-components.ts'
import type { CompilerStart, Identifying, Unidentified } from './registry-entries.ts'
import { removeScratchFolders, scratchParent } from './scratch-folder.ts'
import { StoreAssemblers } from './store-assemblers.ts'
import { type AnyToolchain, hasFamily, type Toolchain, type ToolchainId } from './toolchain.ts'
import { type KnownToolchain, readToolchainCache, writeToolchainCache } from './toolchain-cache.ts'
import { areProof, stableIdentity, toolchainPathStates, watchContents } from './toolchain-dependencies.ts'
import { discoverDrivers, searchFolders } from './toolchain-discovery.ts'
import {
  findBehindWrappers,
  findDriver,
  findInCallPath,
  isNameOf,
  pathFolders,
  programFolders,
} from './toolchain-driver.ts'
import { AsyncStatCache, areSamePrograms, areUnchanged, type FileStamp, stampFile } from './toolchain-files.ts'
import type { ToolchainComponents, ToolchainDependencies } from './toolchain-kind.ts'
import { toolchainProcesses } from './toolchain-process.ts'

/** Tracks this machine's compilers and detects upgrades, for both the client and the worker. */
export class ToolchainRegistry {
  readonly #components: Required<ToolchainRegistryComponents>
  readonly #contentChecks = new WeakMap<ToolchainDependencies, () => Promise<boolean>>()
  readonly #assemblers: StoreAssemblers
  readonly #init: ToolchainRegistryInit
  readonly #pathFolders: readonly string[]
  readonly #entries = new Map<string, KnownToolchain | Unidentified>()
  /** The known paths that are wrappers, such as ccache, which look up the real compiler in PATH. */
  readonly #wrappers = new Set<string>()
  readonly #originFolders = new WeakMap<ToolchainDependencies, Promise<readonly string[]>>()
  readonly #identifying = new Map<string, Identifying>()
  /** The fingerprint of the searched directories at the last scan, and whether the next must search them again. */
  #searched = { contents: '', isDue: false }
  /** The compilers that the running scan has found. */
  #discovered: readonly string[] = []
  #stopped = false
  #loaded: Promise<void> | undefined
  #saving: Promise<void> = Promise.resolve()

  constructor(components: ToolchainRegistryComponents, init: ToolchainRegistryInit) {
    const { clock, processes = toolchainProcesses, wantsUnused = () => true, untilIdle = async () => {} } = components
    const statTrust = components.statTrust ?? new StatTrust({ clock })
    const table = components.table ?? new PathTable({ files: systemSyncFiles(statTrust), clock })
    this.#components = { ...components, processes, statTrust, table, wantsUnused, untilIdle }
    this.#assemblers = new StoreAssemblers(init.stores ?? STORES)
    this.#init = init
    this.#pathFolders = init.pathFolders ?? (process.env['PATH'] ?? '').split(delimiter)
  }

  /** All identified C and C++ compilers, without duplicates. */
  all(): readonly Toolchain[] {
    return this.ofAllTools()
      .filter(hasFamily)
      .filter(({ driver }) => !isOtherTool(driver))
  }

  ofAllTools(): readonly AnyToolchain[] {
    const known = [...this.#entries.values()].flatMap(({ toolchain }) => toolchain ?? [])
    return known.filter(({ id }, at) => known.findIndex((first) => first.id === id) === at).slice(0, TOOLCHAINS_MAX)
  }

  /** Whether `path` has been identified as a compiler, or is one of those that a scan of this machine finds. */
  knows(path: string): boolean {
    if (this.#entries.get(path)?.toolchain !== undefined) return true
    const folders = searchFolders(this.#pathFolders, this.#init.moreFolders?.())
    return discoverDrivers(folders).some((found) => found === path || isNameOf(found, path))
  }

  /** The files that make up a toolchain, which a sandbox must expose in order to run it. */
  partsOf({ driver }: AnyToolchain): readonly string[] {
    return (this.#entries.get(driver)?.files ?? []).map(({ path }) => path)
  }

  /** The library directories that a sandbox must name in order to run a toolchain. Empty if they cannot be listed. */
  async libraryFoldersOf(toolchain: AnyToolchain): Promise<readonly string[]> {
    const entry = this.#entries.get(toolchain.driver)
    if (entry === undefined || process.platform !== 'linux') return []
    const folders =
      this.#originFolders.get(entry) ?? originFolders(this.#probing(toolchain.driver), this.partsOf(toolchain))
    this.#originFolders.set(entry, folders)
    return folders.catch(() => {
      this.#originFolders.delete(entry) // The probe in the sandbox shows whether it works without them.
      return []
    })
  }

  /** Programs that may be compilers but could not be identified so far, with the reasons. */
  unidentified(): readonly { readonly path: string; readonly why: string }[] {
    return [...this.#entries.values()].flatMap((entry) =>
      entry.toolchain === undefined && entry.why !== undefined ? { path: entry.path, why: entry.why } : [],
    )
  }

  /** `ofProgram`, for the tools that parse C and C++. */
  async byDriver(path: string, call?: Pick<CompilerStart, 'cwd' | 'env'>): Promise<Toolchain | undefined> {
    const toolchain = await this.ofProgram(path, call)
    return hasFamily(toolchain) ? toolchain : undefined
  }

  /** The toolchain of the program at an absolute path. The first call takes about 100 ms, later ones a few `stat`s. */
  async ofProgram(path: string, call?: Pick<CompilerStart, 'cwd' | 'env'>): Promise<AnyToolchain | undefined> {
    this.#loaded ??= this.#load()
    await this.#loaded
    if (call !== undefined && this.#assemblers.learn(path, call.cwd, call.env)) this.#forgetBeside(path)
    const entry = this.#entries.get(path)
    if (entry !== undefined && (await this.#isCurrent(entry))) return entry.toolchain
    noting()?.interrupt() // Another call may have begun the identification, and read the compiler's files.
    return this.#identify(path).soon
  }

  /**
   * The toolchain with this ID, if it is still installed and unchanged. Call this just before running it for a peer.
   * Among copies of one driver, such as `g++` and `c++`, the one at `driver` comes first.
   */
  async byId(id: ToolchainId, driver?: string): Promise<AnyToolchain | undefined> {
    // The running scan may have announced one copy and not yet reached the other.
    if (driver !== undefined && this.#discovered.includes(driver)) await this.ofProgram(driver)
    // A compiler whose files were only touched has no entry while it is identified again, and then has the same ID.
    const pending = [...this.#identifying].map(([path, { former }]) => ({ path, toolchain: former }))
    const copies = [...this.#entries.values(), ...pending].filter(({ toolchain }) => toolchain?.id === id)
    for (const { path } of [...copies.filter(({ toolchain }) => toolchain?.driver === driver), ...copies]) {
      const present = await this.ofProgram(path)
      if (present?.id === id) return present
    }
    return undefined
  }

  /**
   * Scans PATH and the common locations for added, removed and modified compilers, and retries those that did not
   * answer. Identifies one at a time to limit the load. Costs a few hundred `stat`s if nothing has changed.
   */
  async look(stopping?: AbortSignal): Promise<void> {
    this.#loaded ??= this.#load()
    await this.#loaded
    const { clock, table, kindOf, wantsUnused, untilIdle } = this.#components
    const files = new AsyncStatCache()
    const folders = searchFolders(this.#pathFolders, this.#init.moreFolders?.())
    const contents = await files.contentsOf(folders)
    const isNew = contents !== this.#searched.contents
    for (const entry of [...this.#entries.values()]) {
      if (stopping?.aborted) return
      const isDue = entry.toolchain === undefined && (isNew || clock.now() >= entry.retryAt)
      const isSame = !isDue && (await files.confirms(entry.files, entry.absent))
      if (!isSame || !haveSameConfigFiles(table, entry.configFolders ?? [])) await this.#identify(entry.path).soon
    }
    // After a change, the next scan searches again: a compiler may have been added just after this listing.
    const isDue = isNew || this.#searched.isDue
    this.#searched = { contents, isDue }
    if (!isDue || !wantsUnused()) return
    this.#discovered = discoverDrivers(folders, (path) => !kindOf(path).findOnDemand)
    for (const path of this.#discovered) {
      // Each identification takes 0.1 s of CPU, which would compete with the node's first build.
      if (!this.#entries.has(path)) await untilIdle(stopping)
      if (stopping?.aborted || !wantsUnused()) return
      await this.ofProgram(path)
    }
    this.#discovered = []
    this.#searched = { contents, isDue: isNew }
  }

  /** Whether the call's environment selects a compiler, assembler or library that is not the identified toolchain's. */
  runsOtherPrograms({ compiler, args, cwd, env }: CompilerStart): boolean {
    const { table } = this.#components
    const folders = () => pathFolders(env.get('PATH'), cwd)
    const entry = this.#entries.get(compiler)
    if (selectsOtherLibraries(table, entry?.files ?? [], { cwd, env })) return true
    if (env.has(SHELL_START_VARIABLE) && startedByScript(compiler) !== undefined) return true
    if (this.#wrappers.has(compiler) && findDriver(compiler, folders()) !== entry?.toolchain?.driver) return true
    return (entry?.fromPath ?? []).some(({ name, file }) => {
      if (name === 'objcopy' && !args.some((arg) => arg.startsWith('-gsplit-dwarf'))) return false
      const path = findInCallPath(name, env, cwd)
      return path !== file?.path && !areSamePrograms(table, path === undefined ? undefined : stampFile(path), file)
    })
  }

  /** The state of the paths that determine a call's toolchain; undefined unless `byDriver` has seen the compiler. */
  pathStatesOf({ compiler, cwd, env }: Omit<CompilerStart, 'args'>): readonly PathState[] | undefined {
    const entry = this.#entries.get(compiler)
    return entry && toolchainPathStates(compiler, entry, pathFolders(env.get('PATH'), cwd))
  }

  /** The text whose digest is the toolchain's ID; undefined if the compiler has changed. */
  async identityOf({ id, driver }: AnyToolchain): Promise<string | undefined> {
    const identified = await this.#components.kindOf(driver).identify(this.#probing(driver), driver)
    return identified?.toolchain.id === id ? identified.identity : undefined
  }

  #probing(path: string): ToolchainComponents {
    const pathFolders = programFolders({ driver: path, assemblerFolder: this.#assemblers.folderFor(path) })
    return { ...this.#components, pathFolders, temporaryFolder: scratchParent(dirname(this.#init.cacheFile)) }
  }

  #identify(path: string): Identifying {
    const running = this.#identifying.get(path)
    if (running !== undefined) return running
    const former = this.#entries.get(path)?.toolchain
    const done = this.#identifyNow(path).finally(() => this.#identifying.delete(path))
    const { patienceMs = TOOLCHAIN_PATIENCE_MS } = this.#components.kindOf(path)
    const soon = withDeadline(this.#components.clock, patienceMs, undefined, () => done).catch(() => undefined)
    this.#identifying.set(path, { former, done, soon })
    return { former, done, soon }
  }

  async #identifyNow(path: string): Promise<AnyToolchain | undefined> {
    const { clock, log, kindOf } = this.#components
    const own = stampFile(path) // Stamp first, so that a concurrent change is noticed next time.
    const before = this.#entries.get(path)
    // An outdated toolchain must be neither announced nor run. An unidentified entry stays until there is an answer, so
    // that calls do not wait for the retry.
    if (own === undefined || before?.toolchain !== undefined) this.#forget(path)
    if (own === undefined) return undefined
    try {
      const found = findBehindWrappers(path, searchFolders(this.#pathFolders))
      const started = startedByScript(path) ?? found?.called ?? path
      if (started !== path) return this.#adopt(path, own, await this.#current(started))
      if (found !== undefined && found.driver !== path) {
        const linked = await this.#current(found.driver)
        const { dependsOnName } = kindOf(linked?.toolchain.driver ?? path)
        const differs =
          linked && (await dependsOnName?.(this.#probing(linked.toolchain.driver), linked.toolchain, path))
        if (!differs) return this.#adopt(path, own, linked)
      }
      const assemblerFolder = this.#assemblers.folderFor(path)
      const identify = () => kindOf(path).identify(this.#probing(path), path)
      const identified = found && (await stableIdentity(clock, identify))
      if (identified !== undefined) {
        const toolchain = { ...identified.toolchain, ...(assemblerFolder && { assemblerFolder }) }
        return this.#remember(path, own, { ...identified, toolchain })
      }
      this.#store(this.#failure(path, own, undefined))
    } catch (error) {
      if (this.#stopped) return undefined
      const unknown = this.#failure(path, own, messageOf(error))
      this.#store(unknown)
      const { why, pauseMs: againInMs } = unknown
      const isNewFailure = before === undefined || before.toolchain !== undefined || before.why !== why
      log[isNewFailure ? 'warn' : 'debug']('a compiler could not be identified', { path, why, againInMs })
    }
    return undefined
  }

  /** The up-to-date entry for `path`. Many names can lead to one driver, which is identified only once. */
  async #current(path: string): Promise<KnownToolchain | undefined> {
    const entry = this.#entries.get(path)
    if (entry === undefined || !(await this.#isCurrent(entry))) await this.#identify(path).done
    const found = this.#entries.get(path)
    return found?.toolchain === undefined ? undefined : found
  }

  #adopt(path: string, own: FileStamp, found: KnownToolchain | undefined): AnyToolchain | undefined {
    if (found !== undefined) return this.#remember(path, own, found)
    this.#forget(path) // No negative entry, so that this name works as soon as its driver is identified.
    return undefined
  }

  #remember(path: string, own: FileStamp, found: Omit<KnownToolchain, 'path'>): AnyToolchain {
    const { toolchain, files, absent, fromPath, configFolders } = found
    const others = files.filter((file) => file.path !== path)
    const entry = { path, toolchain, files: [own, ...others], absent, fromPath, configFolders }
    if (!areProof(this.#components.statTrust, entry.files))
      this.#contentChecks.set(entry, watchContents(this.#components, entry.files))
    this.#store(entry)
    this.#save()
    return toolchain
  }

  #failure(path: string, own: FileStamp, why: string | undefined): Unidentified {
    const before = this.#entries.get(path)
    const isSame = before !== undefined && before.toolchain === undefined && this.#isValid(before)
    const pauseMs = isSame ? Math.min(2 * before.pauseMs, TOOLCHAIN_RETRY_MAX_MS) : TOOLCHAIN_RETRY_MIN_MS
    const retryAt = this.#components.clock.now() + pauseMs
    return { path, toolchain: undefined, files: [own], absent: [], fromPath: [], why, retryAt, pauseMs }
  }

  #store(entry: KnownToolchain | Unidentified): void {
    const { path, toolchain } = entry
    this.#entries.set(path, entry)
    const isWrapper =
      toolchain !== undefined && !isNameOf(path, toolchain.driver) && startedByScript(path) === undefined
    if (isWrapper) this.#wrappers.add(path)
    else this.#wrappers.delete(path)
    const oldest = this.#entries.keys().next()
    if (this.#entries.size > TOOLCHAIN_PATHS_MAX && !oldest.done) this.#forget(oldest.value)
  }

  #forget(path: string): void {
    this.#entries.delete(path)
    this.#wrappers.delete(path)
  }

  /** Forgets the compilers in the directory of `path`, which were identified without their assembler. */
  #forgetBeside(path: string): void {
    for (const known of [...this.#entries.keys()]) if (dirname(known) === dirname(path)) this.#forget(known)
  }

  async #load(): Promise<void> {
    await removeScratchFolders(dirname(this.#init.cacheFile))
    for (const entry of await readToolchainCache(this.#init.cacheFile)) {
      // Skip entries from earlier versions, which watched fewer files and guessed a driver's mode from its name.
      if (entry.configFolders === undefined || !this.#isValid(entry)) continue
      this.#store(entry)
      const { driver, assemblerFolder } = entry.toolchain
      if (assemblerFolder !== undefined) this.#assemblers.remember(driver, assemblerFolder)
    }
  }

  async #isCurrent(entry: KnownToolchain | Unidentified): Promise<boolean> {
    if (!this.#isValid(entry)) return false
    if (entry.toolchain === undefined) return true
    return this.#contentChecks.get(entry)?.() ?? areProof(this.#components.statTrust, entry.files)
  }

  #isValid({ files, absent, configFolders = [] }: ToolchainDependencies): boolean {
    const { table } = this.#components
    return (
      areUnchanged(files) && !absent.some((path) => table.exists(path)) && haveSameConfigFiles(table, configFolders)
    )
  }

  #save(): void {
    const { log } = this.#components
    this.#saving = this.#saving
      .then(async () => {
        const identified = [...this.#entries.values()].filter((each) => each.toolchain !== undefined)
        if (await writeToolchainCache(this.#init.cacheFile, identified)) return
        log.info('toolchains are not saved: the file belongs to a later version', { file: this.#init.cacheFile })
      })
      .catch((error: unknown) => log.debug('toolchains could not be saved', { why: messageOf(error) }))
  }

  /** Abandons running identifications. Call this after aborting the compiler queries. */
  async stop(): Promise<void> {
    this.#stopped = true
    await this.flush()
  }

  /** Resolves when the running identifications have ended and are saved. */
  async flush(): Promise<void> {
    await Promise.all([...this.#identifying.values()].map(({ done }) => done))
    await this.#saving
  }
}
