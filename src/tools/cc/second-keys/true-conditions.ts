import type { PrintedMacro } from './read-text.ts'

const TEST = /defined(?:\s*\(\s*(\w+)\s*\)|\s+(\w+))/g
const ALTERNATIVES = new RegExp(`^\\s*#\\s*(?<keyword>if|elif)\\s+${TEST.source}(?:\\s*\\|\\|\\s*${TEST.source})*\\s*$`)

/**
 * Whether two versions of a directive both hold, as after a platform was added to `#if defined(A) || defined(B)`. They
 * must share a macro that the compiler or the command line defines, and that no file defines or undefines.
 */
export function bothHold(directives: readonly [string, string], definitions: readonly PrintedMacro[]): boolean {
  const [one, other] = directives.map(alternativesOf)
  if (one === undefined || one.keyword !== other?.keyword) return false
  const shared = one.names.intersection(other.names)
  return shared.values().some((name) => {
    const [first, ...later] = definitions.filter((each) => each.name === name)
    return first?.text.startsWith('#define') && first.inclusion.file === undefined && later.length === 0
  })
}

/** Undefined unless the directive only tests whether one of some macros is defined. */
function alternativesOf(
  directive: string,
): { readonly keyword: string; readonly names: ReadonlySet<string> } | undefined {
  const joined = directive.replace(/\\\n(?!$)/g, '')
  const keyword = ALTERNATIVES.exec(joined)?.groups?.['keyword']
  if (keyword === undefined) return undefined
  return { keyword, names: new Set(joined.matchAll(TEST).map(([, enclosed, bare = '']) => enclosed ?? bare)) }
}
