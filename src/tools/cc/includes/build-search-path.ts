import { absolutePath } from '../../../base/paths/file-name.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import { CPATH_MARK, type DefaultSearchPath } from './default-search-path.ts'
import type { IncludeOptions } from './include-options.ts'
import { keyedSearchPath, type SearchFolder, type SearchPath } from './search-path.ts'

export interface SearchPathParts {
  readonly family: CompilerFamily
  readonly cwd: string
  readonly options: IncludeOptions
  readonly defaults: DefaultSearchPath
  /** The directories added by `CPATH`, `C_INCLUDE_PATH` and similar variables. */
  readonly environment: { readonly bracket: readonly string[]; readonly system: readonly string[] }
}

/** Returns an id that all paths to the same directory share, or undefined if `path` is not a directory. */
export type FolderIdentity = (path: string) => string | undefined

/**
 * Builds the search path as gcc's `merge_include_chains` and clang's `InitHeaderSearch` do: absent and duplicate
 * directories are dropped, and a system directory wins over a non-system duplicate. Returns undefined if part of the
 * path cannot be determined.
 */
export function buildSearchPath(parts: SearchPathParts, identityOf: FolderIdentity): SearchPath | undefined {
  const chains = chainsOf(parts)
  if (chains === undefined) return undefined
  const { quote, bracket, system } = chains
  const identities = new Map([...quote, ...bracket, ...system].map(({ path }) => [path, identityOf(path)]))
  // A directory may be searched both for headers and for frameworks.
  const identity = ({ path, framework }: SearchFolder) => `${framework} ${identities.get(path)}`
  const exists = ({ path }: SearchFolder) => identities.get(path) !== undefined
  const unique = (chain: readonly SearchFolder[]) =>
    [...Map.groupBy(chain.filter(exists), identity).values()].flatMap(([first]) => first ?? [])

  const systemChain = unique(system)
  const systems = new Set(systemChain.map(identity))
  const bracketChain = unique(bracket).filter((folder) => !systems.has(identity(folder)))
  const quoteChain = unique(quote).filter(
    (folder) => !FAMILIES[parts.family].includes.dropsSystemQuoteFolders || !systems.has(identity(folder)),
  )
  const folders = [...quoteChain, ...bracketChain, ...systemChain]
  const absent = [...identities]
    .flatMap(([path, found]) => (found === undefined ? [path] : []))
    .concat(parts.defaults.absent)
  const embedFolders = parts.options.embed.map((folder) => folderPath(parts.cwd, folder))
  const systemStart = folders.length - systemChain.length
  return keyedSearchPath({ folders, bracketStart: quoteChain.length, systemStart, embedFolders, absent })
}

function chainsOf({ family, cwd, options, defaults, environment }: SearchPathParts) {
  const { searchesFrameworks, sysrootPrefixes, searchesPrefixedLast: isLast } = FAMILIES[family].includes
  const hasFrameworks = options.frameworks.length + options.systemFrameworks.length > 0
  if (hasFrameworks && !searchesFrameworks) return undefined
  let isSupported = options.unsupported === undefined
  const given = (kind: 'bracket' | 'other', paths: readonly string[]): readonly SearchFolder[] =>
    paths.flatMap((path) => {
      // The prefix that stands for the sysroot.
      const length = sysrootPrefixes[kind].find((prefix) => path.startsWith(prefix))?.length ?? 0
      // A compiler does not report its built-in sysroot.
      if (length > 0 && options.sysroot === undefined) isSupported = false
      const rooted = length === 0 ? path : (options.sysroot ?? '') + path.slice(length)
      return rooted === '' ? [] : [{ path: folderPath(cwd, rooted), framework: false }]
    })
  const own = (paths: readonly string[]) => given('other', paths)
  const asFrameworks = (paths: readonly string[]) => own(paths).map(({ path }) => ({ path, framework: true }))
  const frameworksAt = (at: number) =>
    asFrameworks(options.frameworks.filter(({ position }) => position === at).map(({ path }) => path))
  const byDefault = defaults.system.map(({ path, framework }) => ({ path: folderPath(cwd, path), framework }))
  const { bracket: implicit = [] } = defaults
  const added = implicit.includes(CPATH_MARK) ? implicit : [CPATH_MARK, ...implicit]
  const prefixedAt = (at: number) =>
    isLast ? [] : options.prefixedSystem.filter(({ position }) => position === at).map(({ path }) => path)
  const chains = {
    quote: [...own(options.quote), ...own(defaults.quote)],
    bracket: [
      ...options.bracket.flatMap((path, at) => [...frameworksAt(at), ...given('bracket', [path])]),
      ...frameworksAt(options.bracket.length),
      ...own(isLast ? [] : options.prefixedBracket),
      ...own(added.flatMap((path) => (path === CPATH_MARK ? environment.bracket : path))),
      ...own(isLast ? options.prefixedBracket : []),
    ],
    system: [
      ...own(options.system.flatMap((path, at) => [...prefixedAt(at), path])),
      ...own(prefixedAt(options.system.length)),
      ...asFrameworks(options.systemFrameworks),
      ...own(environment.system),
      ...byDefault,
      ...own(isLast ? options.prefixedSystem.map(({ path }) => path) : []),
      ...own(options.after),
    ],
  }
  return isSupported ? chains : undefined
}

function folderPath(cwd: string, path: string): string {
  const absolute = absolutePath(cwd, path)
  return absolute.length > 1 ? absolute.replace(/\/\.?$/, '') || '/' : absolute
}
