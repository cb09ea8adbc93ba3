import { posix } from 'node:path'
import type { TreeLink } from '../../../action/input-tree.ts'
import { isInstalled } from '../../../action/shown-paths.ts'
import { Tree } from '../../../action/tree.ts'
import { lazy, oncePerObject } from '../../../base/collections/memoize.ts'
import { folderOf, inFolder, isPrecompiledName, tidyPath } from '../../../base/paths/file-name.ts'
import { isBelow } from '../../../base/paths/is-below.ts'
import { belowRoot } from '../../shared/path-map.ts'
import type { ClassifiedOption } from '../calls/invocation.ts'
import { writesCodeView } from '../calls/recorded-options.ts'
import { hasPreprocessedSource, isAssembly } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import { includeLists } from './include-lists.ts'
import {
  type DirectoryFacts,
  hasDebugInfo,
  isMovableLanguage,
  mappedFolders,
  mayResolveRelativePaths,
  namesFiles,
  namingUses,
  prefixMap,
  ruleNameWith,
} from './movable.ts'
import { hasUnmappedFunctionNames, isProved, mappedNames, namesFunctions } from './prefix-maps.ts'
import { definedMacro } from './unused-macros.ts'

/** Why a result may be of no use where a directory has another path. */
export interface SharingObstacle {
  /**
   * `debug-info`, `file-macro`: no prefix map covers the directory. `function-name`: this compiler leaves it in the names of
   * lambdas in spite of a map. `argument`, `variable`: `detail` names it. `option`: `detail` may hide paths in the result.
   * `path`: its spelling or its length matters. `precompiled-header`: `detail` was not made under hgbuild, or cannot move.
   */
  readonly cause:
    | 'debug-info'
    | 'file-macro'
    | 'function-name'
    | 'argument'
    | 'option'
    | 'variable'
    | 'symlink'
    | 'path'
    | 'language'
    | 'precompiled-header'
  /** Undefined if it concerns all directories. */
  readonly directory?: string
  readonly detail?: string | undefined
}

export interface ExaminedDirectories {
  /**
   * The directories that may each move by itself, such as those of the source, the build, a dependency and the compiler.
   * One may contain another. Moving one changes only literal occurrences of its path, and the names that prefix maps give
   * its files. A macro's value does not keep it in place: whether that is used is decided when a result is found.
   */
  readonly movable: readonly string[]
  /**
   * Those, and the directories that only debug information binds, if the user accepts its old paths, or only a mention of
   * `__FILE__`, which may never be expanded.
   */
  readonly relaxed: readonly string[]
  /** All that may bind the result to its directories, except to those of installed software. */
  readonly obstacles: readonly SharingObstacle[]
}

export function examineDirectories(
  compileFacts: DirectoryFacts,
  paths = compilePaths(compileFacts),
): ExaminedDirectories {
  const isMacro = ({ cause, detail = '' }: SharingObstacle) =>
    cause === 'argument' && compileFacts.invocation.mode === 'object' && definedMacro(detail)
  const obstacles = [...commonObstacles(compileFacts, paths)]
  const mayMove = obstacles.length === 0
  const movable: string[] = []
  const relaxed: string[] = []
  for (const directory of candidates(compileFacts, paths)) {
    const isOwn = isBelow(compileFacts.cwd, directory) || !(isInstalled(`${directory}/`) || MEANINGFUL.test(directory))
    let isFree = mayMove
    let isRelaxed = mayMove
    for (const obstacle of obstaclesOf(directory, compileFacts, paths)) {
      if (!isMacro(obstacle)) {
        isFree = false
        isRelaxed &&= isOwn && mayBeWaived({ ...obstacle, directory }, compileFacts, paths)
      }
      if (isOwn) obstacles.push({ ...obstacle, directory })
      else if (!isFree) break
    }
    if (isFree) movable.push(directory)
    if (isRelaxed) relaxed.push(directory)
  }
  return { movable, relaxed, obstacles }
}

/** Whether an obstacle is that the code may get at a path. */
export function isFileNaming({ cause }: SharingObstacle): boolean {
  return cause === 'file-macro' || cause === 'function-name'
}

