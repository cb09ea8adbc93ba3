import { isBelow } from '../../../base/is-below.ts'
import { FAMILIES } from '../families/families.ts'
import { type DirectoriesQuestion, prefixMap } from './movable.ts'

/** Whether a compiler is recent enough for one of its family's `mapsSince`. An unknown version is not. */
export function isProved(
  { invocation, major = 0 }: DirectoriesQuestion,
  what: keyof (typeof FAMILIES)['gcc']['outputs']['mapsSince'],
): boolean {
  return major >= FAMILIES[invocation.family].outputs.mapsSince[what]
}

/**
 * Returns what the user's prefix maps make of a path in debug information or in macros: nothing if none applies, and every
 * possible name where compilers disagree on which one wins.
 */
export function mappedNames(
  question: DirectoriesQuestion,
  use: 'debug' | 'macro',
): (path: string) => readonly string[] {
  const { options } = question.invocation
  const maps = options
    .flatMap(({ args: [arg = ''] }) => prefixMap(arg) ?? [])
    .filter(({ kind }) => kind === use || kind === 'file')
  if (maps.length === 0) return () => NONE
  const innerWins = isProved(question, 'fileNames')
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

const NONE: readonly string[] = []
