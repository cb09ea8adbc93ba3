import type { SharingCure } from '../../cache/miss-reason.ts'
import { type MovableQuestion, movableRoot } from '../../compiler/movable.ts'

/**
 * The prefix map with which other directories can share a compile's result, given that they cannot now. Undefined if
 * something else prevents that too.
 */
export function sharingCure(question: MovableQuestion): SharingCure | undefined {
  const { invocation, naming } = question
  const root = movableRoot({ ...question, sharesDebugInfo: true, naming: { ...naming, namesFiles: false } })
  if (root === undefined) return undefined
  const options = [`-ffile-prefix-map=${root}=.`]
  const mapped = { ...invocation, options: [...invocation.options, { args: options, stage: 'compile' } as const] }
  if (movableRoot({ ...question, invocation: mapped }) === undefined)
    return naming.namesFiles ? { cause: 'file-macro', options: [] } : undefined
  if (options.every((option) => invocation.args.includes(option))) return undefined
  const hasDebugInfo = movableRoot({ ...question, naming: { ...naming, namesFiles: false } }) === undefined
  return { cause: hasDebugInfo ? 'debug-info' : 'file-macro', options }
}
