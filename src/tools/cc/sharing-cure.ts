import { isBelow } from '../../base/is-below.ts'
import type { SharingCure } from '../../cache/miss-reason.ts'
import { hasDebugInfo, isMovableKind, type MovableQuestion, movableRoot } from './keys/movable.ts'

/**
 * The prefix map with which other directories can share a compile's result, given that they cannot now. Undefined if
 * something else prevents that too. `earlierCwd` is where the same files were compiled before.
 */
export function sharingCure(question: MovableQuestion, earlierCwd?: string): SharingCure | undefined {
  const { invocation, naming } = question
  const root = movableRoot({ ...question, sharesDebugInfo: true, naming: { ...naming, namesFiles: false } })
  if (root === undefined) {
    const isOnlyObstacle = hasDebugInfo(invocation.options) && !naming.namesFiles && isMovableKind(question)
    return isOnlyObstacle ? { cause: 'debug-info', options: [] } : undefined
  }
  const options = [`-ffile-prefix-map=${root}=.`]
  const mapped = { ...invocation, options: [...invocation.options, { args: options, stage: 'compile' } as const] }
  if (movableRoot({ ...question, invocation: mapped }) === undefined)
    return naming.namesFiles ? { cause: 'file-macro', options: [] } : undefined
  if (options.every((option) => invocation.args.includes(option))) return undefined
  const isOfDebugInfo = movableRoot({ ...question, naming: { ...naming, namesFiles: false } }) === undefined
  // A prefix map helps only if the directory that it names has moved.
  const hasStayed = earlierCwd !== undefined && isBelow(earlierCwd, root)
  return { cause: isOfDebugInfo ? 'debug-info' : 'file-macro', options: hasStayed ? [] : options }
}
