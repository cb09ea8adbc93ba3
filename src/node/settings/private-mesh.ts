import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import type { Starter } from '../networks/network-trust.ts'
import { MeshKeyError } from './mesh-key.ts'
import { isPresent } from './misnamed-file.ts'

export interface PrivateMeshInit {
  readonly stateDirectory: string
  readonly hasKey: boolean
  readonly starter: Starter
}

/**
 * Records that a node runs with a mesh key, and throws `MeshKeyError` if a program would start it without one later.
 * The key file may have been deleted, or a flag or variable that named it may be missing. Only the user, who reads the
 * node's banner, can open the mesh again.
 */
export function keepMeshPrivate(log: Logger, { stateDirectory, hasKey, starter }: PrivateMeshInit): void {
  const file = join(stateDirectory, 'private-mesh') // Only its name counts.
  if (hasKey === isPresent(file)) return
  if (!hasKey && starter === 'program') {
    throw new MeshKeyError(
      { code: 'MESH_KEY_MISSING', file },
      `the node last ran with a mesh key, and has none now\n  hint: restore the key as ${join(stateDirectory, 'mesh.key')}, or run \`hg node start\` once to go on without one`,
    )
  }
  try {
    if (hasKey) writeFileSync(file, '')
    else rmSync(file)
  } catch (error) {
    log.warn('cannot record whether this node has a mesh key', { why: messageOf(error) })
  }
}
