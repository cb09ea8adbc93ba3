import { readFileSync, realpathSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { ifThere, namesIn } from '../../base/files/if-there.ts'
import { programName } from '../../base/programs/program-name.ts'
import { isShellSafe } from './compilers-root.ts'
import { findProgram } from './programs-in-path.ts'

/**
 * The compiler launcher for build trees that CMake creates under `hgbuild`. `nice -n 0` is a no-op, so these trees
 * build anywhere; under `hgbuild`, our `nice` wrapper is in PATH and sends the compile to the mesh (call.c). CMake can
 * therefore record the real compiler path, which projects copy into installed files.
 */
const CMAKE_LAUNCHER = 'nice;-n;0'

/** CMake reads these from the environment when a language is first enabled. */
const VARIABLES = ['C', 'CXX', 'OBJC', 'OBJCXX'].map((language) => `CMAKE_${language}_COMPILER_LAUNCHER`)

/**
 * Whether our launcher can be used. It needs CMake 3.17 and no sccache, which projects put in front of the launcher and
 * which fails on anything but a compiler.
 */
export function takesLauncher(env: NodeJS.ProcessEnv, path: string): boolean {
  if (hasOtherLauncher(env) || findProgram('sccache', path) !== undefined) return false
  const [major = 0, minor = 0] = versionOf(findProgram('cmake', path))
  return major > 3 || (major === 3 && minor >= 17)
}

/** Whether the user has set a launcher other than ccache, which passes its cache misses to us. */
function hasOtherLauncher(env: NodeJS.ProcessEnv): boolean {
  const launchers = VARIABLES.map((name) => env[name] || CMAKE_LAUNCHER)
  return launchers.some((launcher) => launcher !== CMAKE_LAUNCHER && programName(launcher) !== 'ccache')
}

/** The environment variables that set CMake's compiler launcher. */
export function launcherVariables(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(VARIABLES.map((name) => [name, env[name] || CMAKE_LAUNCHER]))
}

/** Sets CCACHE_PREFIX so that ccache runs its cache misses through `hgbuild`. */
export function ccachePrefix(env: NodeJS.ProcessEnv, path: string, hgbuild: string): NodeJS.ProcessEnv {
  // ccache splits the prefix at spaces.
  if (findProgram('ccache', path) === undefined || !isShellSafe(hgbuild)) return {}
  return { CCACHE_PREFIX: env['CCACHE_PREFIX'] || hgbuild }
}

/**
 * Whether a command uses a build tree that was configured without our launcher. If CMake picked the launcher up when it
 * reconfigures that tree, everything would be rebuilt.
 */
export function isOtherTree(command: readonly string[], cwd: string): boolean {
  return hasOtherCache(cmakeCaches(command, cwd))
}

/** The files that `isOtherTree` reads. */
export function cmakeCaches(command: readonly string[], cwd: string): readonly string[] {
  return buildFolders(command, cwd).map((folder) => join(folder, 'CMakeCache.txt'))
}

export function hasOtherCache(files: readonly string[]): boolean {
  const caches = files.map((file) => ifThere(() => readFileSync(file, 'utf8')))
  return caches.some((cache) => cache !== undefined && !cache.includes(`_COMPILER_LAUNCHER:STRING=${CMAKE_LAUNCHER}`))
}

/** Candidate build directories from a command's arguments: `make -C tree`, `cmake --build tree`. Some may not exist. */
export function buildFolders(command: readonly string[], cwd: string): readonly string[] {
  const folders = command.map((word, index) => (index === 0 ? cwd : resolve(cwd, word.replace(/^-[BC]/, ''))))
  return [...new Set(folders)]
}

/** Infers CMake's version from its module directory, without running it. Assumes a recent version if that fails. */
function versionOf(cmake: string | undefined): readonly number[] {
  const share = cmake === undefined ? '' : join(dirname(dirname(realpathSync(cmake))), 'share')
  const versions = namesIn(share).flatMap((name) => /^cmake-(\d+)\.(\d+)$/.exec(name)?.slice(1) ?? [])
  return versions.length === 2 ? versions.map(Number) : NEW_VERSION
}

const NEW_VERSION = [4, 0]
