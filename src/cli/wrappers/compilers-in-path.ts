import { existsSync, lstatSync, realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { realName, wrappedCompiler } from '../../base/launcher/wrapper-record.ts'
import { isOtherProgram } from '../cc/compiler-programs.ts'
import { compilersInPath, isProgram } from './programs-in-path.ts'

/**
 * Maps each compiler in PATH that needs a wrapper to itself and the later compilers of the same name, since tools such
 * as ccache run the next one. A link to or copy of one of our wrappers counts as the compiler that it wraps.
 */
export function compilersToWrap(path: string, launcher: string | undefined): ReadonlyMap<string, readonly string[]> {
  const isRepeated = repeatedFolders()
  const found = [...compilersInPath(path).values()].flatMap((programs) => {
    const entries = programs.flatMap((program) => {
      const compiler = isRepeated(dirname(program)) ? undefined : compilerAt(program, launcher)
      return compiler === undefined ? [] : [{ program, compiler }]
    })
    return entries.map(({ program }, index) => [program, entries.slice(index).map(({ compiler }) => compiler)] as const)
  })
  return new Map(found.sort(([a], [b]) => (a < b ? -1 : 1)))
}

/**
 * The compiler that `program` runs without hgbuild. Undefined for our own wrappers and for programs that cannot be
 * wrapped.
 */
export function compilerAt(program: string, launcher: string | undefined): string | undefined {
  const isOurName =
    ifThere(() => lstatSync(join(dirname(program), realName(basename(program))), { throwIfNoEntry: false })) !==
    undefined
  if (isOurName || isOfMsys(program)) return undefined
  const compiler = wrappedCompiler(program)
  if (compiler !== undefined) return isProgram(compiler) ? compiler : undefined
  if (isOtherProgram(program)) return undefined
  const real = realpathSync.native(program)
  const isOurs = basename(real) === 'hgbuild' || (launcher !== undefined && real === realpathSync.native(launcher))
  return isOurs ? undefined : program
}

/**
 * Whether this is a program of MSYS2 itself rather than of MinGW. A wrapper is a native program, for which MSYS2 rewrites arguments
 * that look like paths: `-DPREFIX=/usr` would reach the compiler as `-DPREFIX=C:/msys64/usr`.
 */
function isOfMsys(program: string): boolean {
  return /\.exe$/i.test(program) && existsSync(join(dirname(program), 'msys-2.0.dll'))
}

/** Returns a predicate that detects aliases of directories it has already seen, such as `/bin` after `/usr/bin`. */
function repeatedFolders(): (folder: string) => boolean {
  const firsts = new Map<string, string>()
  return (folder) => {
    const real = ifThere(() => realpathSync.native(folder)) ?? folder
    if (!firsts.has(real)) firsts.set(real, folder)
    return firsts.get(real) !== folder
  }
}
