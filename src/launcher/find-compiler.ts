import { posix, win32 } from 'node:path'
import { DEFAULT_PATH, GUARD_VARIABLE } from '../base/launcher/launcher-constants.ts'
import { isRemovedMirror, type PathContext, pathWithoutMirrors } from '../base/launcher/path-mirrors.ts'
import { isAnyCompilerName } from '../base/programs/compiler-name.ts'

/** The system access that the compiler search needs. */
export interface CompilerFinder {
  readonly platform: NodeJS.Platform
  readonly env: Readonly<Record<string, string | undefined>>
  readonly cwd: string
  readonly stderrIsTerminal: boolean
  /** The `device:inode` of an executable file; undefined if there is none. */
  identify(path: string): string | undefined
  /** The target of a symlink; undefined if the path is not one. */
  readLink(path: string): string | undefined
}

/** The wrapper script that started the launcher, if any. */
export interface OwnScript {
  /** The directory of the wrapper scripts. Unlike native wrappers, each script is a separate file. */
  readonly ownFolder: string | undefined
  /** The compiler that the script wraps, which is the only clue if the script was copied or linked elsewhere. */
  readonly madeFor: string | undefined
}

/** Whether this is a compiler's name: `gcc`, `aarch64-linux-gnu-g++-12`, `/usr/bin/clang-14`. */
export function looksLikeCompiler(arg: string): boolean {
  return isAnyCompilerName(programName(arg))
}

/** A program's name without its directory or Windows extension. */
export function programName(path: string): string {
  return win32.basename(posix.basename(path)).replace(/\.(exe|cmd|bat)$/i, '')
}

/** The environment without the directories of compiler wrappers in its PATH. Mirrors user-path.c. */
export function withoutWrappers(env: CompilerFinder['env'], context: PathContext): CompilerFinder['env'] {
  const name = env['PATH'] === undefined ? 'Path' : 'PATH'
  const path = env[name]
  return path === undefined ? env : { ...env, [name]: pathWithoutMirrors(path, context) }
}

/** The absolute path of the program that `calledAs` would run without hgbuild. Mirrors find-compiler.c. */
export function findCompiler(
  finder: CompilerFinder,
  calledAs: string,
  { ownFolder, madeFor }: OwnScript,
): string | undefined {
  const path = finder.platform === 'win32' ? win32 : posix
  const folder = path.dirname(calledAs)
  const name = programName(calledAs)
  if (folder === '.' && !calledAs.startsWith('.')) return searchPath(finder, name, ownFolder)
  const absoluteFolder = path.resolve(finder.cwd, folder)
  const wrapped = linkedCompiler(finder, absoluteFolder, name) ?? madeFor
  if (wrapped === undefined && absoluteFolder !== ownFolder) {
    const absolutePath = path.resolve(finder.cwd, calledAs)
    // Fail as a shell would, instead of using another compiler of that name from PATH.
    return finder.identify(absolutePath) === undefined ? undefined : absolutePath
  }
  // A wrapper in the recursion guard found us while searching PATH for the next compiler; do not return to it.
  const isGuarded = wrapped !== undefined && guardedCompilers(finder).has(finder.identify(wrapped))
  const isRemoved = isRemovedMirror(absoluteFolder, finder.env['PATH'] ?? finder.env['Path'] ?? '', finder)
  return wrapped !== undefined && !isGuarded && !isRemoved ? wrapped : (searchPath(finder, name, ownFolder) ?? wrapped)
}

/** Follows the `.real-gcc` link next to a wrapper named `gcc`. */
function linkedCompiler({ platform, readLink }: CompilerFinder, folder: string, name: string): string | undefined {
  const path = platform === 'win32' ? win32 : posix
  const real = readLink(path.join(folder, `.real-${name}`))
  return real === undefined ? undefined : path.resolve(folder, real)
}

/** The compilers in the recursion guard. Each is itself a wrapper (ccache, a script) and called us back. */
function guardedCompilers({ platform, env, identify }: CompilerFinder): ReadonlySet<string | undefined> {
  const path = platform === 'win32' ? win32 : posix
  const guarded = (env[GUARD_VARIABLE] ?? '').split(path.delimiter).filter((each) => each !== '')
  return new Set(guarded.map(identify).filter((identity) => identity !== undefined))
}

function searchPath(finder: CompilerFinder, name: string, ownFolder: string | undefined): string | undefined {
  const { platform, env, cwd, identify } = finder
  const path = platform === 'win32' ? win32 : posix
  const guardedIds = guardedCompilers(finder)
  let guarded: string | undefined
  for (const entry of (env['PATH'] ?? env['Path'] ?? DEFAULT_PATH).split(path.delimiter)) {
    const folder = path.resolve(cwd, entry)
    if (folder === ownFolder || linkedCompiler(finder, folder, name) !== undefined) continue
    for (const extension of platform === 'win32' ? ['.exe'] : ['']) {
      const candidate = path.join(folder, name + extension)
      const identity = identify(candidate)
      if (identity === undefined) continue
      if (!guardedIds.has(identity)) return candidate
      guarded ??= candidate
    }
  }
  return guarded
}
