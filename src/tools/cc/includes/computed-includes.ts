import { INCLUDE_DEFINITIONS_MAX, INCLUDE_SCANS_MAX } from '../../../base/limits/limits.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { Fact, PathTable } from '../../../inputs/path-table.ts'
import type { ComputedRequest, IncludeRequest } from './directive-scan.ts'
import { decodeName } from './header-name.ts'
import {
  type Definition,
  type Definitions,
  definedHashes,
  definitionFromOption,
  macroHash,
  scanDefinitions,
} from './scan-definitions.ts'
import { type ProbeCalls, probeCalls } from './scan-probe.ts'

/** `from` is the directory to search first, if the macro is called in a different file than the one defining it. */
interface FoundRequest extends IncludeRequest {
  readonly from?: string
}

/** The header names that the macro of a computed include may expand to. */
export interface ComputedNames {
  readonly requests: readonly FoundRequest[]
  /** Whether the macro may also expand to something that only a preprocessor can work out. */
  readonly unresolved: boolean
}

/** Reserved names, and unreserved ones that compilers predefine anyway and that can occur in `<linux/x.h>`. */
const PREDEFINED = /^(?:_[_A-Z].*|linux|unix|i386|arm|sparc|sun|vax|mips)$/

/** Limit on identifiers in a header name, since all files are searched for each one. Boost has eight. */
const IDENTIFIERS_MAX = 32

/** Limit on macros that wrap one another; far more than real code has. */
const WRAPPERS_MAX = 16

/** Everything that `#include NAME` may expand to, given the `-D` values in `options` and the definitions in `entries`. */
export function resolveComputed(
  table: PathTable,
  request: ComputedRequest,
  options: readonly string[],
  entries: readonly FileEntry[],
): ComputedNames {
  const given = options.map(definitionFromOption)
  const defined = (macro: string) => definitionsOf(table, macro, given, entries)
  if (request.form === 'probe') return probedNames(table, request, { options, defined }, entries)
  if (request.form === 'words') return { requests: [], unresolved: mayExpand(request.macro, defined) }
  const requests: FoundRequest[] = []
  const visited = new Set<string>()
  const waiting = [request.macro]
  for (let macro = waiting.pop(); macro !== undefined; macro = waiting.pop()) {
    if (visited.has(macro)) continue
    visited.add(macro)
    const definitions = defined(macro)
    if (definitions === undefined) return UNRESOLVED
    // Give up on built-in macros such as `__FILE__`, and on non-ASCII names, which have two spellings.
    if (NOT_ASCII.test(macro) || (definitions.length === 0 && PREDEFINED.test(macro))) return UNRESOLVED
    if (definitions.length > 0 && (request.form === 'more' || request.directive === 'other')) return UNRESOLVED
    for (const definition of definitions) {
      if (definition.kind === 'other') return UNRESOLVED
      if (definition.kind === 'alias') waiting.push(definition.macro)
      else if (definition.kind !== 'function') {
        const name = decodeName(definition.name)
        if (name === undefined) return UNRESOLVED
        if (definition.kind === 'angle' && mayExpand(definition.name, defined)) return UNRESOLVED
        requests.push({ start: definition.kind, purpose: request.purpose, name })
      }
    }
  }
  return { requests, unresolved: false }
}

/** Collects the arguments of all calls to a macro that wraps `__has_include`, and to those that wrap it. */
function probedNames(
  table: PathTable,
  { macro, purpose, directive }: ComputedRequest,
  { options, defined }: Macros,
  entries: readonly FileEntry[],
): ComputedNames {
  const requests: FoundRequest[] = []
  const wrappers = new Set([macro])
  for (const wrapper of wrappers) {
    if (wrappers.size > WRAPPERS_MAX || options.some((option) => option.includes(wrapper, 1))) return UNRESOLVED
    for (const entry of entries) {
      const calls = table.fact(entry, PROBE_CALLS, wrapper)
      if (calls === undefined || (calls.names.length > 0 && directive === 'other')) return UNRESOLVED
      for (const next of calls.wrappers) wrappers.add(next)
      for (const { start, name: latin1 } of calls.names) {
        const name = decodeName(latin1)
        // The search may begin beside a symlink or beside its target.
        const isUnclear = start === 'angle' ? mayExpand(latin1, defined) : entry.stat?.link !== undefined
        if (name === undefined || isUnclear) return UNRESOLVED
        requests.push({ start, purpose, name, from: entry.folder.path })
      }
    }
  }
  return { requests, unresolved: false }
}

/** Returns undefined if a file has changed, is unreadable or is too complex to scan. */
function definitionsOf(
  table: PathTable,
  macro: string,
  given: readonly ReturnType<typeof definitionFromOption>[],
  entries: readonly FileEntry[],
): readonly Definition[] | undefined {
  const found = given.flatMap(([name, definition]) => (name === macro ? definition : []))
  const hash = macroHash(macro)
  for (const entry of entries) {
    if (table.fact(entry, DEFINED)?.includes(hash) === false) continue
    const inFile = table.fact(entry, DEFINITIONS)
    if (inFile === undefined) return undefined
    found.push(...(inFile.get(macro) ?? []))
  }
  return found
}

/** The macros of one compile. */
interface Macros {
  /** The values of `-D`. */
  readonly options: readonly string[]
  readonly defined: (macro: string) => readonly Definition[] | undefined
}

const DEFINED: Fact<readonly number[]> = { of: definedHashes, keptMax: INCLUDE_SCANS_MAX }
const DEFINITIONS: Fact<Definitions> = { of: scanDefinitions, keptMax: INCLUDE_DEFINITIONS_MAX }
/** The arguments of macros that wrap `__has_include`. */
const PROBE_CALLS: Fact<ProbeCalls> = { of: probeCalls, keptMax: 4 * INCLUDE_SCANS_MAX }

const NOT_ASCII = /[^\x20-\x7e]/

/** When a macro expands to `<linux/x.h>`, the identifiers in that name are macro-expanded too. */
function mayExpand(name: string, defined: Macros['defined']): boolean {
  if (NOT_ASCII.test(name)) return true
  const words = [...name.matchAll(/([a-zA-Z_$][\w$]*)(\()?/g)]
  if (words.length > IDENTIFIERS_MAX) return true
  return words.some(
    ([, word = '', called]) =>
      PREDEFINED.test(word) || (defined(word)?.some(({ kind }) => kind !== 'function' || called !== undefined) ?? true),
  )
}

const UNRESOLVED: ComputedNames = { requests: [], unresolved: true }
