import type { DiagnosticsFormat } from '../../../action/diagnostic-format.ts'
import { type CompilerFamily, majorVersion, type Toolchain } from '../../../toolchain/toolchain.ts'
import { recordsOptions } from '../calls/recorded-options.ts'
import { FAMILIES } from '../families/families.ts'
import { DECIDES_LINKS, LAST_WITH_PLAIN_LINKS, showsLinks } from './gcc-links.ts'
import type { MessageLocale } from './message-locale.ts'
import { expectedColours } from './terminal-colours.ts'

/** A compiler call and the destination of its diagnostics. */
export interface Audience {
  readonly toolchain: Pick<Toolchain, 'family' | 'version'>
  readonly args: readonly string[]
  readonly env: ReadonlyMap<string, string>
  readonly stderrIsTerminal: boolean
  /** Whether clang uses colours on this terminal, if known (`DiagnosticsProbe.colours`). */
  readonly colours?: boolean
}

/** The format that reproduces the diagnostics of a local compile; undefined if they cannot be predicted. */
export function diagnosticsFormatFor(audience: Audience, messageLocale: MessageLocale): DiagnosticsFormat | undefined {
  if (audience.stderrIsTerminal && audience.args.some((option) => DECIDES_THERE.test(option))) return undefined
  const { dependsOnLocale } = FAMILIES[audience.toolchain.family].diagnostics
  const format = dependsOnLocale ? formatOfGcc(audience, messageLocale) : formatOfClang(audience)
  return format && isDiagnosticsFormat(format, audience.toolchain.family) ? format : undefined
}

/** Options that make the compiler decide by inspecting its own stderr. */
const DECIDES_THERE = /^-fdiagnostics-(?:color|urls)=auto/

function formatOfGcc(audience: Audience, messageLocale: MessageLocale): DiagnosticsFormat | undefined {
  const { toolchain, args, env, stderrIsTerminal } = audience
  if (messageLocale === 'other') return undefined
  const coloured = stderrIsTerminal && (env.get('TERM') ?? 'dumb') !== 'dumb'
  if (coloured && majorVersion(toolchain) < FIRST_WITH_COLOURS) return undefined
  const colours = env.get('GCC_COLORS')
  const usesColours = coloured || args.some((option) => option.startsWith('-fdiagnostics-color'))
  return {
    args: coloured ? ['-fdiagnostics-color=always', ...(asksForLinks(audience) ? [WITH_LINKS] : [])] : [],
    env: [
      ...(messageLocale === 'ascii' ? ['LC_ALL=C'] : []),
      ...(usesColours && colours !== undefined ? [`GCC_COLORS=${colours}`] : []),
    ],
  }
}

/** Whether gcc must generate the links itself, because `withLinks` cannot reproduce those of newer versions. */
function asksForLinks({ toolchain, args, env }: Audience): boolean {
  if (majorVersion(toolchain) <= LAST_WITH_PLAIN_LINKS || !showsLinks(toolchain, env)) return false
  return !env.has('GCC_URLS') && !args.some((option) => DECIDES_LINKS.test(option))
}

/** gcc 4.9 also had colours, but lacks most other current options. */
const FIRST_WITH_COLOURS = 5

/** clang has no translations and uses the same quotes in every locale. */
function formatOfClang({ toolchain, args, env, stderrIsTerminal, colours }: Audience): DiagnosticsFormat | undefined {
  if (!stderrIsTerminal) return { args: [], env: [] }
  const coloured = colours ?? expectedColours(toolchain, env).colours
  const columns = columnsForClang(toolchain, env)
  const forced = [...(coloured ? ['-fcolor-diagnostics'] : []), ...(columns > 0 ? [`-fmessage-length=${columns}`] : [])]
  const tells = forced.length > 0 && args.some((arg) => RECORDS_OPTIONS.test(arg) || IS_ASSEMBLED.test(arg))
  return tells ? undefined : { args: forced, env: [] }
}

/** Since version 21, clang uses the terminal's width if COLUMNS is unset. The launcher reports that width. */
function columnsForClang(toolchain: Audience['toolchain'], env: ReadonlyMap<string, string>): number {
  const given = columnsIn(env.get('COLUMNS'))
  return given > 0 || majorVersion(toolchain) < 21 ? given : columnsIn(env.get('HG_TERMINAL_COLUMNS'))
}

function columnsIn(variable: string | undefined): number {
  return Number.parseInt(variable ?? '', 10) || 0
}

/** Options that record the command line in the object. */
const RECORDS_OPTIONS = /^-[fg]record-(?:gcc-switches|command-line)|^-fembed-bitcode/
/** Assembly and preprocessed sources, for which clang warns that the format options are unused. */
const IS_ASSEMBLED = /\.(?:s|m?ii?)$|^(?:-x)?(?:assembler|(?:[a-z+-]+-)?cpp-output)$/

/** Validates a format received from a peer. Any other option or variable could change the object that gets cached. */
export function isDiagnosticsFormat({ args, env }: DiagnosticsFormat, family: CompilerFamily): boolean {
  if (args.includes(WITH_LINKS) && !FAMILIES[family].diagnostics.hasLinks) return false
  return args.every((option) => OPTION.test(option)) && env.every((variable) => VARIABLE.test(variable))
}

const OPTION = /^(?:-fdiagnostics-(?:color|urls)=always|-fcolor-diagnostics|-fmessage-length=\d{1,9})$/

const VARIABLE = /^(?:LC_ALL=C|GCC_COLORS=[\w;:=-]{0,1000})$/

/** The only format option that gcc records in debug info. */
export const WITH_LINKS = '-fdiagnostics-urls=always'

/** Removes options that would be recorded in the output of `call`. Getting the full format then takes a second run. */
export function withoutRecordedOptions(
  format: DiagnosticsFormat,
  family: CompilerFamily,
  call: readonly string[],
): DiagnosticsFormat {
  if (!format.args.includes(WITH_LINKS) || !recordsOptions(family, call)) return format
  return { ...format, args: format.args.filter((option) => option !== WITH_LINKS) }
}
