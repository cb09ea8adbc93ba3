import type { Clock } from '../../../base/clock.ts'
import { statStamp } from '../../../base/files/file-stamp.ts'
import { DIAGNOSTICS_PROBE_FRESH_MS, DIAGNOSTICS_PROBES_MAX } from '../../../base/limits/limits.ts'
import { noting } from '../../../inputs/dependencies.ts'
import { disk } from '../../../inputs/reads.ts'
import { majorVersion, type Toolchain } from '../../../toolchain/toolchain.ts'
import { QueryCache } from '../toolchain/query-cache.ts'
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

/**
 * Caches the parts of the diagnostics format that depend on what is installed: gcc's language in a locale, and clang's
 * colours on a terminal. A compiler is probed only when there are diagnostics to show, and results expire.
 */
export class DiagnosticsProbe {
  readonly #heard: QueryCache<(ProbedFormat & { readonly installed: string }) | undefined>
  readonly #colours: QueryCache<boolean | undefined>

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#heard = new QueryCache(clock, DIAGNOSTICS_PROBES_MAX)
    this.#colours = new QueryCache(clock, DIAGNOSTICS_PROBES_MAX)
  }

  /** The last probed message locale, or else the one that the locale's name implies. Starts no process. */
  messageLocale(toolchain: Toolchain, env: ReadonlyMap<string, string>): MessageLocale {
    const { messageLocale, sure } = localeByName(env, toolchain)
    return sure ? messageLocale : (this.#heard.last(localeKey(toolchain, env))?.messageLocale ?? messageLocale)
  }

  /** Probes gcc's diagnostics format in this locale, unless a recent result is cached. */
  async hear(toolchain: Toolchain, env: ReadonlyMap<string, string>, ask: Ask): Promise<ProbedFormat | undefined> {
    const installed = localeByName(env, toolchain).sure ? '' : installedLocales(env)
    const probe = () => listen(toolchain, env, ask).then((probed) => probed && { ...probed, installed })
    const isValid = (known: { readonly installed: string } | undefined, ageMs: number) =>
      known?.installed === installed && isFresh(known, ageMs)
    return this.#heard.get(localeKey(toolchain, env), probe, isValid)
  }

  /** Whether clang uses colours at a terminal: its last answer, else what the terminal's name suggests. Starts no process. */
  colours(toolchain: Toolchain, env: ReadonlyMap<string, string>): boolean {
    return this.#colours.last(terminalKey(toolchain, env)) ?? expectedColours(toolchain, env).colours
  }

  /**
   * Like `colours`, but probes if unsure. `ask` runs the compiler with the terminal as stderr and returns its stdout.
   */
  async askColours(toolchain: Toolchain, env: ReadonlyMap<string, string>, ask: Ask): Promise<boolean | undefined> {
    const expected = expectedColours(toolchain, env)
    if (expected.sure) return expected.colours
    noting()?.addObstacle('the installed terminal descriptions may change')
    const probe = async () => usesColours((await ask(COLOURS_QUERY.args, COLOURS_QUERY.env)) ?? '')
    return this.#colours.get(terminalKey(toolchain, env), probe, isFresh)
  }
}

/** A probe fails if its launcher exits, so the next caller probes again. */
function isFresh(answer: unknown, ageMs: number): boolean {
  return answer !== undefined && ageMs < DIAGNOSTICS_PROBE_FRESH_MS
}

async function listen(
  toolchain: Toolchain,
  env: ReadonlyMap<string, string>,
  ask: Ask,
): Promise<ProbedFormat | undefined> {
  const speak = majorVersion(toolchain) < FIRST_WITH_LINKS ? SPEAK : [...SPEAK, '-fdiagnostics-urls=always']
  const own = await ask(speak, [])
  if (own === undefined) return undefined
  const manual = manualIn(own, toolchain)
  const { messageLocale, sure } = localeByName(env, toolchain)
  if (sure) return { messageLocale, manual }
  if (own === (await ask(speak, IN_UTF8))) return { messageLocale: 'utf8', manual }
  return { messageLocale: own === (await ask(speak, ['LC_ALL=C'])) ? 'ascii' : 'other', manual }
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

function localeKey({ id }: Toolchain, env: ReadonlyMap<string, string>): string {
  return [id, ...LOCALE_VARIABLES.map((name) => env.get(name) ?? '')].join('\n')
}

const LOCALE_VARIABLES = ['LC_ALL', 'LC_CTYPE', 'LC_MESSAGES', 'LANG', 'LANGUAGE', 'LOCPATH', 'NLSPATH']

function terminalKey({ id }: Toolchain, env: ReadonlyMap<string, string>): string {
  return JSON.stringify([id, ...TERMINAL_VARIABLES.map((name) => env.get(name))])
}
