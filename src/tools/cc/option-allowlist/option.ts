import type { LocalReason } from '../../../action/local-reason.ts'
import type { OptionStage, OptionTrait, PathUse } from '../calls/invocation.ts'

/** Space-separated names of options, by where their value is. A trailing `=` is part of the name. */
interface OptionNames {
  /** It is joined to the name, and may be empty. */
  readonly glued?: string
  /** It is joined, or else the next argument. */
  readonly either?: string
  /** They have none. */
  readonly none?: string
  /** It is the next argument. */
  readonly next?: string
}

export type ValuePosition = keyof OptionNames

/** Options that the command-line parser handles itself. All others are only described by the tables. */
export type OptionRole =
  | 'object' // -c
  | 'assembly' // -S
  | 'preprocess' // -E, -M and similar
  | 'ask' // --version and similar: quick, harmless queries about the compiler
  | 'output'
  | 'language'
  | 'architecture'
  | 'dependencies' // -MD and similar
  | 'preprocessor-args' // -Wp, and -Xpreprocessor
  | 'assembler-args' // -Wa,
  | 'inner-args' // -Xclang
  | 'modules' // options for C++20 modules: supported only in certain combinations
  | 'time-trace' // -ftime-trace: what it writes depends on the output's name
  | 'profile-use' // -fprofile-use and similar: what they read depends on the output's name

/** What an option does to a compile. */
export type OptionMeaning =
  | {
      readonly stage: OptionStage
      readonly trait?: OptionTrait
      readonly paths?: PathUse
      /** Tells the values for which `paths` is `none`. */
      readonly isPathFree?: (value: string) => boolean
      /** The suffix of an extra file that the option makes the compiler write next to the output. */
      readonly writes?: string
      /** The kind of file that the value names: an extra input, an extra output or a precompiled header. */
      readonly names?: 'input' | 'output' | 'precompiled'
      /** Rules out preprocessed mode: the compile is sent as an input tree, or runs locally with this reason. */
      readonly needsTree?: LocalReason
      /** If set, only these values are allowed. */
      readonly known?: KnownNames
      /** The option matches only if its value does not look like a file name. */
      readonly plain?: true
      /** If set, only the values that it accepts are allowed. */
      readonly accepts?: (value: string) => boolean
    }
  | { readonly local: LocalReason }
  | { readonly role: OptionRole }

/** The values that an option allows. A `PathUse` overrides that of the option's row. */
export type KnownNames = ReadonlyMap<string, PathUse | undefined>

/** One row of an option table: options that share a meaning. */
export type OptionRow = OptionNames & OptionMeaning

/** One option found on a command line. */
export interface OptionMatch {
  readonly name: string
  readonly meaning: OptionMeaning
  readonly value: string | undefined
  /** How many arguments the option occupies. */
  readonly argCount: 1 | 2
}

interface Entry {
  readonly name: string
  readonly value: ValuePosition
  readonly meaning: OptionMeaning
}

/** Option rows indexed for constant-time lookup. */
export interface OptionTable {
  readonly whole: ReadonlyMap<string, Entry>
  /** Options that take a joined value, indexed by their first two characters, longest name first. */
  readonly beginnings: ReadonlyMap<string, readonly Entry[]>
}

/** With `-O -W`, a test builds real projects as if the options that begin like these were unknown. */
const UNLISTED_IN_TESTS = process.env['HG_UNLISTED_OPTIONS']?.match(/\S+/g) ?? []

/** Builds an option table. A later row overrides an earlier one with the same name. */
export function optionTable(...tables: readonly (readonly OptionRow[])[]): OptionTable {
  const whole = new Map<string, Entry>()
  const joined = new Map<string, Entry>()
  for (const { glued, either, none, next, ...meaning } of tables.flat()) {
    const names = { glued, either, none, next }
    for (const value of ['glued', 'either', 'none', 'next'] as const) {
      for (const name of names[value]?.match(/\S+/g) ?? []) {
        if ('stage' in meaning && UNLISTED_IN_TESTS.some((start) => name.startsWith(start))) continue
        const entry = { name, value, meaning }
        whole.set(name, entry)
        if (value === 'glued' || value === 'either') joined.set(name, entry)
      }
    }
  }
  const longestFirst = [...joined.values()].sort((a, b) => b.name.length - a.name.length)
  const beginnings = Map.groupBy(longestFirst, ({ name }) => name.slice(0, 2))
  return { whole, beginnings }
}

/** The option that begins at `args[at]`, or undefined if it is in no table or lacks its value. */
export function matchOption(table: OptionTable, args: readonly string[], at: number): OptionMatch | undefined {
  const arg = args[at] ?? ''
  const whole = table.whole.get(arg)
  if (whole !== undefined) {
    const { name, meaning } = whole
    if (whole.value === 'none') return { name, meaning, value: undefined, argCount: 1 }
    if (whole.value === 'glued') return { name, meaning, value: '', argCount: 1 }
    const value = args[at + 1]
    return value !== undefined && holdsFor(meaning, value) ? { name, meaning, value, argCount: 2 } : undefined
  }
  const begun = table.beginnings.get(arg.slice(0, 2))?.find(({ name }) => arg.startsWith(name))
  if (begun === undefined) return undefined
  const { name, meaning } = begun
  const value = arg.slice(name.length)
  return holdsFor(meaning, value) ? { name, meaning, value, argCount: 1 } : undefined
}

function holdsFor(meaning: OptionMeaning, value: string): boolean {
  if (!('stage' in meaning)) return true
  if (meaning.known !== undefined && !meaning.known.has(listedName(meaning.known, value))) return false
  return (!meaning.plain || isPlain(value)) && meaning.accepts?.(value) !== false
}

/** How an option can bring a path into the output. */
export function pathUseOf({ meaning, value = '' }: OptionMatch): PathUse | undefined {
  if (!('stage' in meaning)) return undefined
  if (meaning.isPathFree?.(value)) return 'none'
  return meaning.known?.get(listedName(meaning.known, value)) ?? meaning.paths
}

/** The name to look a value up by, without a `no-` prefix and anything after `=`: `sanitize=` for `sanitize=address`. */
function listedName(known: KnownNames, value: string): string {
  const name = value.slice(0, value.indexOf('=') + 1) || value
  return name.startsWith('no-') && !known.has(name) ? name.slice(3) : name
}

/** The meaning of an option that needs an input tree for this reason, and its compile and link in one call. */
export function treeInOneCall(needsTree: LocalReason) {
  return { stage: 'both', trait: 'one-call', needsTree } as const
}

/** Options that name a processor, an architecture or a floating-point unit. */
export const PROCESSOR_OPTIONS = '-march= -mcpu= -mtune= -mfpu='

/** Whether a value may be one of those names. No compiler opens it, so it may have dots: `armv8-m.main+fp.dp`. */
export function isProcessorName(value: string): boolean {
  return isPlain(value.replaceAll('.', ''))
}

/** Whether a value looks like a keyword or a number (`10.9`) rather than a file name (`list.txt`). */
function isPlain(value: string): boolean {
  return /^(?:[\w=,:+#-]|\.(?=\d))*$/.test(value)
}
