import type { LocalReason } from '../../../action/local-reason.ts'
import { baseName } from '../../../base/paths/file-name.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import type { CompileInvocation, Language } from './invocation.ts'

export interface LanguageTraits {
  /** The language before preprocessing. Assembly uses the search path of `.S` files. */
  readonly source: Language
  /** The environment variables that add system include directories, in search order. */
  readonly includeVariables: readonly string[]
  readonly preprocessed?: true
  readonly cxx?: true
  readonly objectiveC?: true
  readonly assembly?: true
}

const C: LanguageTraits = { source: 'c', includeVariables: ['C_INCLUDE_PATH'] }
const CXX: LanguageTraits = { source: 'c++', includeVariables: ['CPLUS_INCLUDE_PATH'], cxx: true }
const OBJC: LanguageTraits = { source: 'objective-c', includeVariables: ['OBJC_INCLUDE_PATH'], objectiveC: true }
const OBJCXX: LanguageTraits = {
  source: 'objective-c++',
  includeVariables: ['CPLUS_INCLUDE_PATH', 'OBJCPLUS_INCLUDE_PATH'],
  cxx: true,
  objectiveC: true,
}
const ASSEMBLY: LanguageTraits = { source: 'assembler-with-cpp', includeVariables: ['C_INCLUDE_PATH'], assembly: true }

/** The languages that are distributed and cached. */
export const LANGUAGES: Readonly<Record<Language, LanguageTraits>> = {
  c: C,
  'c++': CXX,
  'objective-c': OBJC,
  'objective-c++': OBJCXX,
  'cpp-output': { ...C, preprocessed: true },
  'c++-cpp-output': { ...CXX, preprocessed: true },
  'objective-c-cpp-output': { ...OBJC, preprocessed: true },
  'objective-c++-cpp-output': { ...OBJCXX, preprocessed: true },
  assembler: ASSEMBLY,
  'assembler-with-cpp': ASSEMBLY,
}

export function isLanguage(name: string): name is Language {
  return Object.hasOwn(LANGUAGES, name)
}

/** The kind of a non-option argument: a supported source, a source that must be compiled locally, or a linker input. */
export type InputKind =
  | {
      readonly language: Language
      readonly needsTree?: LocalReason
      /** A header, which the compiler turns into a precompiled header. */
      readonly header?: true
      readonly moduleInterface?: true
    }
  | { readonly refused: LocalReason }
  | { readonly linkerInput: true }

/** Input kinds by file extension, which is case-sensitive. A leading dot does not start an extension. */
const EXTENSIONS: ReadonlyMap<string, InputKind> = new Map<string, InputKind>([
  ...kinds('c', { language: 'c' }),
  ...kinds('cc cp cpp cxx c++ C CPP', { language: 'c++' }),
  ...kinds('i', { language: 'cpp-output' }),
  ...kinds('ii', { language: 'c++-cpp-output' }),
  ...kinds('m', { language: 'objective-c' }),
  ...kinds('mm M', { language: 'objective-c++' }),
  ...kinds('mi', { language: 'objective-c-cpp-output' }),
  ...kinds('mii', { language: 'objective-c++-cpp-output' }),
  // The preprocessor does not see the files that the assembler includes.
  ...kinds('S sx', { language: 'assembler-with-cpp', needsTree: 'assembler-source' }),
  ...kinds('s', { language: 'assembler', needsTree: 'assembler-source' }),
  ...kinds('asm', { refused: 'assembler-source' }),
  ...kinds('h', { language: 'c', header: true }),
  ...kinds('hh H hp hpp hxx HPP h++ tcc', { language: 'c++', header: true }),
  ...kinds('inl', { refused: 'precompiled-header' }),
  ...kinds('gch pch', { refused: 'precompiled-header' }),
  ...kinds('cppm ccm cxxm c++m', { language: 'c++', moduleInterface: true }),
  ...kinds('ixx mpp pcm', { refused: 'modules' }),
  ...kinds('f for ftn fpp F FOR FTN f90 F90 f95 F95 f03 F03 f08 F08', { refused: 'unknown-language' }),
  ...kinds('ads adb d di go mod def cu cui cl hip cppi bc ll ast rs', { refused: 'unknown-language' }),
])

