import { isAbsolute } from 'node:path'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { SEARCH_ANSWERS_MAX } from '../../../base/limits/limits.ts'
import { absolutePath } from '../../../base/paths/file-name.ts'
import { isAmongDrives } from '../../../base/paths/windows-path.ts'
import { noting } from '../../../inputs/dependencies.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { Variables } from '../../../inputs/variables.ts'
import type { CheckedAnswer, Queries, RunQuery } from '../../../toolchain/queries.ts'
import type { CompilerFamily, ToolchainId } from '../../../toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { comparedVariables } from '../calls/environment.ts'
import type { ClassifiedOption, Language } from '../calls/invocation.ts'
import { argsOf } from '../calls/shared-options.ts'
import { LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import { sdkSettings } from '../preprocessed/sdk.ts'
import { buildSearchPath } from './build-search-path.ts'
import {
  type DefaultSearchPath,
  duplicatesIn,
  environmentFolders,
  parseSearchPath,
  queryEnvironment,
  searchPathArgs,
  type TargetDecision,
} from './default-search-path.ts'
import { type IncludeOptions, includeOptions } from './include-options.ts'
import { sanitizerLists } from './sanitizer-lists.ts'
import type { SearchPath } from './search-path.ts'
import { watchInstallation } from './search-path-dependencies.ts'
import { targetDecision } from './target-decision.ts'

export interface SearchPathsComponents {
  readonly files: PathTable
  readonly processes: ToolchainProcesses
  readonly queries: Queries
}

/** The compile whose search path is wanted. */
export interface SearchPathQuery {
  readonly family: CompilerFamily
  readonly toolchain: ToolchainId
  /** The compiler as it was invoked; clang derives the spelling of its directories from this. */
  readonly driver: string
  /** The file to run for it, if that is known. */
  readonly executable?: () => string | undefined
  /** Changes with whatever else can add directories, such as selected specs files, or the effect of the environment. */
  readonly state?: string | undefined
  /** Runs the query, if `driver` is no compiler. */
  readonly processes?: ToolchainProcesses | undefined
  readonly language: Language
  readonly options: readonly Pick<ClassifiedOption, 'args'>[]
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
  readonly pass: number
  readonly confirmedBy?: string | undefined
}

/** A search path and the other include options of the command line. */
export interface SearchPathAnswer {
  /** Identifies the query. The same object is returned for a key as long as its directories are unchanged. */
  readonly key: string
  readonly searchPath: SearchPath
  readonly options: IncludeOptions
  /** All candidate directories, including those dropped as duplicates. */
  readonly looked: readonly string[]
  /** Files that the driver reads implicitly if they exist, and whose content affects the object. */
  readonly implicitInputs: readonly string[]
  readonly decision: TargetDecision | undefined
}

/** A cached result with the identities of the directories that it depends on. */
interface CachedResult {
  readonly answer: SearchPathAnswer
  readonly folders: ReadonlyMap<string, string | undefined>
  readonly reported: CheckedAnswer<DefaultSearchPath | undefined>
}

/** Computes the include search path of a compile. Queries each compiler once per language and target. */
export class SearchPaths {
  readonly #components: SearchPathsComponents
  readonly #files: PathTable
  readonly #results = lruCache<string, CachedResult>(SEARCH_ANSWERS_MAX)
  readonly #watchers = new WeakMap<DefaultSearchPath, (pass: number) => boolean>()

  constructor(components: SearchPathsComponents) {
    this.#components = components
    this.#files = components.files
  }

  /**
   * Returns undefined if the compiler does not report its search path or an option is unsupported. Synchronous when
   * cached; running the compiler takes about 10 ms.
   */
  find(query: SearchPathQuery): SearchPathAnswer | undefined | Promise<SearchPathAnswer | undefined> {
    const key = queryKey(query)
    const result = this.#results.get(key)
    const { pass } = query
    const isCurrent = result && this.#isInstalled(result.reported, pass) && result.reported.check.holds(query)
    if (isCurrent && this.#areSame(result.folders, pass)) return result.answer
    const options = includeOptions(query.options)
    if (options.unsupported !== undefined) return undefined
    const reported = this.#ask(query, options)
    const build = (found: CachedResult['reported']) => this.#build(key, query, options, found)
    return reported instanceof Promise ? reported.then(build) : build(reported)
  }

  #build(
    key: string,
    query: SearchPathQuery,
    options: IncludeOptions,
    reported: CachedResult['reported'],
  ): SearchPathAnswer | undefined {
    const defaults = reported.answer
    if (defaults === undefined) return undefined
    const { family, cwd, env, language, pass } = query
    const { bracket, system } = environmentFolders(env, language)
    // clang's driver turns CPLUS_INCLUDE_PATH into further `-cxx-isystem` options.
    const environment = { bracket, system: LANGUAGES[language].cxx ? [...options.cxxSystem, ...system] : system }
    const folders = new Map(defaults.absent.map((path) => [path, this.#files.folderIdentity(path, pass)]))
    const searchPath = buildSearchPath({ family, cwd, options, defaults, environment }, (path) => {
      const identity = this.#files.folderIdentity(path, pass)
      folders.set(path, identity)
      return identity
    })
    if (searchPath === undefined) return undefined
    const implicitInputs = implicitInputsOf(query, options, defaults)
    const { decision } = defaults
    const looked = [...folders.keys(), ...(decision?.gcc?.watched ?? [])]
    const answer = { key, searchPath, options, looked, implicitInputs, decision }
    this.#results.set(key, { answer, folders, reported })
    return answer
  }

  /** Returns the default search path: a cached one, or the compiler's answer. */
  #ask(query: SearchPathQuery, { targetArgs }: IncludeOptions) {
    const { toolchain, driver, state, language, cwd, env, pass, processes = this.#components.processes } = query
    const drive = isAmongDrives(cwd) ? cwd.slice(0, '/C:'.length) : ''
    return this.#components.queries.askWithCheck(
      {
        kind: 'search path',
        inputs: [toolchain, state, drive, queryVariables(query), Boolean(env.get('CPATH'))],
        dependsOn: 'installation',
        argv: [driver, ...searchPathArgs(language, targetArgs)],
        cwd,
        processes,
        parse: (run) => this.#answer(run, query, targetArgs).catch(() => undefined),
        holds: (answer, check) =>
          !answer || (this.#isInstalled({ answer, check }, pass) && this.#hasFolders(answer, pass)),
      },
      query,
    )
  }

  /** Without tracing, the usual changes are noticed even within a build. */
  #isInstalled({ answer, check }: CachedResult['reported'], pass: number): boolean {
    return check.isObserved || (answer !== undefined && this.#watchers.get(answer)?.(pass) === true)
  }

  #areSame(folders: ReadonlyMap<string, string | undefined>, pass: number): boolean {
    for (const [path, identity] of folders) if (this.#files.folderIdentity(path, pass) !== identity) return false
    return true
  }

  /** A result is invalid once a directory appears or disappears. */
  #hasFolders(defaults: DefaultSearchPath, pass: number): boolean {
    return (
      defaults.system.every(({ path }) => this.#files.folderIdentity(path, pass) !== undefined) &&
      defaults.absent.every((path) => this.#files.folderIdentity(path, pass) === undefined)
    )
  }

  async #answer(
    run: RunQuery,
    query: SearchPathQuery,
    targetArgs: readonly string[],
  ): Promise<DefaultSearchPath | undefined> {
    const { driver, family, language, cwd, env, pass } = query
    const variables = Object.fromEntries(queryEnvironment(env, family))
    const executable = query.executable?.()
    const ask = async (args: readonly string[]) => {
      const answer = await run({ argv: [driver, ...searchPathArgs(language, args)], executable, env: variables })
      return answer?.exitCode === 0 ? answer.stderr : undefined
    }
    const printed = (await ask(targetArgs)) ?? ''
    // gcc warns of this in every compile, and no tree would show why.
    if (/: not a directory$/m.test(printed)) return undefined
    const parsed = parseSearchPath(printed)
    const isRelative = driver.includes('/') && !isAbsolute(driver)
    const mayBeRelative = isRelative || targetArgs.some((arg) => arg.startsWith('-iprefix'))
    const defaults = parsed && (isAmongDrives(cwd) || mayBeRelative) ? this.#absolute(parsed, cwd, pass) : parsed
    if (defaults === undefined) return undefined
    const decides = query.processes === undefined && FAMILIES[family].driver.inspectsMachine
    const answer = decides
      ? { ...defaults, decision: await targetDecision({ disk: this.#files, ask }, { printed, targetArgs, cwd }) }
      : defaults
    this.#watchers.set(answer, watchInstallation(this.#files, answer, duplicatesIn(printed), query))
    return answer
  }

  /**
   * Converts relative and Windows paths. Returns undefined if a listed directory is missing: the compiler then has its
   * own path scheme.
   */
  #absolute(defaults: DefaultSearchPath, cwd: string, pass: number): DefaultSearchPath | undefined {
    const { quote, system, absent, ...rest } = defaults
    const placed = (path: string) => absolutePath(cwd, path)
    const folders = system.map(({ path, framework }) => ({ path: placed(path), framework }))
    const areThere = folders.every(({ path }) => this.#files.folderIdentity(path, pass) !== undefined)
    return areThere ? { ...rest, quote: quote.map(placed), system: folders, absent: absent.map(placed) } : undefined
  }
}

function implicitInputsOf(
  { family, options }: SearchPathQuery,
  { sysroot }: IncludeOptions,
  { resources, inputs = [] }: DefaultSearchPath,
): readonly string[] {
  if (!FAMILIES[family].includes.readsImplicitInputs) return []
  const lists = resources === undefined ? [] : sanitizerLists(options).map((list) => `${resources}/${list}`)
  return [...new Set([...lists, ...inputs, ...(sysroot === undefined ? [] : [sdkSettings(sysroot)])])]
}

/** Serializes everything in a query that affects the result, apart from the state of the directories. */
function queryKey(query: SearchPathQuery): string {
  const { toolchain, driver, state, language, options, cwd, env } = query
  const { bracket, system } = environmentFolders(env, language)
  const args = argsOf(options)
  return [toolchain, driver, state, language, cwd, ...args, '', queryVariables(query), ...bracket, '', ...system].join(
    '\0',
  )
}

/**
 * Only a compiler's driver is asked for the effect of the environment. For other programs, any path in it counts. A call
 * record serves another environment once the node has found the same paths in that.
 */
function queryVariables({ env, processes }: SearchPathQuery): string {
  if (processes === undefined) return ''
  const variables = comparedVariables(Variables.unnoted(env))
  const digest = sha256(JSON.stringify(variables.filter(([, value]) => isAbsolute(value))))
  const harmless = noting()?.harmlessEnvironment
  harmless?.queries.push(digest)
  for (const [name] of variables) harmless?.variables.add(name)
  return digest
}
