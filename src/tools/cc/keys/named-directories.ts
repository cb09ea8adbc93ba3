import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import { anyOf } from '../includes/source-text.ts'
import { isStandardHeader } from '../includes/system-headers.ts'

/**
 * The directories whose paths a compile's code can get at, judging by its preprocessed text. The object cannot show that:
 * it may hold only the length of `__FILE__`, a letter or a hash. No `#if` can test a path, so the answer is the same for
 * all compiles with one layout digest.
 */
export function namedDirectories(
  text: string,
  family: CompilerFamily,
  directories: readonly string[],
): readonly string[] {
  const hasPathsInTypes = !FAMILIES[family].outputs.mapsAllFileNames
  // File names alternate with the code that follows their line markers.
  const parts = text.split(LINE_MARKER)
  const pieces = parts.map((part, at) => (at % 2 === 0 ? part : ''))
  const whole = pieces.join('\n')
  const code = onlyThrowsMessages(whole)
    ? pieces.map((piece, at) => withoutMessages(piece, parts[at - 1] ?? '')).join('\n')
    : whole
  const namesFunction = () => {
    const own = pieces.filter((_, at) => at % 2 === 0 && !isStandardHeader(parts[at - 1] ?? '')).join('\n')
    return FUNCTION_NAME.test(own) || namesConversion(own)
  }
  const isUnclear =
    parts.length === 1 ||
    LOCATION.test(code) ||
    (hasPathsInTypes && namesFunction()) ||
    code.match(PRAGMA)?.some((pragma) => !PLAIN_PRAGMAS.some((pattern) => pattern.test(pragma.trim())))
  // Compilers may escape bytes outside ASCII, so only the part before them is sure to appear.
  return isUnclear ? directories : directories.filter((directory) => code.includes(directory.replace(/[^ -~].*/s, '')))
}

/**
 * pybind11 3 has its own path in messages of templates that few modules instantiate. They go to a function that is never
 * inlined and only throws them, so that, as with `assert`, an object holds such a path in full or does not depend on it.
 */
function withoutMessages(code: string, file: string): string {
  return file.includes('/include/pybind11/') ? code.replace(/\bpybind11_fail\((?:\s*"[^"\\\n]*")+\s*\);/g, '') : code
}

/** Whether that function is defined, and each definition is as described above. */
function onlyThrowsMessages(code: string): boolean {
  const definitions = code.match(/\bpybind11_fail\s*\([^()";]*\)[\s\w]*\{/g)?.length
  return definitions !== undefined && definitions === code.match(THROWING_DEFINITION)?.length
}

const THROWING_DEFINITION =
  /\bnoinline\)\)\s+inline\s+void pybind11_fail\(const [\w:]+ [*&]reason\) \{(?:(?!reason)[^{}]){0,2000}throw std::runtime_error\(reason\);\s*\}/g

/** Whether a conversion function uses its own name, which for clang holds the type. */
function namesConversion(code: string): boolean {
  if (!OWN_NAME.test(code)) return false
  // The depth of braces within such a function's declaration. A raw string may hide any number of them.
  let depth: number | undefined
  for (const [token] of code.matchAll(CONVERSION_TOKEN)) {
    if (token.startsWith('operator')) depth ??= 0
    else if (depth === undefined) continue
    else if (OWN_NAME.test(token) || token === 'R"') return true
    else if (token === '{') depth += 1
    else if (token === '}') depth = depth > 1 ? depth - 1 : undefined
    else if (token === ';' && depth === 0) depth = undefined
  }
  return false
}

const OWN_NAME = /\b(?:__func__|__FUNCTION__|__builtin_FUNCTION)\b/
const CONVERSION_TOKEN = anyOf(
  [/\boperator\s+(?!(?:bool|new|delete|co_await)\b)[\w:]/, OWN_NAME, /R"|"(?:[^"\\\n]|\\.)*"|'\\?[{};"]'|[{};]/],
  'g',
)

const LINE_MARKER = /^# \d+ "((?:[^"\\\n]|\\.)*)"(?: \d)*$/m
/** As a default argument, these give the file of the caller, which may be in any directory. */
const LOCATION = /__builtin_FILE|source_location/
/** clang names a lambda or an unnamed type after its file, and a template may get it from any directory. */
const FUNCTION_NAME = /__PRETTY_FUNCTION__|_FUNCSIG|__builtin_dump_struct/

const PRAGMA = /(?<=^[ \t]*#[ \t]*pragma\b).*/gm
/** Any other pragma may take an expression whose macros only the compiler expands: `#pragma unroll sizeof NAME`. */
const PLAIN_PRAGMAS = [
  /^(?:GCC|clang) +(?:diagnostic|visibility|system_header|poison|push_options|pop_options|ivdep|assume_nonnull)\b/,
  /^(?:once|STDC|message|warning|mark|region|endregion|push_macro|pop_macro|weak|redefine_extname|pack)\b/,
  /^(?:GCC +)?(?:target|optimize|unroll|nounroll)(?:"[^"\\]*"|[\d\s(),])*$/,
  // The preprocessor expands these if they have any effect.
  /^omp\b/,
]
