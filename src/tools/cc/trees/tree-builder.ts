import type { InputTree } from '../../../action/input-tree.ts'
import type { Clock } from '../../../base/clock.ts'
import { type Sha256Hex, sha256 } from '../../../base/digest.ts'
import { absolutePath } from '../../../base/file-name.ts'
import { isUnchangedSince } from '../../../base/settled.ts'
import type { SyncFiles } from '../../../base/sync-files.ts'
import type { FileEntry } from '../../../cache/inputs/file-cache.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { isAssembly, LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import type { TargetDecision } from '../includes/default-search-path.ts'
import type { IncludeClosure, UnresolvedReason } from '../includes/include-closure.ts'
import { IncludeScanner } from '../includes/include-scanner.ts'
import { KnownFiles, type KnownFilesComponents } from '../includes/known-files.ts'
import { ModuleInputs, STANDARD_HEADER_UNIT } from '../includes/module-inputs.ts'
import { PrecompiledInputs } from '../includes/precompiled-inputs.ts'
import { type PrecompiledSource, PrecompiledSources } from '../includes/precompiled-sources.ts'
import { ReportedIncludes } from '../includes/reported-includes.ts'
import { NOTHING_SAVED, type SavedMemory, type StateToSave } from '../includes/saved-memory.ts'
import { type SearchPathAnswer, SearchPaths } from '../includes/search-paths.ts'
import type { FileNaming } from '../keys/movable.ts'
import { type LinkClosure, LinkClosures } from '../links/link-closure.ts'
import { linkEnvironment } from '../links/linker-question.ts'
import { ClosureTrees, type ClosureTreesComponents, type ExaminedPaths, filesAmong } from './closure-tree.ts'
import { Epochs } from './epochs.ts'
import { type Frontend, pathsAbove } from './frontend.ts'
import { type IncludeReports, reportDigest } from './include-reports.ts'
import { RememberedTrees } from './remembered-trees.ts'
import { type TreeAccessors, treeAccessors, usesOf } from './tree-accessors.ts'

export interface TreeBuilderComponents {
  readonly files: SyncFiles
  readonly clock: Clock
  readonly processes: ToolchainProcesses
  readonly mayBeShown: ClosureTreesComponents['mayBeShown']
  /** The scan cache that an earlier run saved from `memory()`. */
  readonly saved?: SavedMemory
  readonly scanLarge?: KnownFilesComponents['scanLarge']
  readonly reports?: IncludeReports | undefined
}

/** Lets several trees share one check of the file system. */
export interface Look {
  /** The builder's epoch, set when the first of the trees is built. */
  epoch?: number
  /** An earlier check will do if it began after this time on the monotonic clock. */
  readonly after?: number | undefined
  /** Precedes the scan. Otherwise all calls that have waited for one answer of the compiler would scan without a pause. */
  readonly timeSlice?: (() => Promise<void>) | undefined
}

/** The context of a compile, apart from its command line. */
export interface TreeContext {
  readonly toolchain: Pick<Toolchain, 'id' | 'family'>
  /** The path by which the compiler was invoked. clang derives its own directories from it, or from `calledAs`. */
  readonly compiler: string
  readonly calledAs?: string | undefined
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
  /** The output paths as given on the command line. */
  readonly outputs: readonly string[]
  /** Set if it reads the source in place of a compiler. */
  readonly frontend?: Frontend | undefined
  /** Called with the path of a header that is unreadable or not a regular file. */
  readonly onBlocked?: ((path: string) => void) | undefined
  /** Whether the tree also includes the linker's inputs. */
  readonly linked?: boolean
  /** Shared by all trees that are built for the same call. */
  readonly look?: Look | undefined
  /** Finds the source of a precompiled header that was made before this builder was, by its digest. */
  readonly sourceOfPrecompiled?: (digest: Sha256Hex) => Promise<PrecompiledSource | undefined>
}

