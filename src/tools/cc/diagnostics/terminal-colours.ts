import { majorVersion, type Toolchain } from '../../../toolchain/toolchain.ts'

/**
 * Whether clang is expected to use colours at a terminal. Since version 19 it goes by the terminal's name (LLVM's
 * `Process::FileDescriptorHasColors`). Earlier ones ask terminfo if they were built with it, so only the compiler itself can
 * confirm an expectation that is not `sure`.
 */
export function expectedColours(
  toolchain: Pick<Toolchain, 'version'>,
  env: ReadonlyMap<string, string>,
): { readonly colours: boolean; readonly sure: boolean } {
  const term = env.get('TERM') ?? ''
  if (term === '' || term === 'dumb') return { colours: false, sure: true }
  const isDeclined = majorVersion(toolchain) >= FIRST_WITH_NO_COLOR && Boolean(env.get('NO_COLOR'))
  const sure = IN_EVERY_TERMINFO.test(term) && !['NO_COLOR', 'TERMINFO', 'TERMINFO_DIRS'].some((name) => env.has(name))
  return { colours: COLOURED_BY_NAME.test(term) && !isDeclined, sure }
}

const FIRST_WITH_NO_COLOR = 17
const COLOURED_BY_NAME = /^(?:ansi|cygwin|linux)$|^(?:screen|xterm|vt100|rxvt)|color$/
const IN_EVERY_TERMINFO = /^(?:linux|rxvt|(?:xterm|screen|tmux|rxvt-unicode)-256color|xterm|screen|xterm-color)$/

/** The variables that clang's choice depends on; terminfo also looks in `~/.terminfo`. */
export const TERMINAL_VARIABLES = ['TERM', 'TERMINFO', 'TERMINFO_DIRS', 'HOME', 'NO_COLOR']

/** Makes clang log its frontend's command line to stdout and print nothing to stderr, which can therefore be the terminal. */
export const COLOURS_QUERY = {
  args: ['-fsyntax-only', '-w', '-Qunused-arguments', '-x', 'c', '/dev/null'],
  env: ['CC_PRINT_OPTIONS=1', 'CC_PRINT_OPTIONS_FILE=-'],
} as const

/** Parses the output of `COLOURS_QUERY`; undefined if it contains no frontend command line. */
export function usesColours(logged: string): boolean | undefined {
  return /\s"?-cc1\b/.test(logged) ? /\s"?-fcolor-diagnostics\b/.test(logged) : undefined
}
