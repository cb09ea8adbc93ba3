import { fields, flag, type Shaped } from '../base/data/shape.ts'

/** Set in the environment of a node that was started automatically. */
export const STARTED_BY_BUILD = 'HG_STARTED_BY_BUILD'
/** The name of the compiler that this build will probably call. */
export const LIKELY_COMPILER = 'HG_LIKELY_COMPILER'

/** Whether a node is in the mesh that a build names. */
export const isNodeFit = fields({
  hasKey: flag,
  /** Whether it was started with the same static peers. */
  hasPeers: flag,
  /** Whether a build has started it, and none is using it. */
  isReplaceable: flag,
})
export type NodeFit = Shaped<typeof isNodeFit>
