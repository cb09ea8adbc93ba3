import { globSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { unseenLibraryLine } from '../cc/preloaded-library.ts'
import type { RoutedBuild } from '../wrappers/build-environment.ts'
import { buildFolders } from '../wrappers/cmake-launcher.ts'
import { isCompilerName } from '../wrappers/compiler-commands.ts'
import { SUMMARY_ADVICE } from './summary-advice.ts'

export interface MissedCompilesInit extends Pick<RoutedBuild, 'words' | 'env' | 'catchesPaths'> {
  readonly cwd: string
  /** The objects in it are the node's own. */
  readonly stateDirectory: string
  /** When the build began, in milliseconds since 1970. */
  readonly begunAt: number
  readonly durationMs: number
  /** The outputs of the links that the node has seen. With `-r`, they are objects. */
  readonly linked?: readonly string[]
}

/**
 * The hint for a build that wrote objects without sending any compile to the node. Undefined if there are no new
 * objects, or if another compiler cache may have supplied them.
 */
export function missedCompiles(build: MissedCompilesInit): string | undefined {
  const { words, env, cwd, catchesPaths } = build
  const ofCargo = missedCrates(build)
  if (ofCargo !== undefined) return ofCargo
  if ([...words, env['CC'], env['CXX'], env['PATH']].some((text) => OTHER_CACHE.test(text ?? ''))) return undefined
  for (const folder of buildFolders(words, cwd).toReversed()) {
    const object = findNewFile(folder, /\.(?:o|obj)$/, build)
    if (object === undefined) continue
    if (isBehindOtherCache(object, folder, build)) return undefined
    const { compiler, remedy, hasOtherCache } = readSetup(folder)
    if (hasOtherCache || (compiler !== undefined && OTHER_CACHE.test(realName(compiler)))) return undefined
    const preloaded = unseenLibraryLine(build)
    if (preloaded !== undefined) return preloaded
    return !catchesPaths && compiler !== undefined && isAbsolute(compiler) && isCompilerName(realName(compiler))
      ? `this build calls ${compiler} by absolute path, so no compiles went to the mesh; ${remedy}`
      : `this build wrote ${JSON.stringify(relative(cwd, object))} without the mesh; if gcc or clang compiled that, ${remedy}`
  }
  return undefined
}

/** PyTorch and Meson put ccache or sccache in front by themselves, and any script may. */
function isBehindOtherCache(object: string, top: string, { env, begunAt }: MissedCompilesInit): boolean {
  for (let path = object; path.length > top.length; path = dirname(path))
    if (OTHER_CACHE.test(textOf(join(dirname(path), 'build.ninja')) ?? '')) return true
  const { CCACHE_DIR, XDG_CACHE_HOME, HOME } = env
  const inHome = ['.ccache', '.cache/ccache', 'Library/Caches/ccache'].map((name) => HOME && join(HOME, name))
  const caches = CCACHE_DIR ? [CCACHE_DIR] : [XDG_CACHE_HOME && join(XDG_CACHE_HOME, 'ccache'), ...inHome]
  // ccache counts each call in one of these files.
  const counters = caches.flatMap((cwd) =>
    cwd ? globSync('{?,?/?}/stats', { cwd }).map((name) => join(cwd, name)) : [],
  )
  return counters.some((path) => (ifThere(() => statSync(path).mtimeMs) ?? 0) >= begunAt)
}

/** cargo's own dependency files are rewritten in every build, so only libraries and metadata show a compile. */
function missedCrates(build: MissedCompilesInit): string | undefined {
  const { words, env, cwd } = build
  const target = resolve(cwd, env['CARGO_TARGET_DIR'] ?? 'target')
  if (words.includes('clippy') || findNewFile(target, /\.r(?:lib|meta)$/, build) === undefined) return undefined
  const variable = ['RUSTC_WRAPPER', 'CARGO_BUILD_RUSTC_WRAPPER', 'RUSTC_WORKSPACE_WRAPPER'].find(
    (name) => env[name] && basename(env[name]) !== 'hgbuild',
  )
  return variable === undefined
    ? `cargo compiled crates without the mesh; ${SUMMARY_ADVICE['cargo-config']}`
    : `${env[variable]} hid cargo’s compiles from the mesh; ${SUMMARY_ADVICE['cargo-variable'](variable)}`
}

function readSetup(folder: string) {
  const cache = textOf(join(folder, 'CMakeCache.txt'))
  if (cache !== undefined) {
    return {
      compiler: CMAKE_COMPILER.exec(cache)?.[1],
      remedy: SUMMARY_ADVICE['cmake-launcher'],
      hasOtherCache: CMAKE_OTHER_LAUNCHER.test(cache),
    }
  }
  const makefiles = MAKEFILES.map((name) => textOf(join(folder, name))).join('\n')
  const [, variable = 'CC', compiler] = MAKE_COMPILER.exec(makefiles) ?? []
  return {
    compiler,
    // The compiler's bare name might lead to another one in PATH.
    remedy: SUMMARY_ADVICE['prefix-compiler'](variable, compiler ?? '/path/to/cc'),
    hasOtherCache: OTHER_CACHE.test(makefiles),
  }
}

const OTHER_CACHE = /\bs?ccache\b/
const CMAKE_COMPILER = /^CMAKE_(?:C|CXX)_COMPILER:\w+=(.+)$/m
const CMAKE_OTHER_LAUNCHER = /^CMAKE_\w+_COMPILER_LAUNCHER:\w+=./m
const MAKEFILES = ['GNUmakefile', 'makefile', 'Makefile', 'config.mk', 'config.mak']
const MAKE_COMPILER = /^[ \t]*(?:export[ \t]+)?(CC|CXX)[ \t]*[:?]{0,2}=[ \t]*(\/\S+)/m

/** A `gcc` may be a link to ccache. */
function realName(path: string): string {
  return basename(ifThere(() => realpathSync(path)) ?? '')
}

function realPath(path: string): string {
  return ifThere(() => realpathSync(path)) ?? path
}

function textOf(file: string): string | undefined {
  return ifThere(() => readFileSync(file, 'utf8'))
}

function findNewFile(top: string, names: RegExp, build: MissedCompilesInit): string | undefined {
  const { begunAt, durationMs, linked = [] } = build
  const linkedNames = new Set(linked.map((path) => basename(path)))
  // Either may be named through a symlink, and the search follows none.
  const stateDirectory = join(top, relative(realPath(top), realPath(build.stateDirectory)))
  const entriesMax = Math.min(ENTRIES_MAX, durationMs * ENTRIES_PER_BUILD_MS)
  const left = [top]
  let looked = 0
  for (let folder = left.pop(); folder !== undefined && looked < entriesMax; folder = left.pop()) {
    const entries = ifThere(() => readdirSync(folder, { withFileTypes: true })) ?? []
    looked += entries.length
    for (const entry of entries) {
      const path = join(folder, entry.name)
      if (SKIPPED.test(entry.name) || path === stateDirectory) continue
      if (entry.isDirectory()) left.push(path)
      else if (!names.test(entry.name) || linkedNames.has(entry.name)) continue
      else if ((ifThere(() => statSync(path).mtimeMs) ?? 0) >= begunAt) return path
    }
  }
  return undefined
}

/** Limits the search to about 50 ms. Larger trees may get no hint. */
const ENTRIES_MAX = 20_000
/** Keeps the search from slowing down a build that has nothing to do. */
const ENTRIES_PER_BUILD_MS = 10
/** Directories with objects that are not the build's compiles: CMake's probes and cargo's incremental state. */
const SKIPPED = /^(?:\.git|CompilerId\w+|incremental)$/
