import type { Clock } from '../../../base/clock.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { isUnchangedSince } from '../../../base/files/settled.ts'
import { absolutePath } from '../../../base/paths/file-name.ts'
import { checkInBatch, type StatBatch } from '../../../inputs/batch-checks.ts'
import { noting, unnoted, waitUnnoted } from '../../../inputs/dependencies.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { Queries } from '../../../toolchain/queries.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { executableFor } from '../../../toolchain/toolchain-driver.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { listsAllInputs } from '../calls/dependency-options.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { ScanThreads } from '../includes/closure-walk.ts'
import { includeOptions } from '../includes/include-options.ts'
import { precompiledInputs } from '../includes/precompiled-inputs.ts'
import { type PrecompiledSource, PrecompiledSources } from '../includes/precompiled-sources.ts'
import { ReportedIncludes } from '../includes/reported-includes.ts'
import { NOTHING_SAVED, type SavedMemory, type StateToSave } from '../includes/saved-memory.ts'
import { DIRECTIVES } from '../includes/scan-directives.ts'
import { type SearchPathAnswer, SearchPaths } from '../includes/search-paths.ts'
import { LinkClosures } from '../links/link-closure.ts'
import { linkEnvironment } from '../links/linker-query.ts'
import { driverState } from '../toolchain/environment-effects.ts'
import { type FitTree, type Unfit, unfit } from './built-tree.ts'
import type { ClosureTreesComponents, TreeParts } from './closure-tree.ts'
import type { Frontend } from './frontend.ts'
import { type IncludeReports, reportDigest } from './include-reports.ts'
import { AS_LAST_SEEN, RememberedTrees } from './remembered-trees.ts'
import { type Asked, type Found, NOTHING_LINKED, TreeFinder, type TreeQuery, treeQuery } from './tree-finder.ts'

export interface TreeBuilderComponents extends ScanThreads {
  readonly table: PathTable
  readonly clock: Clock
  readonly processes: ToolchainProcesses
  /** By default, drivers are not observed. */
  readonly queries?: Queries
  readonly mayBeShown: ClosureTreesComponents['mayBeShown']
  /** The scan cache that an earlier run saved from `memory()`. */
  readonly saved?: SavedMemory
  readonly reports?: IncludeReports | undefined
}

/** Lets several trees share one check of the file system. */
export interface Look {
  /** The builder's pass, set when the first of the trees is built. */
  pass?: number
  /** An earlier check will do if it began after this time on the monotonic clock. */
  readonly after?: number | undefined
  /** Precedes the scan. Otherwise all calls that have waited for one answer of the compiler would scan without a pause. */
  readonly timeSlice?: (() => Promise<void>) | undefined
  /** Has the call's launcher check the known paths, so that this work is spread over all cores. */
  readonly statBatch?: StatBatch | undefined
}