export type BuiltTree =
  | ({
      readonly kind: 'tree'
      readonly tree: InputTree
      /** Whether this build of the tree found a directory without these entries. It spares a `stat`, and is false if unsure. */
      lacked?(folder: string, names: readonly string[]): boolean
      readonly decision?: TargetDecision | undefined
      readonly absoluteLookups?: IncludeClosure['absoluteLookups']
      /** Whether `__DATE__`, `__TIME__` or `__TIMESTAMP__` may be used. */
      readonly usesDate: boolean
      readonly usesTime: boolean
      readonly usesTimestamp: boolean
    } & FileNaming &
      TreeAccessors)
  /** The inputs cannot be determined without running the preprocessor. */
  | { readonly kind: 'unfit'; readonly why: UnresolvedReason | 'link' }

export interface TreeBuilder {
  /**
   * Builds the current input tree of one compile. Synchronous, and under a millisecond if most files are cached.
   * Returns a promise only if the compiler has to be queried first, for example for its search path.
   */
  build(invocation: CompileInvocation, context: TreeContext): BuiltTree | Promise<BuiltTree>
}

/** A builder's scan cache, which can be saved for the next run. */
export interface TreeMemory {
  /** A counter that increases whenever there is something new to save. */
  readonly learned: number
  memory(): StateToSave
  /** Drops the cache. Files are read again when they are needed. */
  forget(): void
}

/** Builds input trees on the client. It caches this machine's files and notices when they change. */
export function createTreeBuilder({ saved, ...components }: TreeBuilderComponents): TreeBuilder & TreeMemory {
  let trees = new RememberingTreeBuilder({ ...components, ...(saved && { saved }) })
  return {
    get learned() {
      return trees.learned
    },
    memory: () => trees.memory(),
    // A build in progress keeps using the cache that it started with, even after `forget`.
    build: (invocation, context) => trees.build(invocation, context),
    forget: () => {
      trees = new RememberingTreeBuilder(components)
    },
  }
}

class RememberingTreeBuilder implements TreeBuilder, Omit<TreeMemory, 'forget'> {
  readonly #files: SyncFiles
  readonly #view: KnownFiles
  readonly #searchPaths: SearchPaths
  readonly #scanner: IncludeScanner
  readonly #precompiled: PrecompiledInputs
  readonly #modules: ModuleInputs
  readonly #reportedIncludes: ReportedIncludes
  readonly #reports: IncludeReports | undefined
  readonly #links: LinkClosures
  readonly #trees: ClosureTrees
  readonly #remembered: RememberedTrees<BuiltTree>
  readonly #precompiledSources: PrecompiledSources
  readonly #clock: Clock
  readonly #epochs: Epochs

  constructor({
    files,
    clock,
    processes,
    mayBeShown,
    reports,
    scanLarge,
    saved = NOTHING_SAVED,
  }: TreeBuilderComponents) {
    this.#files = files
    this.#clock = clock
    this.#epochs = new Epochs(clock)
    this.#view = new KnownFiles({ files, clock, scanLarge, saved: saved.files })
    this.#searchPaths = new SearchPaths({ files: this.#view, disk: files, processes, clock, saved: saved.answers })
    this.#scanner = new IncludeScanner({ files: this.#view })
    this.#precompiled = new PrecompiledInputs({ clock, files: this.#view, processes })
    this.#precompiledSources = new PrecompiledSources({ files: this.#view, disk: files })
    this.#modules = new ModuleInputs({ files: this.#view })
    this.#reportedIncludes = new ReportedIncludes({ processes })
    this.#reports = reports
    this.#links = new LinkClosures({ files: this.#view, disk: files, processes, clock })
    this.#trees = new ClosureTrees({ files: this.#view, mayBeShown })
    this.#remembered = new RememberedTrees({ files: this.#view })
  }

  get learned(): number {
    return this.#view.reads + this.#searchPaths.answers
  }

