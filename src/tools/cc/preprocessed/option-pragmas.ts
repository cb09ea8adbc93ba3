import { preprocessedFiles } from '../../../action/line-markers.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'

/**
 * The file in which preprocessed text has `#pragma GCC target` or `optimize`. gcc changes macros such as `__AVX2__` there
 * when it compiles, but not always when it only preprocesses, so the text may show the wrong branch of a later `#if`. Its
 * own headers of intrinsics do not count, because they restore the options. `text` has one character for each byte.
 */
export function fileWithOptionPragma(text: string): string | undefined {
  for (const { index } of text.matchAll(OPTION_PRAGMA)) {
    const file = fileAt(text, index)
    if (!OF_GCC.test(file)) return file
  }
  return undefined
}

/** Whether the fully preprocessed text of such a source needs that check. For C++, the preprocessor and the compiler agree. */
export function missesOptionPragmas({ family, language }: Pick<CompileInvocation, 'family' | 'language'>): boolean {
  return FAMILIES[family].preprocessed.missesOptionPragmas && !LANGUAGES[language].cxx
}

/** Without `#pragma`, so that it also matches in a macro that is not expanded yet. */
const OPTION_PRAGMA = /\bGCC[ \t]+(?:target|optimize)\b/g
/** As in `/usr/lib/gcc/x86_64-linux-gnu/12/include/avxintrin.h`. */
const OF_GCC = /[\\/]gcc(?:-cross)?(?:[\\/][^\\/]+){2}[\\/]include[\\/][^\\/]+$/

/** The file that a part of preprocessed text came from. */
export function fileAt(text: string, at: number): string {
  for (let end = at; end > 0; ) {
    const start = text.lastIndexOf('\n#', end - 1) + 1
    const line = text.slice(start, text.indexOf('\n', start))
    const [name] = MARKER.test(line) ? preprocessedFiles(Buffer.from(line, 'latin1')) : []
    if (name !== undefined) return name
    end = start - 1
  }
  return ''
}

const MARKER = /^#(?:line)? \d/
