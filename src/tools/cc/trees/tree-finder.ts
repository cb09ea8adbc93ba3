import { Tree } from '../../../action/tree.ts'
import { absolutePath } from '../../../base/paths/file-name.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { fileRoute } from '../../../inputs/routes.ts'
import { mayTargetMsvc } from '../../../toolchain/targets.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { isAssembly, LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import type { ScanThreads } from '../includes/closure-walk.ts'
import type { ClosureRequest, FoundAndMissing, IncludeClosure } from '../includes/include-closure.ts'
import { IncludeScanner } from '../includes/include-scanner.ts'
import { moduleInputs, STANDARD_HEADER_UNIT } from '../includes/module-inputs.ts'
import { NamedPipes } from '../includes/named-pipes.ts'
import type { PrecompiledSources } from '../includes/precompiled-sources.ts'
import type { SearchPathAnswer } from '../includes/search-paths.ts'
import type { LinkClosure } from '../links/link-closure.ts'
import { type FitTree, treeAccessors, type Unfit, unfit, usesOf } from './built-tree.ts'
import type { TreeParts } from './closure-tree.ts'
import { type ClosureTreesComponents, closureTree, type ExaminedPaths, ungrouped } from './closure-tree.ts'
import { type Frontend, pathsAbove } from './frontend.ts'
import { differsInCase, hardLinksAmong, withSymlinks } from './hard-links.ts'
import { versionsOf } from './remembered-trees.ts'

export interface TreeFinderComponents extends ClosureTreesComponents, ScanThreads {
  readonly precompiledSources: PrecompiledSources
}

interface CompileContext extends Pick<TreeParts, 'compiler' | 'cwd' | 'outputs' | 'expectsFolders'> {
  readonly toolchain: { readonly target?: string }
  readonly frontend?: Frontend | undefined
}

/** All that `TreeFinder` learns of a call, as plain data. Calls that differ only in other options have the same tree. */
export type TreeQuery = ReturnType<typeof treeQuery>

export function treeQuery(
  { family, mode, source, language, extraInputs, specs, modules, args }: CompileInvocation,
  { toolchain, compiler, cwd, outputs, expectsFolders, frontend }: CompileContext,
  { searchPath, options, looked, implicitInputs, decision }: SearchPathAnswer,
) {
  return {
    family,
    mode,
    source,
    language,
    modules,
    compiler,
    cwd,
    outputs,
    expectsFolders,
    searchPath,
    looked,
    decision,
    defines: options.defines,
    skipsAssertions: options.defines.some((define) => /^NDEBUG\b/.test(define)) && !undefinesNdebug(args),
    forcedIncludes: options.forcedIncludes,
    sysroot: options.sysroot,
    extraInputs: [...extraInputs, ...implicitInputs, ...(specs?.paths ?? [])],
    configName: frontend?.configName,
    searchesIncluders: mayTargetMsvc(toolchain.target ?? '', args),
    warnsOfPrecompiled: args.some((arg) => arg.endsWith('invalid-pch')),
    showsRealPaths: frontend !== undefined || args.includes('-fdiagnostics-absolute-paths'),
  }
}

function undefinesNdebug(args: readonly string[]): boolean {
  return args.some((arg, at) => arg.includes('NDEBUG') && (arg.includes('-U') || args[at - 1] === '-U'))
}

/** Derives a compile's tree from the files and from what its compiler and linker have answered. It runs no program. */
export class TreeFinder {
  readonly #view: PathTable
  readonly #scanner: IncludeScanner
  readonly #components: TreeFinderComponents
  readonly #pipes: NamedPipes

  constructor(components: TreeFinderComponents) {
    this.#components = components
    this.#view = components.files
    this.#pipes = new NamedPipes(components)
    this.#scanner = new IncludeScanner(components)
  }