  memory(): StateToSave {
    return { files: this.#view.saved(), answers: this.#searchPaths.saved() }
  }

  build(invocation: CompileInvocation, context: TreeContext): BuiltTree | Promise<BuiltTree> {
    // An epoch from before the call will not do, because the build may have written a file just before it.
    const { toolchain, compiler, cwd, env, look, frontend } = context
    const epoch = look?.epoch ?? this.#epochs.after(look?.after)
    if (look !== undefined) look.epoch = epoch
    const { options, language, mode, source, output } = invocation
    if (mode === 'precompile')
      this.#precompiledSources.set(absolutePath(cwd, output), { path: absolutePath(cwd, source), language })
    const { id, family } = toolchain
    const found = this.#searchPaths.find({
      family,
      toolchain: id,
      driver: context.calledAs ?? compiler,
      state: frontend?.state ?? invocation.specs?.state,
      processes: frontend?.processes,
      language,
      options,
      cwd,
      env,
      epoch,
    })
    const built = after(found, (answer) =>
      after(look?.timeSlice?.(), () => this.#build(invocation, context, answer, epoch)),
    )
    const lacked = (folder: string, names: readonly string[]) => this.#view.lacked(folder, names, epoch)
    return after(built, (tree) => (tree.kind === 'tree' ? { ...tree, lacked } : tree))
  }