export const SOURCE_EXTENSIONS = [...EXTENSIONS].flatMap(([name, kind]) =>
  'language' in kind && !kind.header ? name : [],
)

/** Input kinds by the value of `-x`. A later entry overrides an earlier one. */
const NAMES: ReadonlyMap<string, InputKind> = new Map<string, InputKind>([
  ...Object.keys(LANGUAGES).flatMap((language) => (isLanguage(language) ? kinds(language, { language }) : [])),
  ...kinds('objc-cpp-output', { language: 'objective-c-cpp-output' }),
  ...kinds('objc++-cpp-output', { language: 'objective-c++-cpp-output' }),
  ...kinds('assembler', { language: 'assembler', needsTree: 'assembler-source' }),
  ...kinds('assembler-with-cpp', { language: 'assembler-with-cpp', needsTree: 'assembler-source' }),
  ...kinds('c-header', { language: 'c', header: true }),
  ...kinds('c++-header', { language: 'c++', header: true }),
  ...kinds('objective-c-header', { language: 'objective-c', header: true }),
  ...kinds('objective-c++-header', { language: 'objective-c++', header: true }),
  ...kinds('c++-system-header c++-user-header', { refused: 'precompiled-header' }),
  ...kinds('c++-module', { language: 'c++', moduleInterface: true }),
])

const LINKER_INPUT: InputKind = { linkerInput: true }
const UNKNOWN: InputKind = { refused: 'unknown-language' }

/**
 * Classifies `input`, given the `-x` in force, if any. A C++ driver treats `.c` as C++. It does the same with `.i`,
 * which is then preprocessed twice, so that case runs locally.
 */
export function inputKind(input: string, explicit: string | undefined, cxxDriver: boolean): InputKind {
  if (explicit !== undefined) return NAMES.get(explicit) ?? UNKNOWN
  const name = baseName(input)
  const dot = name.lastIndexOf('.')
  const kind = dot <= 0 ? undefined : EXTENSIONS.get(name.slice(dot + 1))
  if (kind === undefined) return LINKER_INPUT
  if (!cxxDriver || !('language' in kind)) return kind
  const driven = DRIVEN_AS_CXX.get(kind.language)
  if (driven === undefined) return kind
  return 'language' in driven ? { ...kind, ...driven } : driven
}

const DRIVEN_AS_CXX: ReadonlyMap<Language, InputKind> = new Map<Language, InputKind>([
  ['c', { language: 'c++' }],
  ['cpp-output', UNKNOWN],
])

/** Whether the toolchain id of this family covers the programs that compile the language. */
export function canCompile(family: CompilerFamily, language: Language): boolean {
  return !LANGUAGES[language].objectiveC || FAMILIES[family].driver.compilesObjectiveC
}

/** Whether a language needs no preprocessing. */
export function isPreprocessed(language: Language): boolean {
  return LANGUAGES[language].preprocessed === true
}

/** Whether a compile's source needs no preprocessing, because of its language or of an option. */
export function hasPreprocessedSource({ language, options }: Pick<CompileInvocation, 'language' | 'options'>): boolean {
  const last = options.findLast(({ trait, args }) => trait === 'preprocessed-input' || args[0] === '-fno-preprocessed')
  return isPreprocessed(language) || last?.trait === 'preprocessed-input'
}

/** Whether a source is for the assembler, not for the compiler proper. */
export function isAssembly(language: Language): boolean {
  return LANGUAGES[language].assembly === true
}

function kinds(names: string, kind: InputKind): readonly (readonly [string, InputKind])[] {
  return names.split(' ').map((name) => [name, kind] as const)
}
