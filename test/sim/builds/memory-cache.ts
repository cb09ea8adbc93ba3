import type { CompileResult } from '../../../src/cache/compile-result.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'

/** A client's cache, without a disk or a mesh. */
export function memoryCache() {
  const results = new Map<ActionKey, CompileResult>()
  const store = async (key: ActionKey, result: CompileResult) => void results.set(key, result)
  const look = async (key: ActionKey) => {
    const result = results.get(key)
    return result && ({ kind: 'hit', result, from: undefined } as const)
  }
  return {
    ...{ look, store, storeLater: store, storeLocally: store },
    has: (key: ActionKey) => results.has(key),
    lookUpAndClaim: async (key: ActionKey) => (await look(key)) ?? ({ kind: 'miss', end: () => undefined } as const),
    storeLarge: async (result: CompileResult) => result,
  }
}
