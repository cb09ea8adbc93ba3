import { realpathSync } from 'node:fs'
import { ifThere } from '../../base/files/if-there.ts'
import { isAnyCompilerName, parseCompilerName } from '../../base/programs/compiler-name.ts'
import { programName } from '../../base/programs/program-name.ts'
import { isOtherTool } from '../../base/programs/tool-names.ts'
import { COMPILER_WRAPPERS } from '../../toolchain/compiler-wrappers.ts'

/** Whether a program name or path looks like a compiler. */
export function isCompilerName(word: string, platform: NodeJS.Platform = process.platform): boolean {
  return parseCompilerName(programName(platform === 'win32' ? withLongName(word) : word, platform)) !== undefined
}

/** Whether the launcher takes this for a compiler of any language. */
export function looksLikeCompiler(word: string): boolean {
  return isCompilerName(word) || isAnyCompilerName(programName(word))
}

/** Expands an 8.3 name such as `CLANG_~1.EXE`, as the launcher does. */
function withLongName(path: string): string {
  return (/~[^\\/]*$/.test(path) && ifThere(() => realpathSync.native(path))) || path
}

/** Whether a program of this name gets a wrapper: a compiler, or the program of another tool. */
export function isWrappedName(word: string): boolean {
  return isCompilerName(word) || (process.platform !== 'win32' && isOtherTool(word))
}

/** The target prefix of a compiler's name, such as `arm-none-eabi-`. Undefined if it has none or is not a compiler. */
export function targetPrefix(word: string): string | undefined {
  return parseCompilerName(programName(word))?.prefix || undefined
}

/** POSIX compiler names. These are scripts that call a compiler, so they get no wrapper. */
const STANDARD_NAMES: ReadonlySet<string> = new Set(['c89', 'c99', 'c17'])

/** Programs such as ccache that precede the compiler on a command line. */
const WRAPPERS: ReadonlySet<string> = new Set(COMPILER_WRAPPERS)

/** Whether a command is a single compiler invocation, direct or wrapped: `c99 -c x.c`, `ccache gcc -c x.c`. */
export function isOneCompile([program = '', ...args]: readonly string[]): boolean {
  if (WRAPPERS.has(programName(program))) return isOneCompile(args)
  return isWrappedName(program) || STANDARD_NAMES.has(programName(program))
}