  #build(
    invocation: CompileInvocation,
    context: TreeContext,
    answer: SearchPathAnswer | undefined,
    epoch: number,
  ): BuiltTree | Promise<BuiltTree> {
    if (answer === undefined) return unfit('search-path')
    // The search path's own key is included too, because its directories may have changed.
    const precompiles = invocation.mode === 'precompile' ? 'precompiles' : ''
    const modules = invocation.modules && JSON.stringify(invocation.modules)
    const named = [invocation.source, ...context.outputs, precompiles, modules, ...invocation.extraInputs]
    const linkedWith = context.linked ? ['', ...invocation.args, linkEnvironment(context.env)] : []
    const ofDriver = [answer.decision?.digest, answer.decision?.gcc?.installation, ...answer.implicitInputs]
    const key = sha256([answer.searchPath.key, answer.key, ...ofDriver, ...named, ...linkedWith].join('\0'))
    const cached = this.#remembered.find(key, epoch)
    if (cached !== undefined) return cached
    return after(this.#precompiledInputs(invocation, context, epoch), (precompiled) => {
      if (precompiled === undefined) return unfit('unreadable')
      const linked = context.linked ? this.#linked(invocation, context, epoch) : NOTHING_LINKED
      return after(linked, (links) => {
        if (links === undefined) return unfit('link')
        const asked = { answer, precompiled, linked: links, told: undefined }
        const first =
          this.#findAsReported(key, invocation, context, asked, epoch) ?? this.#find(invocation, context, asked, epoch)
        if (first.pending !== undefined) return first.pending.then(() => this.build(invocation, context))
        if (first.orphan !== undefined)
          return this.#learnSource(first.orphan, context).then((known) =>
            known ? this.build(invocation, context) : first.built,
          )
        const needsCompiler = first.built.kind === 'unfit' && first.built.why === 'computed-include'
        return needsCompiler ? this.#askCompiler(key, invocation, context, asked) : this.#remember(key, first)
      })
    })
  }

  #remember(key: string, { built, examined }: Found): BuiltTree {
    if (examined !== undefined) this.#remembered.remember(key, examined, built)
    return built
  }

  /** Uses the compiler's earlier answer, if that leads to the very files that the compiler read then. */
  #findAsReported(key: string, invocation: CompileInvocation, context: TreeContext, asked: Asked, epoch: number) {
    const report = this.#reports?.get(key)
    if (report === undefined) return undefined
    const found = this.#find(invocation, context, { ...asked, told: report.paths }, epoch)
    if (found.pending !== undefined) return found
    return found.built.kind === 'tree' && reportDigest(found.built.tree) === report.digest ? found : undefined
  }

  async #askCompiler(key: string, invocation: CompileInvocation, context: TreeContext, asked: Asked) {
    const began = this.#clock.wallTime()
    const told = await this.#reportedIncludes.find({ invocation, ...context, processes: context.frontend?.processes })
    if (told === undefined) return unfit('computed-include')
    const epoch = this.#epochs.begin() // Files may have changed while the compiler read them. Its answer is then not kept.
    const found = this.#find(invocation, context, { ...asked, told }, epoch)
    if (found.pending !== undefined) return found.pending.then(() => this.build(invocation, context))
    const { built, examined, reported = [] } = found
    if (built.kind === 'unfit' || !examined?.files.every(({ stat }) => stat && isUnchangedSince(stat, began)))
      return built
    this.#reports?.set(key, { paths: reported, digest: reportDigest(built.tree) })
    return this.#remember(key, found)
  }

  async #learnSource(precompiled: FileEntry, { sourceOfPrecompiled }: TreeContext): Promise<boolean> {
    const digest = this.#view.content(precompiled)?.digest
    const source = digest && (await sourceOfPrecompiled?.(digest))
    if (source) this.#precompiledSources.set(precompiled.path, source)
    return Boolean(source)
  }

  #precompiledInputs({ precompiled, language }: CompileInvocation, { compiler, cwd }: TreeContext, epoch: number) {
    return precompiled.length === 0
      ? []
      : this.#precompiled.find({ names: precompiled, compiler, language, cwd, epoch })
  }

  #linked(invocation: CompileInvocation, { toolchain, compiler, cwd, env }: TreeContext, epoch: number) {
    return this.#links.find({ toolchain: toolchain.id, compiler, invocation, cwd, env, epoch })
  }

  #find(
    { family, mode, source, language, extraInputs, specs, modules, args }: CompileInvocation,
    { compiler, cwd, outputs, frontend, onBlocked }: TreeContext,
    { answer: { searchPath, options, looked, implicitInputs, decision }, precompiled, linked, told }: Asked,
    since: number,
  ): Found {
    // A later check may have seen a change. What was derived before that must not be remembered with the new state.
    const epoch = Math.max(since, this.#view.changedIn)
    const { defines } = options
    // The sources of precompiled headers define macros that affect includes, even if the command line does not include
    // them.
    const forcedIncludes = [...options.forcedIncludes, ...precompiled]
    const notThere = searchPath.absent.map((path) => this.#view.lookup(path, epoch))
    // The compiler warns about a search path entry that exists but is not a directory.
    if (notThere.some(({ state }) => state !== 'absent')) return { built: unfit('unreadable') }
    const included = this.#scanner.closure({
      family,
      source,
      cwd,
      searchPath,
      precompiles: mode === 'precompile',
      precompiledUse: {
        sources: this.#precompiledSources,
        language,
        onlyPreprocesses: mode === 'dependencies',
        warns: args.some((arg) => arg.endsWith('invalid-pch')),
      },
      assembled: isAssembly(language),
      forcedIncludes,
      probed: modules === undefined || modules.kind === 'named' ? [] : [STANDARD_HEADER_UNIT],
      defines,
      told,
      epoch,
    })
    // A header is known by the path that it was found at or, if it is a system header, maybe by its real path.
    const headers = () =>
      included.files.flatMap((entry) => [entry.path, this.#trees.realPath(entry, epoch) ?? entry.path])
    const configs = frontend ? pathsAbove(headers(), frontend.configName) : []
    const closure = this.#withExtraInputs(
      included,
      cwd,
      [...extraInputs, ...implicitInputs, ...(specs?.paths ?? []), ...configs],
      epoch,
    )
    if (closure.blocked !== undefined) onBlocked?.(closure.blocked.path)
    if (closure.unresolved !== undefined)
      return { built: unfit(closure.unresolved), orphan: closure.orphan, pending: closure.pending }
    // Outside C++, `import` and `module` are ordinary names. `@import` needs `-fmodules`, which stays local.
    if (closure.usesModules && LANGUAGES[language].cxx && modules === undefined) return { built: unfit('modules') }
    // A call with modules does not link.
    const more = modules ? this.#modules.find({ use: modules, source, outputs, headers, cwd, epoch }) : linked
    if (more === undefined) return { built: unfit('modules') }
    const all = more === NOTHING_LINKED ? closure : joined(closure, more)
    const { warnsOfMissingSysroot, identifiesFilesByInode } = FAMILIES[family].includes
    const sysroot = warnsOfMissingSysroot ? options.sysroot : undefined
    const gcc = decision?.gcc?.installation
    const found = this.#trees.tree({ closure: all, compiler, cwd, searchPath, outputs, sysroot, gcc, epoch })
    if (found === undefined) return { built: unfit('unreadable') }
    const { tree } = found
    const { files, probed, folders } = found.examined
    if (identifiesFilesByInode && filesAmong(files) < tree.files.length) return { built: unfit('several-names') }
    const examined = { files, probed: probed.concat(notThere, linked.absentLinkers), folders }
    const searched = looked.map((path) => this.#view.refreshFolder(this.#view.folder(path), epoch))
    const accessors = treeAccessors(this.#files, { tree, examined, searched, included })
    const built = { kind: 'tree', tree, ...accessors, ...usesOf(closure), decision } as const
    return closure.listsFolder ? { built } : { built, examined, reported: included.reported }
  }

  /** Adds optional inputs that are read rather than included, such as profiles and ignore lists. */
  #withExtraInputs(closure: IncludeClosure, cwd: string, names: readonly string[], epoch: number): IncludeClosure {
    if (names.length === 0) return closure
    const entries = names.map((name) => this.#view.lookup(absolutePath(cwd, name), epoch))
    const there = entries.filter((entry) => this.#view.content(entry) !== undefined)
    const rest = entries.filter((entry) => !there.includes(entry))
    const unresolved = rest.every(({ state }) => state === 'absent' || state === 'folder')
      ? closure.unresolved
      : 'unreadable'
    return { ...closure, unresolved, files: [...closure.files, ...there], missing: [...closure.missing, ...rest] }
  }
}

/** The results of querying the compiler and linker. */
interface Asked {
  readonly answer: SearchPathAnswer
  /** The sources of the precompiled headers. */
  readonly precompiled: readonly string[]
  readonly linked: LinkClosure
  /** The files that the compiler reported opening, if it was queried. */
  readonly told: readonly string[] | undefined
}

interface Found {
  readonly built: BuiltTree
  /** What the tree was derived from; undefined if it cannot be cached. */
  readonly examined?: ExaminedPaths
  readonly reported?: IncludeClosure['reported']
  readonly pending?: IncludeClosure['pending']
  /** A precompiled header whose source is needed. */
  readonly orphan?: FileEntry | undefined
}

/** Like `then`, but synchronous if the value is not a promise. */
function after<T, R>(value: T | Promise<T>, next: (value: T) => R | Promise<R>): R | Promise<R> {
  return value instanceof Promise ? value.then(next) : next(value)
}

const NOTHING_LINKED: LinkClosure = { files: [], missing: [], absentLinkers: [] }

type FoundAndNot = Pick<LinkClosure, 'files' | 'missing'>

function joined(included: FoundAndNot, linked: FoundAndNot): FoundAndNot {
  return { files: [...included.files, ...linked.files], missing: [...included.missing, ...linked.missing] }
}

function unfit(why: Extract<BuiltTree, { kind: 'unfit' }>['why']): BuiltTree {
  return { kind: 'unfit', why }
}
