import { delimiter, join, resolve } from 'node:path'
import { parseSwitch } from '../../base/data/switches.ts'
import { DEFAULT_PATH, PRELOAD_VARIABLE } from '../../base/launcher/launcher-constants.ts'
import { programName } from '../../base/programs/program-name.ts'
import { isOtherTool } from '../../base/programs/tool-names.ts'
import { MADE_BY_PEERS } from '../../toolchain/targets.ts'
import { buildTools, isFollowable, isRunByTool } from './build-tools.ts'
import { ccachePrefix, isOtherTree, launcherVariables, takesLauncher } from './cmake-launcher.ts'
import { type CompilersFolder, mirrorsIn } from './compilers-folder.ts'
import { isShellSafe } from './compilers-root.ts'
import { findProgram } from './programs-in-path.ts'

export interface BuildCommand {
  readonly words: readonly string[]
  readonly env: NodeJS.ProcessEnv
}

export interface CommandInFolder extends BuildCommand {
  readonly cwd: string
}

export interface RoutedBuild extends BuildCommand {
  /** Whether compilers that are called by absolute path are intercepted too. */
  readonly catchesPaths: boolean
  /** The `hgbuild` in this build's tree of wrappers. */
  readonly hgbuild: string
}

export interface RoutedBuildInit {
  readonly stateDirectory: string
  /** The build's ID. */
  readonly build: string
  readonly cwd: string
  /** Whether `nice` and `cmake` get wrappers too. False on Windows. */
  readonly native: boolean
}

/** Rewrites a build's command and environment so that its compiles go through the launcher to this node. */
export function routedBuild(compilers: CompilersFolder, command: BuildCommand, init: RoutedBuildInit): RoutedBuild {
  const { env } = command
  const pathName =
    Object.keys(env).find((name) => process.platform === 'win32' && name.toUpperCase() === 'PATH') ?? 'PATH'
  const path = env[pathName] ?? DEFAULT_PATH
  // Neither PATH nor the preload library leads to the wrapper of a program that the command itself names by its path.
  const [program = '', ...args] = command.words
  const wrapper = isOtherTool(program) ? compilers.wrapper(resolve(init.cwd, program)) : undefined
  const given = wrapper !== undefined && program.includes('/') ? { words: [wrapper, ...args], env } : command
  const caught = byPreload(compilers, given, init, path)
  const routed = caught ?? byNames(compilers, given, init, path)
  if (outgrowsCmd(path, routed.path)) throw new Error(`PATH would be longer than ${CMD_VARIABLE_MAX} characters`)
  return {
    words: routed.words,
    catchesPaths: caught !== undefined,
    hgbuild: routed.hgbuild,
    env: {
      ...routed.env,
      ...forOtherCaches(env),
      [pathName]: routed.path,
      HG_HOME: init.stateDirectory,
      HG_BUILD: init.build,
      HG_NODE_STARTED: '1', // Starting a node was already attempted, so no compile needs to try again.
    },
  }
}

/** Keeps ccache and sccache from giving the objects of compatible compilers to builds that did not opt in. */
function forOtherCaches(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const choice = parseSwitch(env['HG_COMPATIBLE'])
  if (choice === undefined) return {}
  // Without either option the node's setting decides, so `--no-compatible` needs entries of its own too.
  // Version 0.3 stored objects of other versions of LLVM under `compatible-on`.
  const SCCACHE_C_CUSTOM_CACHE_BUSTER = `${env['SCCACHE_C_CUSTOM_CACHE_BUSTER'] ?? ''}compatible-${choice ? 'same-llvm' : 'off'}`
  return { SCCACHE_C_CUSTOM_CACHE_BUSTER, ...(choice && { CCACHE_READONLY: '1' }) }
}

interface Routed extends BuildCommand {
  readonly path: string
  readonly hgbuild: string
}

/**
 * Routes compiles by preloading our library into the build tools. This catches compilers under any name or path, and
 * the build sees and records the same paths as without hgbuild. Undefined if preloading is not possible.
 */
