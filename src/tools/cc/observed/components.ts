import type { LruCache } from '../../../base/collections/lru-cache.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import type { Queries } from '../../../toolchain/queries.ts'
import type { ListedInput } from '../../shared/input-lists.ts'
import type { ObservingComponents } from '../../shared/observed/observed-command.ts'
import type { Drivers } from '../toolchain/drivers.ts'

/** A set of options with which a local compile has needed nothing beyond its input tree and its toolchain. */
export interface PortableOptions {
  /** The further variables that they make the compiler read. */
  readonly variables: readonly ListedInput[]
  /** Until when a peer gets no such compile, because its compiler has found other files. */
  readonly pausedUntil: Map<PeerId, number>
}

/** What a node needs to observe gcc and clang. */
export interface CcObserving extends ObservingComponents {
  readonly drivers: Pick<Drivers, 'run'>
  readonly queries: Queries
  readonly portableOptions: LruCache<string, PortableOptions>
}
