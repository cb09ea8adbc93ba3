import { directiveAt, lineStart, type Region } from './source-layout.ts'

/** The packing of structures: how many values are pushed, and whether one is set without that. */
interface Packing {
  pushed: number
  isSet: boolean
}

/**
 * Whether clang might print `-Wpragma-pack`, because the packing is not the default where a file is entered or left. It
 * checks that only at a real `#include`.
 */
export function mayPackAcrossFiles(text: string, regions: readonly Region[]): boolean {
  const pragmas = [...text.matchAll(PRAGMA)]
  const packing = { pushed: 0, isSet: false }
  /** Those of each open system header that the project's code includes. */
  let ofHeader: string[] = []
  let depth = 0
  for (const [at, { end, step, isWarnedOf }] of pragmas.length === 0 ? [] : regions.entries()) {
    if (isWarnedOf) {
      // A system header cannot be balanced in any branch if its pragmas all point one way, as in `<pshpack1.h>`.
      if (new Set(ofHeader.map((action) => UNDOES.test(action))).size === 1) return true
      ofHeader = []
      depth = 0
    } else depth += Number(step === 'enters') - Number(step === 'returns')
    const includerIsWarnedOf = step === 'enters' ? regions[at - 1]?.isWarnedOf : step === 'returns' && isWarnedOf
    if (includerIsWarnedOf && !isDefault(packing)) return true
    const count = pragmas.findIndex(({ index }) => index >= end)
    for (const { 1: action = '', index } of pragmas.splice(0, count < 0 ? pragmas.length : count)) {
      if (directiveAt(text, index)?.macro !== undefined) {
        if (isWarnedOf && !isBalanced(text, index)) return true
      } else if (isWarnedOf) apply(packing, action)
      else if (depth <= 1) ofHeader.push(action)
    }
  }
  return false
}

/** Also matches in `_Pragma` and `__pragma`. */
const PRAGMA = /[Pp]ragma[\s("]+(?:pack\s*\(|(?:options\s+)?align\s*[=(])\s*(\w*)/g
const UNDOES = /^(?:pop|reset|)$/

function apply(packing: Packing, action: string): void {
  if (action === 'push' || /^(?:power|natural|native|packed|mac68k)$/.test(action)) packing.pushed += 1
  else if (action === 'pop' || action === 'reset') packing.pushed -= 1
  else if (packing.pushed === 0) packing.isSet = action !== ''
}

function isDefault({ pushed, isSet }: Packing): boolean {
  return pushed === 0 && !isSet
}

/** Whether the definition at an offset leaves the packing as it was. */
function isBalanced(text: string, at: number): boolean {
  const start = directiveAt(text, at)?.end ?? lineStart(text, at)
  const packing = { pushed: 0, isSet: false }
  const [definition = ''] = /^(?:\\\r?\n|.)*/.exec(text.slice(start)) ?? []
  for (const [, action = ''] of definition.matchAll(PRAGMA)) apply(packing, action)
  return isDefault(packing)
}
