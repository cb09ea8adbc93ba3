import { localeOf } from './message-locale.ts'

/** The destination of a compiler's diagnostics. */
export interface LocaleAudience {
  readonly stderrIsTerminal: boolean
  readonly env: ReadonlyMap<string, string>
}

/**
 * Whether the compiler prints the same diagnostics on another machine. On a terminal they depend on its colours, links
 * and width; outside the built-in locales they depend on the installed message catalogues and charsets.
 */
export function printsAlikeElsewhere({ stderrIsTerminal, env }: LocaleAudience): boolean {
  return !stderrIsTerminal && isPlain(env, 'LC_MESSAGES') && isPlain(env, 'LC_CTYPE')
}

function isPlain(env: ReadonlyMap<string, string>, category: 'LC_MESSAGES' | 'LC_CTYPE'): boolean {
  const locale = localeOf(env, category)
  return locale === undefined || PLAIN_LOCALES.has(locale)
}

/** The locales that every C library has built in. */
const PLAIN_LOCALES: ReadonlySet<string> = new Set(['C', 'POSIX', 'C.UTF-8', 'C.utf8'])
