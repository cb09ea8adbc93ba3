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

/** Whether a compiler's prefix is a target triple: `armv7a-linux-`, but not `avr-` or `idl-to-`. Mirrored in compiler-name.c. */
export function isTargetTriple(prefix: string): boolean {
  return ARCHITECTURES.some((name) => prefix.startsWith(name) && REST_OF_TRIPLE.test(prefix.slice(name.length)))
}

/** Needed only for SDKs' wrappers: a driver of any architecture is recognized by its file. */
export const ARCHITECTURES: readonly string[] =
  `aarch64 alpha amd64 arc arm avr bpf csky hexagon hppa i386 i486 i586 i686
  ia64 loongarch m68k microblaze mips msp430 nios2 or1k powerpc ppc riscv s390 s390x sh sparc thumb wasm x86_64 xtensa`.split(
    /\s+/,
  )

/** An architecture may have a version or a byte order, and is followed by at least one more word. */
const REST_OF_TRIPLE = /^(?:[\d_v][^-]*|e[bl]|le)?-.*-$/
