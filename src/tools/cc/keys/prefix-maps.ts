import { BUILD_FILES_MAX } from '../../../action/tree-files.ts'
import { memoize } from '../../../base/collections/memoize.ts'
import { isBelow } from '../../../base/paths/is-below.ts'
import { LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import { type DirectoryFacts, prefixMaps } from './movable.ts'

/** Whether a compiler is recent enough for one of its family's `mapsSince`. An unknown version is not. */
export function isProved(
  { invocation, major = 0 }: DirectoryFacts,
  what: keyof (typeof FAMILIES)['gcc']['outputs']['mapsSince'],
): boolean {
  return major >= FAMILIES[invocation.family].outputs.mapsSince[what]
}

/**
 * Whether no version of this compiler maps all paths in the function names that a compile may use. Even clang 22 leaves
 * that of a lambda in a template argument such as `&Class<Lambda>::member`.
 */
export function hasUnmappedFunctionNames(compileFacts: DirectoryFacts): boolean {
  const { family, language } = compileFacts.invocation
  return !FAMILIES[family].outputs.mapsAllFileNames && LANGUAGES[language].cxx === true && namesFunctions(compileFacts)
}

/** Whether the source or a macro on the command line may expand a function's full name. */
export function namesFunctions({ invocation, naming }: DirectoryFacts): boolean {
  return naming.namesFunctions !== false || invocation.args.some((arg) => NAMES_FUNCTIONS.test(arg))
}

/**
 * Returns what the user's prefix maps make of a path in debug information or in macros: nothing if none applies, and every
 * possible name where compilers disagree on which one wins.
 */
export function mappedNames(compileFacts: DirectoryFacts, use: 'debug' | 'macro'): (path: string) => readonly string[] {
  const maps = prefixMaps(compileFacts.invocation.options).filter(({ kind }) => kind === use || kind === 'file')
  if (maps.length === 0) return () => NONE
  const rules = { maps, innerWins: isProved(compileFacts, 'fileNames') }
  return mapperOf(JSON.stringify(rules))
}

/** The compiles of a build have the same maps, and share most of their headers. */
const mapperOf = memoize((rules: string) => memoize(newMapper(JSON.parse(rules)), BUILD_FILES_MAX), 2)

interface MappingRules {
  readonly maps: ReturnType<typeof prefixMaps>
  readonly innerWins: boolean
}

function newMapper({ maps, innerWins }: MappingRules): (path: string) => readonly string[] {
  const once = (path: string) => {
    const matches = maps.filter(({ from }) => path.startsWith(from))
    const last = matches.at(-1)
    if (last === undefined) return NONE
    const isLongest = matches.every(
      (map) => map === last || (map.kind === last.kind && map.from.length < last.from.length),
    )
    return (innerWins && isLongest && isBelow(path, last.from) ? [last] : matches).map(
      ({ from, to }) => to + path.slice(from.length),
    )
  }
  // The assembler maps the compiler's names again.
  return (path) => once(path).flatMap((name) => [name, ...once(name)])
}

const NAMES_FUNCTIONS = /source_location|__PRETTY_FUNCTION__|_FUNCSIG/
const NONE: readonly string[] = []
