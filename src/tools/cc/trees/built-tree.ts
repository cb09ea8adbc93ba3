import type { InputTree } from '../../../action/input-tree.ts'
import type { TargetDecision } from '../includes/default-search-path.ts'
import type { IncludeClosure, UnresolvedReason } from '../includes/include-closure.ts'
import type { SearchPathAnswer } from '../includes/search-paths.ts'
import type { FileNaming } from '../keys/movable.ts'
import type { TreeAccessors } from './tree-accessors.ts'

/** A compile's input tree, and what the scanner has learned about its files. */
export interface FitTree extends FileNaming, TreeAccessors {
  readonly kind: 'tree'
  readonly tree: InputTree
  /** Whether this build of the tree found no name that passes the test in a directory. It spares a `stat`, and is false if unsure. */
  lacked?(folder: string, test: (name: string) => boolean): boolean
  /** The search path that this build of the tree has used. */
  readonly searched?: SearchPathAnswer | undefined
  readonly decision?: TargetDecision | undefined
  /** For a call that also links, the options that the driver gives the linker. */
  readonly linkerSettings?: string | undefined
  readonly absoluteLookups?: IncludeClosure['absoluteLookups']
  readonly assemblesFiles?: IncludeClosure['assemblesFiles']
  readonly embeds?: IncludeClosure['embeds']
  /** Whether 0.6.0 and earlier may have stored a stale result for the same tree, which its key must not match. */
  readonly isRevised?: boolean
  /** Whether `__DATE__`, `__TIME__` or `__TIMESTAMP__` may be used. */
  readonly usesDate: boolean
  readonly usesTime: boolean
  readonly usesTimestamp: boolean
}

/** The inputs cannot be determined without running the preprocessor. */
export interface Unfit {
  readonly kind: 'unfit'
  readonly why: UnresolvedReason | 'link'
  /** The path of the file, or the option or variable, that made the scanner give up. */
  readonly cause?: string | undefined
}

/** Gives up on a tree. */
export function unfit(why: Unfit['why'], cause?: string): Unfit {
  return { kind: 'unfit', why, ...(cause !== undefined && { cause }) }
}
