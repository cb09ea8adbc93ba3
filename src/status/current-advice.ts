import { existsSync } from 'node:fs'
import type { SharingAdvice } from '../cache/miss-reason.ts'

/** Advice as it applies now. A package manager deletes its directories after the compiles that the advice was made for. */
export function currentAdvice({ ifDeleted, ...advice }: SharingAdvice): SharingAdvice {
  if (ifDeleted === undefined || ifDeleted.directories.every((directory) => existsSync(directory))) return advice
  return { why: advice.why, remedy: ifDeleted.remedy, needsRecipe: false, isTemporary: true }
}