function mayBeWaived(obstacle: SharingObstacle, compileFacts: DirectoryFacts, paths: CompilePaths): boolean {
  const { invocation, naming, sharesDebugInfo } = compileFacts
  const { language, extraOutputs } = invocation
  // Preprocessed text does not show what a precompiled header holds.
  if (paths.precompiled().length > 0) return false
  // A debugger would look for a `.dwo` in the old directory.
  if (obstacle.cause === 'debug-info') return sharesDebugInfo && extraOutputs.length === 0
  if (!isFileNaming(obstacle) || isAssembly(language) || hasPreprocessedSource(invocation)) return false
  // In diagnostics, the path of a `#line` looks like an input's, but does not move.
  const isInLine = naming.linePaths?.some((path) => path.includes(obstacle.directory ?? ''))
  return !isInLine && isProved(compileFacts, 'fileNames')
}

export type CompilePaths = ReturnType<typeof compilePaths>

/** The paths that a compile is given, and those that it may record. */
export function compilePaths(compileFacts: DirectoryFacts) {
  const { invocation, cwd, tree, outputs, layoutOf } = compileFacts
  const { source, options } = invocation
  const { searched, hasDwarf } = pathOptions(options)
  const lists = includeLists(compileFacts, [source, ...searched])
  const named = [source, ...searched, ...lists.flatMap(({ paths }) => paths)]
  const opened = compileFacts.openedPaths()
  const withParents = [...named, ...outputs]
    .map((path) => inFolder(cwd, path))
    .concat(opened)
    .filter((path) => !path.startsWith('/usr/') && path.includes('/..'))
  const precompiled = lazy(() => Tree.of(tree).nonHeaders.filter(({ path }) => isPrecompiledName(path)))
  // A compiler keeps a path as it is spelt, but gcc may resolve that of a system header.
  const inMacros = opened.concat(
    compileFacts.naming.linePaths ?? [],
    named.filter((path) => path.startsWith('/') && tidyPath(path) !== path),
    withParents.map((path) => posix.resolve(path)),
    tree.links.length > 0 ? tree.files.map(({ path }) => path) : [],
  )
  const inDebugInfo = hasDwarf
    ? [
        cwd,
        ...outputs.filter((path) => /^\/.*\.dwo$/.test(path)),
        ...precompiled().flatMap((file) => layoutOf?.(file)?.cwd ?? []),
        ...inMacros,
      ]
    : []
  const [debugNames, macroNames] = [mappedNames(compileFacts, 'debug'), mappedNames(compileFacts, 'macro')]
  const relative = [...named, ...outputs].filter((path) => path.indexOf('/') > 0)
  /** Whether all slashes of an argument are those of a relative path, as in `-I../src`. It then names no directory. */
  const isRelative = (arg: string) =>
    relative.some((path) => arg.endsWith(path) && arg.indexOf('/') > arg.length - path.length)
  return {
    searched,
    named,
    relative,
    isRelative,
    opened,
    withParents,
    lists,
    precompiled,
    inMacros,
    inDebugInfo,
    debugNames,
    macroNames,
  }
}

/** The directories that the user maps and, outside those, the ones that the call names. Their order does not depend on their paths. */
function candidates(
  { invocation, cwd, compiler, outputs, tree }: DirectoryFacts,
  paths: CompilePaths,
): readonly string[] {
  const mapped = mappedFolders(invocation).filter((folder) => posix.resolve(folder) === folder)
  const source = resolved(cwd, invocation.source)
  const isFile = (path: string) => !tree.folders.includes(path) && tree.files.some((file) => file.path === path)
  const all = [
    ...mapped,
    cwd,
    ...[source, ...outputs, ...paths.lists.flatMap((list) => list.paths)].map((path) => folderOf(resolved(cwd, path))),
    ...paths.searched.map((path) => (isFile(path) ? folderOf(resolved(cwd, path)) : resolved(cwd, path))),
    folderOf(folderOf(resolved(cwd, compiler))),
    ...parentsReached(paths.withParents),
    ...pathOptions(invocation.options).ofLinker.map((path) => resolved(cwd, path)),
  ]
  const build = outermost(all.filter((directory) => isBelow(cwd, directory) && !isBelow(source, directory)))
  return [...new Set([...build, ...mapped, ...outermost(all)])]
}

