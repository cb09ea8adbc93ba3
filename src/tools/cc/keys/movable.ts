import { posix } from 'node:path'
import type { InputTree, TreeFile } from '../../../action/input-tree.ts'
import { Tree } from '../../../action/tree.ts'
import { oncePerObject } from '../../../base/collections/memoize.ts'
import { inFolder, isPrecompiledName } from '../../../base/paths/file-name.ts'
import { mayTargetMsvc } from '../../../toolchain/targets.ts'
import { belowRoot } from '../../shared/path-map.ts'
import type { ClassifiedOption, CompileInvocation } from '../calls/invocation.ts'
import { LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import type { PrecompiledOrigin } from './precompiled-headers.ts'
import type { ProjectLocation } from './project-location.ts'

/** How the sources and headers of a compile depend on file names. */
export interface FileNaming {
  /** Whether `__FILE__` or similar may be expanded other than by `assert`. */
  readonly namesFiles: boolean
  /** False if that is surely not through a function's full name. */
  readonly namesFunctions?: boolean
  /** Whether a file includes another by its absolute path. */
  readonly includesByPath?: boolean
  /** The absolute paths in `#line` directives. They do not move, but prefix maps apply to them. */
  readonly linePaths?: readonly string[]
  /** Whether a `#line` may take its path from a macro. */
  readonly computesLinePath?: boolean
  /** Whether a project header declares itself a system header. */
  readonly marksSystem: boolean
}

/** The ways of naming files that a precompiled header passes on to its users. */
export function namingUses(naming: FileNaming): readonly string[] {
  return (['namesFiles', 'namesFunctions'] as const).filter((use) => naming[use])
}

/** The facts about a compile that decide whether it is movable. */
export interface CompileFacts {
  readonly invocation: CompileInvocation
  readonly cwd: string
  /** The compiler as it was invoked. */
  readonly compiler: string
  /** The compiler's default target. */
  readonly target?: string
  /** The environment variables sent to workers, as `NAME=value`. */
  readonly env: readonly string[]
  /** The output paths. */
  readonly outputs: readonly string[]
  readonly tree: Pick<InputTree, 'files' | 'folders'>
  readonly naming: FileNaming
  /** Whether the user accepts debug information that names another checkout's directory. */
  readonly sharesDebugInfo: boolean
}

/** What else decides whether its directories may move independently. */
export interface DirectoryFacts extends CompileFacts {
  readonly tree: Pick<InputTree, 'files' | 'folders' | 'links'>
  /** The absolute paths by which the compiler may open its inputs, including `..` and symlinks. */
  readonly openedPaths: () => readonly string[]
  /** For each of them, the longest relative name by which it may be included. */
  readonly openedNames?: (() => readonly string[]) | undefined
  readonly contents?: (index: number) => Uint8Array | undefined
  /** The compiler's major version; for clang, that of LLVM. */
  readonly major?: number | undefined
  /** The layout of the compile that made a precompiled header. */
  readonly layoutOf?: (header: TreeFile) => PrecompiledOrigin['layout']
}

/**
 * The project root, if the compile is movable: moving the project changes nothing in the result except literal
 * occurrences of the root's path. A dependence on the path's length, a part of it or its hash cannot be detected in an
 * object, so only options known to have none are accepted.
 */
export function movableRoot(compileFacts: CompileFacts): string | undefined {
  const { invocation, cwd, tree, naming, sharesDebugInfo } = compileFacts
  const { source, options } = invocation
  const mapped = mappedFolders(invocation)
  // The usual obstacle needs no look at the headers: every root holds the source, whose absolute path is recorded.
  const isRecorded = naming.namesFiles || (!sharesDebugInfo && hasDebugInfo(options))
  if (isRecorded && mapped.length === 0 && source === tree.files[0]?.path) return undefined
  const root = treeRoot(cwd, tree, mapped)
  return root !== undefined && isMovable(compileFacts, root) ? root : undefined
}

function isMovable(compileFacts: CompileFacts, root: string): boolean {
  const { invocation, cwd, compiler, env, outputs, naming, sharesDebugInfo } = compileFacts
  const { source, options, family } = invocation
  if (!isMovableKind(compileFacts) || naming.computesLinePath) return false
  if (belowRoot(compiler, root) !== undefined || env.some((variable) => variable.includes(root))) return false
  if (!outputs.every((name) => staysInside(name, { cwd, root }))) return false
  const paths = [source, ...options.flatMap(({ path }) => path ?? [])]
  if (!paths.every((path) => staysInside(path, { cwd, root }))) return false
  if (!options.every((option) => isKnown(option, root) || isIgnored(option, invocation))) return false
  if (ruleNameWith(invocation.dependency?.args, root) !== undefined) return false

  const namesRoot = paths.some((path) => path.startsWith(root))
  if (mayResolveRelativePaths(compileFacts)) return false
  const maps = prefixMaps(options)
  if (maps.length > 0 && naming.linePaths?.some((path) => path.startsWith(root))) return false
  // Mapping a prefix of the root leaves the rest of the root's path in the output.
  if (maps.some(({ from }) => root.startsWith(from) && from !== root)) return false
  const mapped = (...kinds: readonly string[]) =>
    maps.some(({ kind, from }) => kinds.includes(kind) && (from === root || (from === `${root}/` && cwd !== root)))
  const names = namesFiles(options, naming)
  if (names && namesRoot && !(FAMILIES[family].outputs.mapsAllFileNames && mapped('file', 'macro'))) return false
  if (sharesDebugInfo || !hasDebugInfo(options)) return true
  const placed = options.some(({ args: [arg = ''] }) => COMPILATION_FOLDER.test(arg))
  return mapped('file', 'debug') || (placed && !namesRoot)
}

/** Whether an option is for the linker, and the driver passes over it in silence. */
function isIgnored({ args: [arg = ''] }: ClassifiedOption, { family, mode }: CompileInvocation): boolean {
  return mode === 'object' && !FAMILIES[family].driver.warnsOfUnusedOptions && isLinkerOption(arg)
}

/** Unlike `-static` and others, these do not change what the driver tells the compiler. */
export function isLinkerOption(arg: string): boolean {
  return /^-(?:l|L|Wl,|Xlinker$)/.test(arg)
}

/** Whether a compile's mode, language and target allow its project root to move. */
function isMovableKind(compileFacts: CompileFacts): boolean {
  const { extraOutputs, extraInputs, mode } = compileFacts.invocation
  return mode !== 'dependencies' && extraOutputs.length + extraInputs.length === 0 && isMovableLanguage(compileFacts)
}

export function isMovableLanguage({ invocation, target = '' }: CompileFacts): boolean {
  const { source } = invocation
  // The GNU runtimes of Objective-C record the source's path, and no prefix map applies to it.
  if (LANGUAGES[invocation.language].objectiveC) return false
  // Microsoft's ABI names anonymous namespaces after a hash of the source's path.
  return !(LANGUAGES[invocation.language].cxx && source.startsWith('/') && mayTargetMsvc(target, invocation.args))
}

/** Whether a header with a relative path may be called by its absolute one, depending on the length of that. */
export function mayResolveRelativePaths({ invocation: { family, source, options }, naming }: CompileFacts): boolean {
  if (!FAMILIES[family].includes.shortensSystemPaths) return false
  const relative = options.filter(({ path }) => path !== undefined && !path.startsWith('/'))
  if (relative.length === 0 && source.startsWith('/')) return false
  return naming.marksSystem || options.some(({ paths, path }) => paths === 'system-headers' && !path?.startsWith('/'))
}

/** Whether the names of a call's directories reach its outputs only as they are spelt, where they can be replaced. */
export function recordsNamesLiterally(
  { mode, options, extraOutputs, extraInputs }: CompileInvocation,
  naming: FileNaming,
): boolean {
  if (extraOutputs.length + extraInputs.length > 0) return false
  if (mode === 'dependencies') return true
  // The compiler may compute with `__FILE__`, and split a long string over several lines of assembly.
  if (mode === 'assembly' || namesFiles(options, naming)) return false
  return options.every((option) => option.stage === 'link' || isKnown(option, NO_PATH))
}

/** No argument contains it. */
const NO_PATH = '\0'

/** Whether the source or a macro on the command line may expand a file's name. */
export function namesFiles(options: readonly ClassifiedOption[], naming: FileNaming): boolean {
  return naming.namesFiles || macrosNameFiles(options)
}

const macrosNameFiles = oncePerObject((options: readonly ClassifiedOption[]) =>
  options.some(({ args }) => args.some((arg) => NAMES_FILES.test(arg))),
)

export const prefixMaps = oncePerObject((options: readonly ClassifiedOption[]) =>
  options.flatMap(({ args: [arg = ''] }) => prefixMap(arg) ?? []),
)

/** Parses an option such as `-ffile-prefix-map=/home/ada/project=.`. */
export function prefixMap(arg: string): { kind: string; from: string; to: string } | undefined {
  const [, kind, from, to] = PREFIX_MAP.exec(arg) ?? []
  return kind === undefined || from === undefined || to === undefined ? undefined : { kind, from, to }
}

/** The absolute directories that prefix map options rename. */
export function mappedFolders({ options }: Pick<CompileInvocation, 'options'>): readonly string[] {
  return prefixMaps(options).flatMap(({ from }) => (from.startsWith('/') ? (/^.+(?=\/$)/.exec(from)?.[0] ?? from) : []))
}

const PREFIX_MAP = /^-f(file|debug|macro)-prefix-map=([^=]*)=(.*)$/s
const COMPILATION_FOLDER = /^-f(?:file|debug)-compilation-dir=/
const NAMES_FILES = /__(?:BASE_)?FILE__|source_location|__builtin_FILE|__PRETTY_FUNCTION__|_FUNCSIG/

/** A name in the dependency options, such as a target, with `directory` after its beginning. A move would leave it as it is. */
export function ruleNameWith(args: readonly string[] | undefined, directory: string): string | undefined {
  return args?.flatMap((arg) => arg.split(' ')).find((name) => name.lastIndexOf(directory) > 0)
}

/** Whether a path is safe to move: it stays inside the project, or is absolute and independent of the root. */
function staysInside(path: string, { cwd, root }: ProjectLocation): boolean {
  if (path.startsWith('=') || path.lastIndexOf(root) > 0) return false
  const isOfMachine = path.startsWith('/') && !path.startsWith(root)
  return isOfMachine || belowRoot(posix.normalize(inFolder(cwd, path)), root) !== undefined
}

/** Whether an option is known to have the same effect wherever `root` lies. */
function isKnown({ args, paths, path }: ClassifiedOption, root: string): boolean {
  // clang takes a version and a name from the last `*.sdk` in a sysroot's path, which must not be in the part that moves.
  if (path !== undefined) return !(path.startsWith(root) && root.includes('.sdk'))
  const map = prefixMap(args[0] ?? '')
  if (map !== undefined) return !map.to.includes(root)
  return paths === 'none' && !args.some((each) => each.includes(root))
}

/** Whether the options ask for debug information. */
export const hasDebugInfo = oncePerObject((options: readonly ClassifiedOption[]): boolean => {
  const level = options.findLast(({ args: [arg = ''] }) => DEBUG_LEVEL.test(arg))?.args[0]
  return level !== undefined && !level.endsWith('0')
})

const DEBUG_LEVEL = /^-g(?:gdb)?[0-3]?$|^-gdwarf(?:-[2-5])?$/

/**
 * The directory that moves as a whole when a project is checked out elsewhere: the deepest one that contains the
 * working directory, the inputs and the further paths in `named`, ignoring those in shared locations. Undefined if
 * there is none, or if an input depends on its location.
 */
export function treeRoot(
  cwd: string,
  parts: Pick<InputTree, 'files' | 'folders'>,
  named: readonly string[],
): string | undefined {
  const { files, folders, directories, nonHeaders } = Tree.of(parts)
  const [source] = files
  if (source === undefined || posix.resolve(cwd) !== cwd) return undefined
  let root = common(cwd, source.path)
  const gather = (path: string) => {
    if (belowRoot(path, root) !== undefined) return
    const ancestor = common(root, path)
    if (!SHARED_FOLDER.test(ancestor)) root = ancestor
  }
  // A precompiled header contains the paths of its sources and is valid only at that location.
  if (nonHeaders.some(({ path }) => isPrecompiledName(path))) return undefined
  for (const path of directories) gather(path)
  for (const path of folders) gather(path)
  for (const path of named) gather(path)
  return root === '' || belowRoot(root, '/usr') !== undefined || !PLAIN.test(root) ? undefined : root
}

/** Paths that compilers write into dependency files unescaped, and that contain no delimiter. */
const PLAIN = /^[\w/.+@~-]+$/

/** The deepest directory that contains both paths; `''` for the file system root. */
function common(a: string, b: string): string {
  let end = 0
  for (let at = 0; ; at += 1) {
    const [one, other] = [a.charCodeAt(at), b.charCodeAt(at)]
    const ends = (Number.isNaN(one) || one === SLASH) && (Number.isNaN(other) || other === SLASH)
    if (ends) end = at
    if (one !== other || Number.isNaN(one)) return a.slice(0, end)
  }
}

const SLASH = 47

/** Directories that are too general to be a project root, such as `/`, `/tmp` or `/home/ada`. */
const SHARED_FOLDER = /^(?:\/[^/]+)?$|^\/(?:home|Users|usr|var|mnt|media|run|opt)\/[^/]+$/
