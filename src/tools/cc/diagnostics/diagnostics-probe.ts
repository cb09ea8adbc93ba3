import { statStamp } from '../../../base/files/file-stamp.ts'
import { noting } from '../../../inputs/dependencies.ts'
import { disk } from '../../../inputs/reads.ts'
import type { Queries, QueryKey } from '../../../toolchain/queries.ts'
import { majorVersion, type Toolchain } from '../../../toolchain/toolchain.ts'
import { FIRST_WITH_LINKS, manualIn } from './gcc-links.ts'
import { isEnglishLocale, localeByName, type MessageLocale } from './message-locale.ts'
import { COLOURS_QUERY, expectedColours, TERMINAL_VARIABLES, usesColours } from './terminal-colours.ts'

/** The diagnostics format that a probe of a local compiler found. */
export interface ProbedFormat {
  readonly messageLocale: MessageLocale
  /** The URL prefix of links to options; undefined if only the compiler itself can generate the links. */
  readonly manual: string | undefined
}

/**
 * Runs the compiler with `args` and with `env` applied to the call's environment. Resolves to its output, or to
 * undefined if it could not be run.
 */
export type Ask = (args: readonly string[], env: readonly string[]) => Promise<string | undefined>

// Probes the parts of the diagnostics format that depend on what is installed: gcc's language in a locale, and clang's
// colours on a terminal. A compiler is probed only when there are diagnostics to show, and results expire.

/** The last probed message locale, or else the one that the locale's name implies. Starts no process. */
export function knownLocale(queries: Queries, toolchain: Toolchain, env: ReadonlyMap<string, string>): MessageLocale {
  const { messageLocale, sure } = localeByName(env, toolchain)
  const last = sure ? undefined : queries.last<ProbedFormat>(localeQuery(toolchain, env))
  return last?.messageLocale ?? messageLocale
}

/** Probes gcc's diagnostics format in this locale, unless a recent result is cached. */
export async function probeLocale(
  queries: Queries,
  toolchain: Toolchain,
  env: ReadonlyMap<string, string>,
  ask: Ask,
): Promise<ProbedFormat | undefined> {
  const { messageLocale, sure } = localeByName(env, toolchain)
  const installed = sure ? '' : installedLocales(env)
  const speak = majorVersion(toolchain) < FIRST_WITH_LINKS ? SPEAK : [...SPEAK, '-fdiagnostics-urls=always']
  const localeIn = async (own: string): Promise<MessageLocale> => {
    if (own === (await ask(speak, IN_UTF8))) return 'utf8'
    return own === (await ask(speak, ['LC_ALL=C'])) ? 'ascii' : 'other'
  }
  return queries.ask<(ProbedFormat & { readonly installed: string }) | undefined>({
    ...localeQuery(toolchain, env),
    async parse() {
      const own = await ask(speak, [])
      if (own === undefined) return undefined
      return { messageLocale: sure ? messageLocale : await localeIn(own), manual: manualIn(own, toolchain), installed }
    },
    // A probe fails if its launcher exits, so the next caller probes again.
    holds: (known) => known?.installed === installed,
  })
}

/** Whether clang uses colours at a terminal: its last answer, else what the terminal's name suggests. Starts no process. */
export function knownColours(queries: Queries, toolchain: Toolchain, env: ReadonlyMap<string, string>): boolean {
  return queries.last<boolean>(coloursQuery(toolchain, env)) ?? expectedColours(toolchain, env).colours
}

/** Like `knownColours`, but probes if unsure. `ask` runs the compiler with the terminal as stderr and returns its stdout. */
export async function probeColours(
  queries: Queries,
  toolchain: Toolchain,
  env: ReadonlyMap<string, string>,
  ask: Ask,
): Promise<boolean | undefined> {
  const expected = expectedColours(toolchain, env)
  if (expected.sure) return expected.colours
  noting()?.addObstacle('the installed terminal descriptions may change')
  const parse = async () => usesColours((await ask(COLOURS_QUERY.args, COLOURS_QUERY.env)) ?? '')
  return queries.ask({ ...coloursQuery(toolchain, env), parse, holds: (known) => known !== undefined })
}

/** Makes gcc print a compiler warning, a preprocessor warning and quoted text, without writing any file. */
const SPEAK = ['-x', 'c', '-fsyntax-only', '/dev/null', '-Wpedantic', '-Wno-such-warning', '-DA=1', '-DA=2']
const IN_UTF8 = ['LC_ALL=C.UTF-8', 'LANGUAGE']

/** Changes when a locale is installed or removed. Translations, and locales in other places, are not tracked. */
function installedLocales(env: ReadonlyMap<string, string>): string {
  if (!isEnglishLocale(env) || ['LOCPATH', 'NLSPATH', 'LOCALE_ARCHIVE'].some((name) => env.has(name)))
    noting()?.addObstacle('the installed translations may change')
  const stats = ['/usr/lib/locale', '/usr/lib/locale/locale-archive'].map((path) => disk.stat(path))
  return JSON.stringify(stats.map((stat) => (typeof stat === 'object' ? [statStamp(stat), stat.period] : stat)))
}

function localeQuery({ id }: Toolchain, env: ReadonlyMap<string, string>): QueryKey {
  const inputs = [id, ...LOCALE_VARIABLES.map((name) => env.get(name) ?? '')]
  return { kind: 'locale', inputs, dependsOn: 'unobservable', argv: SPEAK }
}

const LOCALE_VARIABLES = ['LC_ALL', 'LC_CTYPE', 'LC_MESSAGES', 'LANG', 'LANGUAGE', 'LOCPATH', 'NLSPATH']

function coloursQuery({ id }: Toolchain, env: ReadonlyMap<string, string>): QueryKey {
  const inputs = [id, ...TERMINAL_VARIABLES.map((name) => env.get(name))]
  return { kind: 'colours', inputs, dependsOn: 'unobservable', argv: COLOURS_QUERY.args }
}
