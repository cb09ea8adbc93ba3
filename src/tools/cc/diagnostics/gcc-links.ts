import { majorVersion, type Toolchain } from '../../../toolchain/toolchain.ts'

/** Whether gcc prints option names as hyperlinks on this terminal. Mirrors gcc's own detection. */
export function showsLinks({ version }: Pick<Toolchain, 'version'>, env: ReadonlyMap<string, string>): boolean {
  const [term, colorterm] = [env.get('TERM'), env.get('COLORTERM')]
  if (majorVersion({ version }) < FIRST_WITH_LINKS || term === undefined || term === 'dumb') return false
  if (colorterm !== undefined) return !LINKLESS_PROGRAMS.has(colorterm)
  return !LINKLESS_TERMINALS.has(term)
}

export const FIRST_WITH_LINKS = 10
const LINKLESS_PROGRAMS: ReadonlySet<string> = new Set(['xfce4-terminal', 'gnome-terminal'])
const LINKLESS_TERMINALS: ReadonlySet<string> = new Set(['xterm', 'linux', 'vt220'])

/**
 * Adds the links that gcc would have printed on a terminal; undefined if gcc might print others. Passing the option to
 * gcc instead would record it in debug info. `manual` is the URL prefix of every option.
 */
export function withLinks(diagnostics: string, manual: string): string | undefined {
  if (LINKED_OTHERWISE.test(diagnostics)) return undefined
  return diagnostics.replace(NAMED_OPTION, (_, said: string, before: string, option: string, after: string) => {
    const address = manual + option.replace(/^-Werror=/, '-W')
    return `${said}[${before}\x1b]8;;${address}\x07${option}\x1b]8;;\x07${after}]`
  })
}

/** The option name at the end of a diagnostic. Quoted source lines start with a space and do not match. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: colour sequences start with ESC.
const NAMED_OPTION = /^([^ \n][^\n]* )\[((?:\x1b\[[\d;]*[mK])*)(-[Wf][\w+=-]+)((?:\x1b\[[\d;]*[mK])*)\]$/gm
/** Text that gcc links elsewhere: CWE numbers, ABI changes, and options on other pages of the manual. */
const LINKED_OTHERWISE = /CWE-\d|GCC \D{0,12}\d|-Wanalyzer-|-Wlto|flto/

/** Extracts the URL prefix from diagnostics in which gcc printed links; undefined if its links have another form. */
export function manualIn(diagnostics: string, { version }: Pick<Toolchain, 'version'>): string | undefined {
  // Newer versions also link quoted text.
  if (majorVersion({ version }) > LAST_WITH_PLAIN_LINKS) return undefined
  // biome-ignore lint/suspicious/noControlCharactersInRegex: link sequences start with ESC.
  return /\x1b\]8;;([^\x07\x1b]+#index)-Wpedantic\x07-Wpedantic\x1b\]8;;\x07/.exec(diagnostics)?.[1]
}

export const LAST_WITH_PLAIN_LINKS = 13

/** Options with which a call explicitly turns links on or off. */
export const DECIDES_LINKS = /^-fdiagnostics-(?:urls=|plain-output)/
