import { preprocessedFiles } from '../../../action/line-markers.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { optionIn } from '../calls/reading-options.ts'
import { isPreprocessed, LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'

/** The output of a preprocessor, which was given the family's `namesUsedHeader` if a precompiled header matters. */
export interface PreprocessedText {
  /** One character for each byte. */
  readonly text: string
  /** Whether its macros are left unexpanded, as with `-fdirectives-only`. */
  readonly isUnexpanded?: boolean
  /** The precompiled headers that the compile may use, although the text does not name them. */
  readonly precompiled: readonly string[]
}

/** `cause` is the precompiled header, or the file with the pragma. */
export interface HiddenFromText {
  readonly reason: 'precompiled-header' | 'option-pragma'
  readonly cause: string
}

/**
 * Why preprocessed text may not show what the compiler will see. Undefined if it does. Whatever derives a key or a result
 * from such text has to ask this.
 *
 * - A precompiled header holds code and macros that are not in the text. gcc only names it, and clang reads its sources
 *   without the macros that it was made with.
 * - gcc changes macros such as `__AVX2__` at `#pragma GCC target` or `optimize` when it compiles, but not always when it
 *   only preprocesses. The text may then show the wrong branch of a later `#if`.
 */
export function hiddenFromText(
  { family, language }: Pick<CompileInvocation, 'family' | 'language'>,
  { text, isUnexpanded, precompiled }: PreprocessedText,
): HiddenFromText | undefined {
  const [, named] = USED_PRECOMPILED.exec(text) ?? []
  const header = named === undefined ? precompiled[0] : Buffer.from(named, 'latin1').toString()
  if (header !== undefined) return { reason: 'precompiled-header', cause: header }
  if (!FAMILIES[family].preprocessed.missesOptionPragmas || isPreprocessed(language)) return undefined
  // For C++, a full run of the preprocessor agrees with the compiler.
  const file = isUnexpanded || !LANGUAGES[language].cxx ? fileWithOptionPragma(text) : undefined
  return file === undefined ? undefined : { reason: 'option-pragma', cause: file }
}

/** The precompiled headers that a compile would use if they exist, and that its preprocessor does not name. */
export function unnamedPrecompiled(invocation: CompileInvocation): readonly string[] {
  const { namesUsedHeader, suffixes } = FAMILIES[invocation.family].precompiled
  if (namesUsedHeader.length > 0) return []
  const inPlaceOfHeaders = invocation.options.flatMap(({ trait, args }) =>
    trait === 'forced-include' ? suffixes.map((suffix) => `${optionIn(invocation, args)?.value}${suffix}`) : [],
  )
  return [...invocation.precompiled, ...inPlaceOfHeaders]
}

/** gcc's own headers of intrinsics do not count, because they restore the options. */
function fileWithOptionPragma(text: string): string | undefined {
  for (const { index } of text.matchAll(OPTION_PRAGMA)) {
    const file = fileAt(text, index)
    if (!OF_GCC.test(file)) return file
  }
  return undefined
}

const USED_PRECOMPILED = /#pragma GCC pch_preprocess "(.*)"/
/** Without `#pragma`, so that it also matches in a macro that is not expanded yet. */
const OPTION_PRAGMA = /\bGCC[ \t]+(?:target|optimize)\b/g
/** As in `/usr/lib/gcc/x86_64-linux-gnu/12/include/avxintrin.h`. */
const OF_GCC = /[\\/]gcc(?:-cross)?(?:[\\/][^\\/]+){2}[\\/]include[\\/][^\\/]+$/

/** The file that a part of preprocessed text came from. */
export function fileAt(text: string, at: number): string {
  for (let end = at; end > 0;) {
    const start = text.lastIndexOf('\n#', end - 1) + 1
    const line = text.slice(start, text.indexOf('\n', start))
    const [name] = MARKER.test(line) ? preprocessedFiles(Buffer.from(line, 'latin1')) : []
    if (name !== undefined) return name
    end = start - 1
  }
  return ''
}

const MARKER = /^#(?:line)? \d/