  find(query: TreeQuery, { precompiled, linked, reportedIncludes, onBlocked }: Asked, since: number): Found {
    const { family, mode, source, language, modules, cwd, outputs } = query
    const { searchPath, looked, defines, configName, decision } = query
    // A later check may have seen a change. What was derived before that must not be remembered with the new state.
    const pass = Math.max(since, this.#view.changedIn)
    // The sources of precompiled headers define macros that affect includes, even if the command line does not include
    // them.
    const forcedIncludes = [...query.forcedIncludes, ...precompiled]
    const notThere = searchPath.absent.map((path) => this.#view.lookup(path, pass))
    // The compiler warns about a search path entry that exists but is not a directory.
    const nonFolder = notThere.find(({ state }) => state !== 'absent')
    if (nonFolder !== undefined) return { built: unfit('unreadable', nonFolder.path) }
    const included = this.#scanner.closure({
      family,
      source,
      cwd,
      searchPath,
      precompiles: mode === 'precompile',
      precompiledUse: {
        sources: this.#components.precompiledSources,
        language,
        onlyPreprocesses: mode === 'dependencies',
        warns: query.warnsOfPrecompiled,
      },
      assembled: isAssembly(language),
      forcedIncludes,
      probed: modules === undefined || modules.kind === 'named' ? [] : [STANDARD_HEADER_UNIT],
      defines,
      skipsAssertions: query.skipsAssertions,
      hasPathsInFunctionNames: LANGUAGES[language].cxx === true && !FAMILIES[family].outputs.mapsAllFileNames,
      searchesIncluders: query.searchesIncluders,
      reportedIncludes,
      pass,
    })
    const realPath = (entry: FileEntry) => fileRoute(this.#view, entry, pass)?.file.path
    // A header is known by the path that it was found at or, if it is a system header, maybe by its real path.
    const headers = () => included.files.flatMap((entry) => [entry.path, realPath(entry) ?? entry.path])
    const configs = configName === undefined ? [] : pathsAbove(headers(), configName)
    const closure = this.#withExtraInputs(included, cwd, [...query.extraInputs, ...configs], pass)
    if (closure.blocked !== undefined) onBlocked?.(closure.blocked.path)
    // Our own run of the preprocessor would come next, and would take what the pipe holds for the compiler.
    const isOpenEnded = onBlocked !== undefined && closure.unresolved !== undefined && closure.pending === undefined
    const pipe = isOpenEnded ? this.#pipes.firstNear(closure.files, searchPath) : undefined
    if (pipe !== undefined) {
      onBlocked?.(pipe)
      return { built: unfit('unreadable', pipe) }
    }
    if (closure.unresolved !== undefined)
      return { built: unfit(closure.unresolved, closure.cause), orphan: closure.orphan, pending: closure.pending }
    // Outside C++, `import` and `module` are ordinary names. `@import` needs `-fmodules`, which stays local.
    if (closure.usesModules && LANGUAGES[language].cxx && modules === undefined)
      return { built: unfit('modules', absolutePath(cwd, source)) }
    // A call with modules does not link.
    const more = modules ? moduleInputs(this.#view, { use: modules, source, outputs, headers, cwd, pass }) : linked
    if (more === undefined) return { built: unfit('modules') }
    const all = more === NOTHING_LINKED ? closure : joined(closure, more)
    const { warnsOfMissingSysroot, identifiesFilesByInode } = FAMILIES[family].includes
    const sysroot = warnsOfMissingSysroot ? query.sysroot : undefined
    const gcc = decision?.gcc?.installation
    const found = closureTree(this.#components, { ...query, closure: all, sysroot, gcc, pass })
    if (found === undefined) return { built: unfit('unreadable') }
    const { files, unlisted, probed, folders } = found.examined
    const hardLinks = identifiesFilesByInode ? hardLinksAmong(this.#view, files, realPath) : []
    const usesPrecompiled = mode === 'precompile' || precompiled.length + included.precompiled.length > 0
    const usesRealPaths = usesPrecompiled || included.embeds || modules || query.showsRealPaths
    const unclear = usesRealPaths ? hardLinks[0] : hardLinks.find(differsInCase)
    if (unclear !== undefined) return { built: unfit('several-names', unclear.path) }
    const tree = Tree.of(withSymlinks(found.tree, hardLinks))
    const examined = { files, unlisted, probed: probed.concat(notThere, linked.absentLinkers), folders }
    const searched = looked.map((path) => this.#view.refreshFolder(this.#view.folder(path), pass))
    const accessors = treeAccessors(this.#view, { tree, examined, searched, included })
    const isRevised = included.isRevised || reportedIncludes !== undefined
    const linkerSettings = linked.answer?.settings
    const facts = { ...usesOf(closure), embeds: included.embeds, decision, linkerSettings, isRevised }
    const built = { kind: 'tree', tree, ...accessors, ...facts } as const
    // The graph and the routes skip what another call has checked in this pass, so they have not noted that.
    if (closure.listsFolder) versionsOf(this.#view, ungrouped(examined), pass)
    return closure.listsFolder ? { built } : { built, examined, reported: included.reported }
  }

  /** Adds optional inputs that are read rather than included, such as profiles and ignore lists. */
  #withExtraInputs(closure: IncludeClosure, cwd: string, names: readonly string[], pass: number): IncludeClosure {
    if (names.length === 0) return closure
    const entries = names.map((name) => this.#view.lookup(absolutePath(cwd, name), pass))
    const there = entries.filter((entry) => this.#view.content(entry) !== undefined)
    const rest = entries.filter((entry) => !there.includes(entry))
    const unreadable = rest.find(({ state }) => state !== 'absent' && state !== 'folder')
    if (unreadable !== undefined) return { ...closure, unresolved: 'unreadable', cause: unreadable.path }
    return { ...closure, files: [...closure.files, ...there], missing: [...closure.missing, ...rest] }
  }
}

/** The results of querying the compiler and linker. */
export interface Asked {
  /** The sources of the precompiled headers. */
  readonly precompiled: readonly string[]
  readonly linked: LinkClosure
  /** The directives that the compiler reported, if it was queried. */
  readonly reportedIncludes: ClosureRequest['reportedIncludes']
  readonly onBlocked?: ((path: string) => void) | undefined
}

export interface Found {
  readonly built: FitTree | Unfit
  /** What the tree was derived from; undefined if it cannot be cached. */
  readonly examined?: ExaminedPaths
  readonly reported?: IncludeClosure['reported']
  readonly pending?: IncludeClosure['pending']
  /** A precompiled header whose source is needed. */
  readonly orphan?: FileEntry | undefined
}

export const NOTHING_LINKED: LinkClosure = { files: [], missing: [], absentLinkers: [] }

function joined(included: FoundAndMissing, linked: FoundAndMissing): FoundAndMissing {
  return { files: [...included.files, ...linked.files], missing: [...included.missing, ...linked.missing] }
}