/** The context of a compile, apart from its command line. */
export interface TreeContext extends Pick<TreeParts, 'cwd' | 'outputs' | 'expectsFolders'> {
  readonly toolchain: Pick<Toolchain, 'id' | 'family'> & Partial<Pick<Toolchain, 'target' | 'driver'>>
  /** The path by which the compiler was invoked. clang derives its own directories from it, or from `calledAs`. */
  readonly compiler: string
  readonly calledAs?: string | undefined
  readonly env: ReadonlyMap<string, string>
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

export type BuiltTree = FitTree | Unfit

export interface TreeBuilder {
  /**
   * Builds the current input tree of one compile. Synchronous, and under a millisecond if most files are cached.
   * Returns a promise if it waits for a thread, or for an answer of the compiler such as its search path.
   */
  build(invocation: CompileInvocation, context: TreeContext): BuiltTree | Promise<BuiltTree>
  /** Only the first step of that. */
  searchPathOf?(invocation: CompileInvocation, context: TreeContext): ReturnType<SearchPaths['find']>
}

/** A builder's scan cache, which can be saved for the next run. */
export interface TreeMemory {
  /** A counter that increases whenever there is something new to save. */
  learned(): number
  memory(): StateToSave
  /** Drops the cache. Files are read again when they are needed. */
  forget(): void
}

/** Builds input trees on the client. It caches this machine's files and notices when they change. */
export function createTreeBuilder({ saved, ...components }: TreeBuilderComponents): TreeBuilder & TreeMemory {
  let trees = new RememberingTreeBuilder(components, saved)
  return {
    learned: () => components.table.reads,
    memory: () => ({ files: components.table.saved(DIRECTIVES) }),
    // A build in progress keeps using the cache that it started with, even after `forget`.
    build: (invocation, context) => trees.build(invocation, context),
    searchPathOf: (invocation, context) => trees.searchPathOf(invocation, context),
    forget: () => {
      components.table.forget()
      trees = new RememberingTreeBuilder(components)
    },
  }
}

interface TreeSearch {
  readonly query: TreeQuery
  /** Identifies the call with all its options. */
  readonly key: string
  /** The key of a tree that follows from `query` alone. */
  readonly plainKey: string
  readonly pass: number
}

const NOTHING_ASKED: Asked = { precompiled: [], linked: NOTHING_LINKED, reportedIncludes: undefined }

class RememberingTreeBuilder implements TreeBuilder {
  readonly #components: TreeBuilderComponents & { readonly files: PathTable; readonly queries: Queries }
  readonly #view: PathTable
  readonly #searchPaths: SearchPaths
  readonly #reportedIncludes: ReportedIncludes
  readonly #links: LinkClosures
  readonly #finder: TreeFinder
  readonly #remembered: RememberedTrees<BuiltTree>
  readonly #precompiledSources: PrecompiledSources

  constructor(components: TreeBuilderComponents, saved = NOTHING_SAVED) {
    const parts = { ...components, files: components.table, queries: components.queries ?? new Queries(components) }
    this.#components = parts
    this.#view = components.table
    this.#view.restore(DIRECTIVES, saved.files)
    this.#searchPaths = new SearchPaths(parts)
    this.#precompiledSources = new PrecompiledSources(parts)
    this.#reportedIncludes = new ReportedIncludes(parts)
    this.#links = new LinkClosures(parts)
    this.#finder = new TreeFinder({ ...parts, precompiledSources: this.#precompiledSources })
    this.#remembered = new RememberedTrees(parts)
  }

