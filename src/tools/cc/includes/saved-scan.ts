import { memoize } from '../../../base/collections/memoize.ts'
import { listOf } from '../../../base/data/list-of.ts'
import { INCLUDE_FILE_REQUESTS_MAX } from '../../../base/limits/limits.ts'
import type {
  ComputedForm,
  ComputedRequest,
  DirectiveScan,
  IncludePurpose,
  IncludeRequest,
  OpaqueReason,
  SearchStart,
  WatchedMacro,
} from './directive-scan.ts'
import { WATCHED_MACROS_MAX } from './scan-findings.ts'

/** One-letter codes save space, since a file has about ten requests. */
const STARTS: Readonly<Record<SearchStart, string>> = {
  quote: 'q',
  angle: 'a',
  next: 'n',
  'embed-quote': 'e',
  'embed-angle': 'b',
  assembler: 's',
  marker: 'm',
}
const PURPOSES: Readonly<Record<IncludePurpose, string>> = { text: 't', presence: 'p' }
const DIRECTIVES: Readonly<Record<ComputedRequest['directive'], string>> = { include: 'i', other: 'o' }
const FORMS: Readonly<Record<ComputedForm, string>> = { name: '1', more: '0', probe: 'p', words: 'w' }
const OPAQUE: Readonly<Record<OpaqueReason, string>> = {
  'computed-include': 'ci',
  'assembler-include': 'ai',
  'computed-probe': 'cp',
  'dependency-pragma': 'dp',
  'file-pragma': 'fp',
  'unspeakable-name': 'un',
  excessive: 'ex',
}
const FLAGS = {
  usesDate: 'd',
  usesTime: 't',
  usesTimestamp: 's',
  usesModules: 'm',
  namesFiles: 'f',
  namesFunctions: 'p',
  asserts: 'a',
  namesOwnFunction: 'o',
  mayPasteBuiltin: 'u',
  hasUnicodeSpace: 'w',
  computesLinePath: 'l',
  marksSystem: 'y',
} as const
type FlagName = keyof typeof FLAGS
const FLAG_NAMES = Object.keys(FLAGS) as readonly FlagName[] // It has no other keys.
const TELLS: Readonly<Record<WatchedMacro['tells'], string>> = {
  usesDate: 'd',
  usesTime: 't',
  usesTimestamp: 's',
  hidesInclusion: 'i',
}
const LETTERS: ReadonlySet<string> = new Set(Object.values(FLAGS))
const START_OF = inverse(STARTS)
const PURPOSE_OF = inverse(PURPOSES)
const DIRECTIVE_OF = inverse(DIRECTIVES)
const FORM_OF = inverse(FORMS)
const TELLS_OF = inverse(TELLS)
const OPAQUE_OF = inverse(OPAQUE)
/** The number of code letters before a request's name, and before a computed request's macro. */
const REQUEST_LETTERS = 2
const COMPUTED_LETTERS = 3

/** Encodes a scan as a compact JSON value. */
export function scanToRow(scan: DirectiveScan): unknown {
  const { requests, computed, opaque } = scan
  return [
    requests.map(({ start, purpose, name }) => `${STARTS[start]}${PURPOSES[purpose]}${name}`),
    computed.map(({ purpose, directive, macro, form }) =>
      [PURPOSES[purpose], DIRECTIVES[directive], FORMS[form], macro].join(''),
    ),
    opaque === undefined ? '' : OPAQUE[opaque],
    FLAG_NAMES.filter((name) => scan[name])
      .map((name) => FLAGS[name])
      .join(''),
    scan.watchedMacros.map(({ macro, tells }) => TELLS[tells] + macro),
  ]
}

/** Decodes the output of `scanToRow`. Returns undefined for any other value. */
export function scanFromRow(row: unknown): DirectiveScan | undefined {
  if (!Array.isArray(row) || row.length !== 5) return undefined
  const [requestRows, computedRows, opaqueRow, flags, watchedRows]: readonly unknown[] = row
  const requests = listOf(requestRows, INCLUDE_FILE_REQUESTS_MAX, requestFrom)
  const computed = listOf(computedRows, INCLUDE_FILE_REQUESTS_MAX, computedFrom)
  const watchedMacros = listOf(watchedRows, WATCHED_MACROS_MAX, watchedMacroFrom)
  if (requests === undefined || computed === undefined || watchedMacros === undefined) return undefined
  if (typeof opaqueRow !== 'string') return undefined
  const opaque = OPAQUE_OF.get(opaqueRow)
  if (opaque === undefined && opaqueRow !== '') return undefined
  if (typeof flags !== 'string' || ![...flags].every((letter) => LETTERS.has(letter))) return undefined
  return { ...flagsFrom(flags), requests, computed, opaque, watchedMacros }
}

/** Few combinations occur. */
const flagsFrom = memoize((letters: string) => {
  const flags = FLAG_NAMES.map((name) => [name, letters.includes(FLAGS[name])])
  return Object.fromEntries(flags) as Readonly<Record<FlagName, boolean>> // It has every name.
}, 256)

function requestFrom(text: unknown): IncludeRequest | undefined {
  if (typeof text !== 'string') return undefined
  const start = START_OF.get(text.charAt(0))
  const purpose = PURPOSE_OF.get(text.charAt(1))
  const name = text.slice(REQUEST_LETTERS)
  if (start === undefined || purpose === undefined || name === '' || name.includes('\0')) return undefined
  return { start, purpose, name }
}

function computedFrom(text: unknown): ComputedRequest | undefined {
  if (typeof text !== 'string') return undefined
  const purpose = PURPOSE_OF.get(text.charAt(0))
  const directive = DIRECTIVE_OF.get(text.charAt(1))
  const form = FORM_OF.get(text.charAt(2))
  const macro = text.slice(COMPUTED_LETTERS)
  if (purpose === undefined || directive === undefined || form === undefined || macro === '') return undefined
  return { purpose, directive, macro, form }
}

function watchedMacroFrom(text: unknown): WatchedMacro | undefined {
  if (typeof text !== 'string') return undefined
  const tells = TELLS_OF.get(text.charAt(0))
  return tells === undefined || text.length < 2 ? undefined : { macro: text.slice(1), tells }
}

function inverse<K extends string>(codes: Readonly<Record<K, string>>): ReadonlyMap<string, K> {
  const names = Object.keys(codes) as K[] // A record has no other keys than those of its type here.
  return new Map(names.map((name) => [codes[name], name]))
}
