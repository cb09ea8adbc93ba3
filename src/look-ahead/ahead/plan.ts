import { baseName, withSuffix } from '../../base/paths/file-name.ts'
import type { Affected } from './past-compile.ts'

/** What is to be compiled after files were saved, and in which order. */
export interface SavePlan {
  /** One compile for each saved file. If these fail, the rest is not run. */
  readonly first: readonly Affected[]
  /** All others, the most expensive first. */
  readonly rest: readonly Affected[]
}

/**
 * A saved source comes first. For a saved header, that is the source of the same name, or else the cheapest that
 * includes it.
 */
export function planFor(affected: readonly Affected[]): SavePlan {
  const first = new Set(affected.filter(({ source, saved }) => saved.includes(source)))
  const tried = new Set([...first].flatMap(({ saved }) => saved))
  for (const path of new Set(affected.flatMap(({ saved }) => saved))) {
    if (tried.has(path)) continue
    const [chosen] = affected.filter(({ saved }) => saved.includes(path)).sort(nearest(path))
    if (chosen === undefined) continue
    first.add(chosen)
    for (const each of chosen.saved) tried.add(each)
  }
  const rest = affected.filter((each) => !first.has(each)).sort((a, b) => b.costMs - a.costMs)
  return { first: [...first], rest }
}

function nearest(header: string): (a: Affected, b: Affected) => number {
  const name = withSuffix(baseName(header), '')
  const isNamed = ({ source }: Affected) => Number(withSuffix(baseName(source), '') === name)
  return (a, b) => isNamed(b) - isNamed(a) || a.costMs - b.costMs
}