  searchPathOf(
    invocation: CompileInvocation,
    context: TreeContext,
    pass = this.#view.passes.after(context.look?.after),
  ) {
    const { toolchain, compiler, cwd, env, frontend } = context
    const driver = context.calledAs ?? compiler
    return this.#searchPaths.find({
      family: toolchain.family,
      toolchain: toolchain.id,
      driver,
      executable: () => (frontend ? undefined : executableFor(absolutePath(cwd, driver), toolchain.driver)),
      state: frontend?.state ?? driverState(invocation),
      processes: frontend?.processes,
      language: invocation.language,
      options: invocation.options,
      cwd,
      env,
      pass,
      confirmedBy: invocation.confirmedBy,
    })
  }

  build(invocation: CompileInvocation, context: TreeContext): BuiltTree | Promise<BuiltTree> {
    // A pass from before the call will not do, because the build may have written a file just before it.
    const { cwd, look } = context
    const pass = look?.pass ?? this.#view.passes.after(look?.after)
    if (look !== undefined) look.pass = pass
    const { language, mode, source, output } = invocation
    if (mode === 'precompile')
      this.#precompiledSources.set(absolutePath(cwd, output), { path: absolutePath(cwd, source), language })
    const found = this.searchPathOf(invocation, context, pass)
    const lacked = (folder: string, test: (name: string) => boolean) =>
      this.#view.folder(folder).pass >= pass && this.#view.lacksAny(folder, test, pass)
    return after(found, (answer) => {
      const built = after(look?.timeSlice?.(), () => this.#build(invocation, context, answer, pass))
      return after(built, (tree) => (tree.kind === 'tree' ? { ...tree, lacked, searched: answer } : tree))
    })
  }

  #build(
    invocation: CompileInvocation,
    context: TreeContext,
    answer: SearchPathAnswer | undefined,
    pass: number,
  ): BuiltTree | Promise<BuiltTree> {
    if (answer === undefined) return unfit('search-path', unsupportedOption(invocation))
    noting()?.beginSource()
    const query = treeQuery(invocation, context, answer)
    const key = callKey(invocation, context, answer)
    // What programs have told about a call may depend on any of its options.
    const isPlain = !context.linked && invocation.precompiled.length === 0
    const search = { query, key, plainKey: isPlain ? sha256(JSON.stringify(query)) : key, pass }
    const find = () => this.#find(invocation, context, search)
    const { statBatch, timeSlice } = context.look ?? {}
    if (!isPlain || statBatch === undefined) return find()
    return waitUnnoted(() => this.#checkAhead(search, statBatch, timeSlice)).then(find)
  }

  /** Has the launcher check the paths of the remembered tree, or of a draft. `#find` then has few left to check. */
  async #checkAhead(search: TreeSearch, statBatch: StatBatch, timeSlice: Look['timeSlice']): Promise<void> {
    const remembered = () => this.#remembered.examined(search.plainKey) ?? this.#remembered.examined(search.key)
    while (remembered() === undefined) {
      const pending = unnoted(() => this.#draft(search))
      if (pending === undefined) break
      await pending
      await timeSlice?.()
    }
    const examined = remembered()
    if (examined !== undefined && (await checkInBatch(examined, search.pass, statBatch))) await timeSlice?.()
  }

  /** Remembers the tree that follows from the files as they were last seen, unless it has to wait for a scan. */
  #draft(search: TreeSearch): Found['pending'] {
    const [key, { built, examined, pending }] = this.#walk(search, NOTHING_ASKED, AS_LAST_SEEN)
    if (examined !== undefined) this.#remembered.remember(key, examined, built, search.pass)
    return pending
  }

  /** Also returns the key under which the tree may be remembered. */
  #walk({ query, key, plainKey }: TreeSearch, asked: Asked, pass: number): [string, Found] {
    const reported = this.#findAsReported(key, query, asked, pass)
    return reported ? [key, reported] : [plainKey, this.#finder.find(query, asked, pass)]
  }

  #find(invocation: CompileInvocation, context: TreeContext, search: TreeSearch): BuiltTree | Promise<BuiltTree> {
    const { query, key, plainKey, pass } = search
    // A link's inputs follow from an answer of the driver, which a remembered tree does not check.
    const cached = !context.linked && (this.#remembered.find(plainKey, pass) ?? this.#remembered.find(key, pass))
    if (cached) return cached
    return after(this.#precompiledInputs(invocation, context, pass), (precompiled) => {
      if (precompiled === undefined) return unfit('unreadable', invocation.precompiled[0])
      const { toolchain, compiler, cwd, env } = context
      const link = { toolchain: toolchain.id, compiler, invocation, cwd, env, pass }
      const linked = context.linked ? this.#links.find(link) : NOTHING_LINKED
      return after(linked, (links) => {
        if (links === undefined) return unfit('link')
        const asked = { precompiled, linked: links, reportedIncludes: undefined, onBlocked: context.onBlocked }
        const [firstKey, first] = this.#walk(search, asked, pass)
        const { pending } = first
        // The next walk reads all that the tree depends on.
        if (pending !== undefined) return waitUnnoted(() => pending).then(() => this.build(invocation, context))
        if (first.orphan !== undefined)
          return this.#learnSource(first.orphan, context).then((known) =>
            known ? this.build(invocation, context) : first.built,
          )
        const needsCompiler = first.built.kind === 'unfit' && first.built.why === 'computed-include'
        if (!needsCompiler || context.frontend !== undefined) return this.#remember(firstKey, first, context)
        return this.#askCompiler(key, invocation, context, query, asked).then((built) => built ?? first.built)
      })
    })
  }

  #remember(key: string, { built, examined }: Found, { linked }: TreeContext): BuiltTree {
    if (examined !== undefined && !linked) this.#remembered.remember(key, examined, built)
    return built
  }

  /** Uses the compiler's earlier answer, if that leads to the very files that the compiler read then. */
  #findAsReported(key: string, query: TreeQuery, asked: Asked, pass: number) {
    const report = this.#components.reports?.get(key)
    if (report === undefined) return undefined
    const found = this.#finder.find(query, { ...asked, reportedIncludes: report.includes }, pass)
    if (found.pending !== undefined) return found
    return found.built.kind === 'tree' && reportDigest(found.built.tree) === report.digest ? found : undefined
  }

  async #askCompiler(key: string, invocation: CompileInvocation, context: TreeContext, query: TreeQuery, asked: Asked) {
    const began = this.#components.clock.wallTime()
    const reportedIncludes = await this.#reportedIncludes.find({ ...context, invocation })
    if (reportedIncludes === undefined) return undefined
    const pass = this.#view.passes.begin() // Files may have changed while the compiler read them. Its answer is then not kept.
    const found = this.#finder.find(query, { ...asked, reportedIncludes }, pass)
    if (found.pending !== undefined) return found.pending.then(() => this.build(invocation, context))
    const { built, examined, reported = [] } = found
    const isOld = ({ path, stat }: FileEntry) => stat && isUnchangedSince(stat, this.#view.timeFor(path, stat, began))
    if (built.kind === 'unfit' || !examined?.files.every(isOld)) return built
    this.#components.reports?.set(key, { includes: reported, digest: reportDigest(built.tree) })
    return this.#remember(key, found, context)
  }

  async #learnSource(precompiled: FileEntry, { sourceOfPrecompiled }: TreeContext): Promise<boolean> {
    const digest = this.#view.content(precompiled)?.digest
    const source = digest && (await sourceOfPrecompiled?.(digest))
    if (source) this.#precompiledSources.set(precompiled.path, source)
    return Boolean(source)
  }

  #precompiledInputs({ precompiled, language }: CompileInvocation, { compiler, cwd }: TreeContext, pass: number) {
    const query = { names: precompiled, compiler, language, cwd, pass }
    return precompiled.length === 0 ? [] : precompiledInputs(this.#components, query)
  }
}

