import type { Toolchain } from '../../../toolchain/toolchain.ts'

/** The language of gcc's messages: English with UTF-8 quotes, English with ASCII quotes, or anything else. */
export type MessageLocale = 'utf8' | 'ascii' | 'other'

/**
 * The message locale that the locale names imply. `sure` means that this holds for every C library; otherwise it
 * depends on the installed locales.
 */
export function localeByName(
  env: ReadonlyMap<string, string>,
  { target }: Pick<Toolchain, 'target'>,
): { readonly messageLocale: MessageLocale; readonly sure: boolean } {
  const unnamed = target.includes('musl') ? 'C.UTF-8' : 'C'
  const names = CATEGORIES.map((category) => localeOf(env, category) ?? unnamed)
  const [charset = ''] = names
  if (names.every((name) => ASCII.has(name))) return { messageLocale: 'ascii', sure: true }
  const messageLocale = UTF8.test(charset) ? 'utf8' : ASCII.has(charset) ? 'ascii' : 'other'
  return {
    messageLocale,
    sure: messageLocale === 'other' || (names.every((name) => PLAIN_UTF8.test(name)) && !env.has('LANGUAGE')),
  }
}

/**
 * Whether messages from the assembler and the C library are untranslated in this locale. They are written in American
 * English and, unlike gcc's, always use ASCII quotes.
 */
export function isEnglishLocale(env: ReadonlyMap<string, string>): boolean {
  const languages = (env.get('LANGUAGE') ?? '').split(':').filter((language) => language !== '')
  return [localeOf(env, 'LC_MESSAGES') ?? 'C', ...languages].every((name) => AMERICAN.test(name))
}

/** The locale of a category, chosen as the C library does: `LC_ALL` comes first, and empty values are ignored. */
export function localeOf(env: ReadonlyMap<string, string>, category: string): string | undefined {
  return ['LC_ALL', category, 'LANG'].map((name) => env.get(name) ?? '').find((value) => value !== '')
}

const CATEGORIES = ['LC_CTYPE', 'LC_MESSAGES'] as const

const ASCII: ReadonlySet<string> = new Set(['C', 'POSIX'])
const PLAIN_UTF8 = /^C\.utf-?8$/i
const AMERICAN = /^(?:C|POSIX|en|en_US)(?:\.[\w-]+)?$/
const UTF8 = /\.utf-?8$/i

/** The destination of a compiler's diagnostics. */
interface LocaleAudience {
  readonly stderrIsTerminal: boolean
  readonly env: ReadonlyMap<string, string>
}

/**
 * Whether the compiler prints the same diagnostics on another machine. On a terminal they depend on its colours, links
 * and width; outside the built-in locales they depend on the installed message catalogues and charsets.
 */
export function printsAlikeElsewhere({ stderrIsTerminal, env }: LocaleAudience): boolean {
  return !stderrIsTerminal && CATEGORIES.every((category) => PLAIN_LOCALES.has(localeOf(env, category) ?? 'C'))
}

/** The locales that every C library has built in. */
const PLAIN_LOCALES: ReadonlySet<string> = new Set(['C', 'POSIX', 'C.UTF-8', 'C.utf8'])
