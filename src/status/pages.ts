import type { Shape } from '../base/data/shape.ts'
import type { StatusPath } from '../protocols/status.ts'
import { isMeshStatus, isWorkerList, type MeshStatus, type WorkerStatus } from './snapshot.ts'

/** The mesh-wide status pages and their content types. */
export interface Pages {
  readonly '/status': MeshStatus
  readonly '/workers': readonly WorkerStatus[]
}

/** A node's own view of the mesh, page by page. */
export type OwnPages = { readonly [Path in StatusPath]: () => Pages[Path] }

/** Validators for pages received from another node. */
export const PAGE_SHAPES: { readonly [Path in StatusPath]: Shape<Pages[Path]> } = {
  '/status': isMeshStatus,
  '/workers': isWorkerList,
}