function callKey(invocation: CompileInvocation, context: TreeContext, answer: SearchPathAnswer): string {
  // The search path's own key is included too, because its directories may have changed.
  const precompiles = invocation.mode === 'precompile' ? 'precompiles' : ''
  const modules = invocation.modules && JSON.stringify(invocation.modules)
  const named = [invocation.source, ...context.outputs, precompiles, modules, ...invocation.extraInputs]
  if (context.expectsFolders) named.push('', 'expects directories')
  // What the preprocessor reports for a compile with a precompiled header holds only with such a list.
  if (!listsAllInputs(invocation.dependency)) named.push('', 'does not list its inputs')
  const linkedWith = context.linked ? ['', ...invocation.args, linkEnvironment(context.env)] : []
  const ofDriver = [answer.decision?.digest, answer.decision?.gcc?.installation, ...answer.implicitInputs]
  return sha256([answer.searchPath.key, answer.key, ...ofDriver, ...named, ...linkedWith].join('\0'))
}

/** The option that leaves the search path unknown, with its value. */
function unsupportedOption({ options }: CompileInvocation): string | undefined {
  const { unsupported } = includeOptions(options)
  return unsupported && (options.find(({ args }) => args.includes(unsupported))?.args.join(' ') ?? unsupported)
}

/** Like `then`, but synchronous if the value is not a promise. */
function after<T, R>(value: T | Promise<T>, next: (value: T) => R | Promise<R>): R | Promise<R> {
  return value instanceof Promise ? value.then(next) : next(value)
}
