import type { CompileResult } from './compile-result.ts'
import type { ActionKey } from './digest.ts'

/** How a tool stores a result, so that calls with other paths can use it. */
export interface StoredForm {
  /** The stored names of the outputs. A result always has the first. */
  readonly names: readonly string[]
  /** Undefined if the result must not be stored. */
  toStored(result: CompileResult): CompileResult | undefined
  /** Moves a stored result to the paths of this call. Undefined if it might then differ from a run's. */
  fromStored(result: CompileResult): CompileResult | undefined
}

/** One place where the cache may have an action's result. Only the tool knows what the key covers. */
export interface Lookup extends StoredForm {
  readonly key: ActionKey
  /** Whether only this machine's cache is asked. */
  readonly isLocal?: boolean
  /** Set if the results under this key are failures. */
  readonly exitCode?: number
}

/** For results that are stored as they are. */
export function plainForm(names: readonly string[]): StoredForm {
  return { names, toStored: (result) => result, fromStored: (result) => result }
}

/** Ends the part of a stored name that may differ between lookups: `/home/ada/project/./build/main.o`. */
export const ROOT_SEPARATOR = '/./'

/** Whether a stored output's path matches one of a lookup's names. */
export function isNamed(path: string, wanted: string): boolean {
  return path === wanted || (wanted.startsWith(ROOT_SEPARATOR) && path.slice(path.indexOf(ROOT_SEPARATOR)) === wanted)
}
