import { DEFAULT_TOOL, toolOf } from './tool-names.ts'
import { TOOL_PROGRAMS } from './tool-programs.ts'

/** A compiler's name in its parts: `x86_64-w64-mingw32-` and `g++` for `x86_64-w64-mingw32-g++-12-posix`. */
export interface CompilerName {
  /** Empty, or ends with a hyphen. */
  readonly prefix: string
  readonly driver: string
}

/**
 * Splits a program name without directory or extension; undefined if no compiler is called so. Other programs may have
 * such a name too. Mirrored in src/launcher/compiler-name.c.
 */
export function parseCompilerName(name: string): CompilerName | undefined {
  const [, prefix = '', driver] = NAME.exec(name) ?? []
  return driver === undefined ? undefined : { prefix, driver }
}

/**
 * Suffixes are versions, MinGW's thread models and MacPorts' variants; other words name other tools, as in `gcc-ar`.
 * Hidden files, such as a wrapper's `.real-gcc`, do not count.
 */
const NAME = new RegExp(
  String.raw`^(?!\.)(.*-)?(${TOOL_PROGRAMS[DEFAULT_TOOL].names.join('|').replaceAll('+', '[+]')})(?:-(?:[\d.]+|posix|win32|mp|devel))*$`,
)

/** Whether a name without directory or extension is that of a compiler for any language. */
export function isAnyCompilerName(name: string): boolean {
  const { isCompiler, names } = TOOL_PROGRAMS[toolOf(name)]
  return NAME.test(name) || (isCompiler && names.includes(name))
}