function* commonObstacles(compileFacts: DirectoryFacts, paths: CompilePaths): Generator<SharingObstacle> {
  const { invocation, cwd, env, target = '', naming, layoutOf } = compileFacts
  const { options, mode, args, extraOutputs, extraInputs, precompiled } = invocation
  const unproved = pathOptions(options).doubtful.filter(
    (each) => !(isLiteral(each) && isProved(compileFacts, 'literalOptions')),
  )
  for (const option of unproved) yield { cause: 'option', detail: option.args.join(' ') }
  const optimizes = (args.findLast((arg) => arg.startsWith('-O')) ?? '-O0') !== '-O0'
  const variesDwoId = optimizes && FAMILIES[invocation.family].outputs.variesDwoId
  if (variesDwoId && extraOutputs.some((path) => path.endsWith('.dwo')))
    yield { cause: 'option', detail: '-gsplit-dwarf' }
  const extra =
    extraOutputs.find((path) => !path.endsWith('.dwo')) ?? extraInputs.find((path) => !precompiled.includes(path))
  if (extra !== undefined && unproved.length === 0) yield { cause: 'option', detail: extra }
  if (mode !== 'object' && mode !== 'precompile')
    yield { cause: 'option', detail: mode === 'assembly' ? '-S' : undefined }
  // CodeView records the command line, and hashes its records.
  if (!isMovableLanguage(compileFacts) || (paths.inDebugInfo.length > 0 && writesCodeView(args, target)))
    yield { cause: 'language' }
  if (resolved(cwd, cwd) !== cwd || naming.computesLinePath) yield { cause: 'path' }
  for (const variable of env)
    if (variable.includes('PATH=')) yield { cause: 'variable', detail: variable.split('=')[0] }
  for (const file of paths.precompiled()) {
    // gcc does not compare it with the header beside it, so it may define macros that the scan has not seen.
    const isScanned = layoutOf?.(file)?.naming.every((use) => namingUses(naming).includes(use))
    if (file.madeBy === undefined || !isScanned || !isProved(compileFacts, 'literalOptions'))
      yield { cause: 'precompiled-header', detail: file.path }
  }
}

function* obstaclesOf(
  directory: string,
  compileFacts: DirectoryFacts,
  paths: CompilePaths,
): Generator<SharingObstacle> {
  const { invocation, cwd, compiler, env, outputs, tree, naming } = compileFacts
  const { options, language } = invocation
  const holds = (path: string) => belowRoot(path, directory) !== undefined
  const named = [compiler, ...paths.named]
  if (!SPELT_LITERALLY.test(directory) || MEANINGFUL.test(directory)) yield { cause: 'path' }
  if (paths.inDebugInfo.some((path) => holds(path) && paths.debugNames(path).length === 0))
    yield { cause: 'debug-info' }
  if (namesFiles(options, naming) && (!holds(cwd) || named.some(holds)) && paths.inMacros.some(holds)) {
    if (paths.inMacros.some((path) => holds(path) && paths.macroNames(path).length === 0)) yield { cause: 'file-macro' }
    const isMapped = isProved(compileFacts, namesFunctions(compileFacts) ? 'functionNames' : 'fileNames')
    if (!isMapped || hasUnmappedFunctionNames(compileFacts)) yield { cause: 'function-name' }
  }
  for (const variable of env)
    if (variable.includes(directory)) yield { cause: 'variable', detail: variable.split('=')[0] }
  for (const path of [...named, ...outputs]) if (path.startsWith('=')) yield { cause: 'path', detail: path }
  const ruleArgs = invocation.dependency?.args.filter((arg) => !paths.isRelative(arg) && !outputs.includes(arg))
  const target = ruleNameWith(ruleArgs, directory)
  if (target !== undefined) yield { cause: 'path', detail: target }
  for (const { option, detail, map } of pathOptions(options).withSlash) {
    const isNamed = map ? map.to.startsWith(directory) : detail.includes(directory)
    if (isNamed && (pathOf(option) ?? linkerDirectory(option)) === undefined) yield { cause: 'argument', detail }
    // Such a source names files in directives of its own, which the maps change too.
    const isMapped = map && (directory.startsWith(map.from) || map.from.includes(directory))
    if (isMapped && (isAssembly(language) || hasPreprocessedSource(invocation))) yield { cause: 'language' }
  }
  const link = tree.links.find((each) => mayCross(each, directory))
  if (link !== undefined) yield { cause: 'symlink', detail: link.path }
  if (holds(cwd) && mayResolveRelativePaths(compileFacts)) yield { cause: 'path' }
}

