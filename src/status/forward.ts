import type { Shaped } from '../base/data/shape.ts'
import { messageOf } from '../base/errors.ts'
import type { Logger } from '../base/log.ts'
import type { PeerId } from '../protocols/mesh.ts'
import { decodeStatusRequest, encodeStatusRequest, STATUS_PROTOCOL, type StatusPath } from '../protocols/status.ts'
import { type AskingComponents, askPeer, jsonHandler } from './json-answer.ts'
import { isMeshStatus, isWorkerList } from './snapshot.ts'

/** The mesh-wide status pages. */
const PAGE_SHAPES = { '/status': isMeshStatus, '/workers': isWorkerList }

/** A node's own view of the mesh, page by page. */
export type OwnPages = { readonly [Path in StatusPath]: () => Shaped<(typeof PAGE_SHAPES)[Path]> }

export interface MeshPageComponents extends AskingComponents {
  readonly log: Logger
  readonly own: OwnPages
  /** The coordinator, if it is another node. */
  readonly coordinator: () => PeerId | undefined
}

/** A page and whose view of the mesh it shows. */
export interface MeshPage {
  readonly view: 'coordinator' | 'own'
  readonly json: string
}

/** Fetches a page from the coordinator. Uses this node's own view if it is the coordinator, or if the request fails. */
export async function meshPage(components: MeshPageComponents, path: StatusPath): Promise<MeshPage> {
  const { log, own, coordinator } = components
  const peer = coordinator()
  if (peer === undefined) return { view: 'coordinator', json: JSON.stringify(own[path]()) }
  try {
    const page = await askPeer<unknown>(components, peer, STATUS_PROTOCOL, encodeStatusRequest(path), PAGE_SHAPES[path])
    return { view: 'coordinator', json: JSON.stringify(page) }
  } catch (error) {
    log.info('the coordinator did not send the mesh status', { path, why: messageOf(error) })
    return { view: 'own', json: JSON.stringify(own[path]()) }
  }
}

/** Serves `/hybridgrid/status/1.0.0` from this node's own view, so a request is never passed on twice. */
export function statusHandler({ clock, own }: Pick<MeshPageComponents, 'clock' | 'own'>) {
  return jsonHandler(clock, (request) => own[decodeStatusRequest(request)]())
}