function byPreload(
  compilers: CompilersFolder,
  { words, env }: BuildCommand,
  { cwd }: RoutedBuildInit,
  path: string,
): Routed | undefined {
  if (!compilers.hasPreload) return undefined
  const wrappedPath = compilers.prepare(path, { withPreload: true })
  const preload = compilers.preload(buildTools(path), wrappedPath, namedCompilers({ words, env }))
  const callers = CALL_COMPILERS.map((name) => findProgram(name, path)).filter((file) => file !== undefined)
  if (preload === undefined || !callers.every((file) => preload.tools.has(file))) return undefined
  const [program = ''] = words
  const hgbuild = hgbuildIn(wrappedPath)
  const common = { ...env, ...ccachePrefix(env, path, hgbuild), [PRELOAD_VARIABLE]: preload.library }
  // With `--target`, the build calls `hgbuild` by name.
  const needsOurs = env[MADE_BY_PEERS] !== undefined || findProgram('hgbuild', path) === undefined
  const joined = (entries: readonly string[]) => entries.slice(needsOurs ? 0 : 1).join(delimiter)
  if (!isRunByTool(program, preload.tools, { path, cwd }) && !isFollowable(words, { path, cwd }))
    return { words, env: common, path: joined(wrappedPath.split(delimiter)), hgbuild }
  const own = env['LD_PRELOAD']
  const LD_PRELOAD = own === undefined ? preload.library : `${own}:${preload.library}`
  return { words, env: { ...common, LD_PRELOAD }, path: joined(withoutMirrors(wrappedPath)), hgbuild }
}

function withoutMirrors(wrappedPath: string): readonly string[] {
  const mirrors = new Set(mirrorsIn(wrappedPath).values())
  return wrappedPath.split(delimiter).filter((entry) => !mirrors.has(entry))
}

/**
 * Programs that start compilers in a CMake build. If one cannot load the library (a PyPI script), compiles bypass it.
 */
const CALL_COMPILERS = ['sh', 'cmake', 'make', 'gmake', 'ninja', 'nice']

/** The compilers named in the command's arguments and environment, which may be outside PATH. */
export function namedCompilers({ words, env }: BuildCommand): readonly string[] {
  const named: string[] = []
  const note = (word: string) => {
    named.push(BEHIND_SCCACHE.exec(word)?.[1] ?? word)
    return undefined
  }
  rewriteArguments(words, note)
  rewriteEnvironment(env, note)
  // A tool may also be an option's value, or an item of a CMake list.
  return [...named, ...words.flatMap((word) => word.split(/[=;]/)).filter(isOtherTool)]
}

const BEHIND_SCCACHE = /^\s*(?:\S*\/)?sccache[\s;]+([^\s;]+)/

/** Routes compiles without preloading: puts wrappers in PATH and substitutes them for absolute compiler paths. */
function byNames(
  compilers: CompilersFolder,
  { words, env }: BuildCommand,
  { cwd, native }: RoutedBuildInit,
  path: string,
): Routed {
  const withNice = native && takesLauncher(env, path)
  const wrappedPath = compilers.prepare(path, { withNice })
  const hgbuild = hgbuildIn(wrappedPath)
  const isNewTree = native && !isOtherTree(words, cwd)
  const forCmake = withNice && isNewTree ? launcherVariables(env) : {}
  const forCcache = isNewTree ? ccachePrefix(env, path, hgbuild) : {}
  const wrapper = (compiler: string) =>
    recordsCompilers(words, native) ? undefined : asCommandArgument(compilers.wrapper(compiler), compiler)
  // cmake may be called by absolute path, bypassing its wrapper, and must not find the mirrors in PATH.
  const isCmake = native && programName(words[0] ?? '') === 'cmake'
  return {
    words: rewriteArguments(words, wrapper),
    env: { ...rewriteEnvironment(env, wrapper), ...forCmake, ...forCcache },
    path: isCmake ? withoutMirrors(wrappedPath).join(delimiter) : wrappedPath,
    hgbuild,
  }
}