/**
 * Options that record a path in full or not at all, though perhaps compressed or in a `.dwo`. Earlier versions do not look
 * there, so these have no `paths` in the allowlist, and their keys keep the project root.
 */
const LITERAL_OPTIONS = [
  /^-g(?:split-dwarf(?:=split)?|z(?:=(?:none|zlib|zstd))?|line-tables-only|mlt|lldb)$/,
  /^-f(?:no-)?sanitize=(?:(?:address|undefined|thread|leak|memory|vptr|function)(?:,|$))+$/,
  /^-f(?:no-)?sanitize-(?:address-use-after-scope$|(?:recover|trap)(?:=|$))/,
  /^-fpch-instantiate-templates$|^-include-pch |^-Xclang -(?:include|include-pch|emit-pch|fno-pch-timestamp)(?: |$)/,
]

const pathOptions = oncePerObject((options: readonly ClassifiedOption[]) => ({
  searched: options.flatMap((option) => pathOf(option) ?? []),
  hasDwarf: hasDebugInfo(options) || options.some((option) => option.args[0]?.startsWith('-g') && isLiteral(option)),
  ofLinker: options.flatMap((option) => linkerDirectory(option) ?? []),
  /** Those that may hide a path in the result. Only compiles without a link move, so the linker's cannot. */
  doubtful: options.filter(
    ({ stage, paths, args }) =>
      stage !== 'link' && paths === undefined && prefixMap(args[0] ?? '')?.to.includes('=') !== false,
  ),
  /** Those that may name a directory or map one. */
  withSlash: options
    .map((option) => ({ option, detail: option.args.join(' '), map: prefixMap(option.args.join(' ')) }))
    .filter(({ detail, map }) => map !== undefined || detail.includes('/')),
}))

/** A directory of libraries. A compile at most warns that the option is unused. */
function linkerDirectory({ stage, args }: ClassifiedOption): string | undefined {
  return stage === 'link' ? /^(?:-L|-Wl,-rpath(?:-link)?[,=])(\/[^,:]*)$/.exec(args.join(''))?.[1] : undefined
}

function isLiteral({ args, paths }: ClassifiedOption): boolean {
  return paths === undefined && LITERAL_OPTIONS.some((pattern) => pattern.test(args.join(' ')))
}

function pathOf(option: ClassifiedOption): string | undefined {
  return (
    option.path ??
    (isLiteral(option) && option.args.some((arg) => arg.startsWith('-include')) ? option.args.at(-1) : undefined)
  )
}

/** Paths in which compilers escape nothing but spaces. */
const SPELT_LITERALLY = /^\/[\p{L}\p{M}\p{N}_/.+@~ -]+$/u
/** The system's directories, and names that clang interprets. */
const MEANINGFUL = /^\/usr(?:\/|$)|\.(?:sdk|framework)/

/** Whether one of two paths is, or lies in, the other. */
export function overlaps(one: string, other: string): boolean {
  return belowRoot(one, other) !== undefined || belowRoot(other, one) !== undefined
}

/** `posix.resolve`, which is slow even for the usual path that needs no change. */
function resolved(cwd: string, path: string): string {
  const joined = path.startsWith('/') ? path : `${cwd}/${path}`
  return /^[^/]|\/(?:[./]|$)/.test(joined) ? posix.resolve(cwd, path) : joined
}

function outermost(directories: readonly string[]): readonly string[] {
  const all = [...new Set(directories)].filter((directory) => directory !== '/')
  return all.filter((directory) => !all.some((other) => belowRoot(directory, other)))
}

/** Where each `..` leads. */
function parentsReached(paths: readonly string[]): readonly string[] {
  const prefixes = new Set<string>()
  for (const path of paths) {
    for (let at = path.indexOf('/..'); at !== -1; at = path.indexOf('/..', at + 1)) prefixes.add(path.slice(0, at + 3))
  }
  return [...prefixes].map((prefix) => posix.resolve(prefix))
}

/** Whether a symlink may lead into or out of a directory. */
function mayCross({ path, target }: TreeLink, directory: string): boolean {
  if (belowRoot(path, directory)) return target.startsWith('/') || target.includes('..') || target === '.'
  return overlaps(path, directory) || overlaps(posix.resolve(path, '..', target), directory)
}