/** A wrapper's path as it may replace `compiler` in a command. Undefined if that would add quoting or be too long: the compile then stays local. */
export function asCommandArgument(
  wrapper: string | undefined,
  compiler: string,
  platform: NodeJS.Platform = process.platform,
): string | undefined {
  if (wrapper === undefined || (isShellSafe(compiler, platform) && !isShellSafe(wrapper, platform))) return undefined
  if (platform === 'win32' && wrapper.length > WINDOWS_PATH_MAX) return undefined
  // The shell of MSYS2 and Git for Windows drops backslashes.
  return platform === 'win32' && !compiler.includes('\\') ? wrapper.replaceAll('\\', '/') : wrapper
}

/** The longest program path that CreateProcess accepts. */
const WINDOWS_PATH_MAX = 259
/** cmd.exe ignores a longer variable, and then finds no program at all. */
const CMD_VARIABLE_MAX = 8191

/** Whether adding the wrappers pushes PATH over the limit of cmd.exe. */
export function outgrowsCmd(path: string, wrappedPath: string, platform: NodeJS.Platform = process.platform): boolean {
  return platform === 'win32' && path.length <= CMD_VARIABLE_MAX && wrappedPath.length > CMD_VARIABLE_MAX
}

function hgbuildIn(wrappedPath: string): string {
  const [folder = ''] = wrappedPath.split(delimiter)
  return join(folder, 'hgbuild')
}

/**
 * Whether a command may record a value such as `CC=/usr/bin/gcc` in installed files, as configure scripts do. If so,
 * the value is left alone and those compiles stay local. Build tools get the wrapper instead, and so does CMake on
 * Windows, where the `nice` launcher is not used.
 */
function recordsCompilers([program = '']: readonly string[], native: boolean): boolean {
  if (programName(program) === 'cmake') return native
  return !BUILDERS.test(programName(program))
}

const BUILDERS = /^(?:(?:g|b|re|mingw32-)?make|ninja(?:-build)?|samu)$/

/** Variables that select a build's compilers, in the environment or as `VAR=value` arguments. */
const COMPILER_VARIABLES: ReadonlySet<string> = new Set([
  'CC',
  'CXX',
  'HOSTCC',
  'HOSTCXX',
  'BUILD_CC',
  'BUILD_CXX',
  'CC_FOR_BUILD',
  'CXX_FOR_BUILD',
  'CMAKE_C_COMPILER',
  'CMAKE_CXX_COMPILER',
])

/** Returns the wrapper for a compiler given by absolute path, if there is one. */
type Wrapper = (compiler: string) => string | undefined

/** Replaces absolute compiler paths in the environment with wrappers, since PATH alone would not catch them. */
export function rewriteEnvironment(env: NodeJS.ProcessEnv, wrapper: Wrapper): NodeJS.ProcessEnv {
  const entries = Object.entries(env).map(([name, value]) =>
    value !== undefined && COMPILER_VARIABLES.has(name) ? [name, rewriteValue(value, wrapper)] : [name, value],
  )
  return Object.fromEntries(entries)
}

/** Does the same for arguments such as `CC=/usr/bin/gcc` and `-DCMAKE_C_COMPILER=/usr/bin/gcc`. */
export function rewriteArguments(args: readonly string[], wrapper: Wrapper): readonly string[] {
  return args.map((arg) => {
    const [, before, name, value] = ASSIGNMENT.exec(arg) ?? []
    if (before === undefined || name === undefined || value === undefined || !COMPILER_VARIABLES.has(name)) return arg
    return `${before}${rewriteValue(value, wrapper)}`
  })
}

/** `NAME=value`, make's `NAME:=value`, CMake's `-DNAME:TYPE=value`. */
const ASSIGNMENT = /^((?:-D)?([A-Z_]+)(?::[A-Z]*)?=)(.*)$/s

/** Rewrites a path that may be followed by options: `/usr/bin/gcc -m32`, or `/usr/bin/gcc;-m32` in CMake. */
function rewriteValue(value: string, wrapper: Wrapper): string {
  const whole = wrapper(value)
  if (whole !== undefined) return whole
  const [, space = '', first = '', rest = ''] = /^(\s*)([^\s;]+)([\s;].*)?$/s.exec(value) ?? []
  const replaced = first === value ? undefined : wrapper(first)
  return replaced === undefined ? value : `${space}${replaced}${rest}`
}
