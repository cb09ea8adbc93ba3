import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import type { Starter } from '../networks/network-trust.ts'
import { MeshKeyError } from './mesh-key.ts'
import { isPresent } from './misnamed-file.ts'

/** Only its name counts. */
const NAME = 'private-mesh'

export interface PrivateMeshInit {
  readonly stateDirectory: string
  /** The directory of the settings. Under `sudo -E`, that is the state directory of the user's own node. */
  readonly settingsDirectory: string
  readonly hasKey: boolean
  readonly starter: Starter
}

/**
 * Records that a node runs with a mesh key, and throws `MeshKeyError` if a program would start it without one later.
 * The key file may have been deleted, or a flag or variable that named it may be missing. Only the user, who reads the
 * node's banner, can open the mesh again.
 */
export function keepMeshPrivate(
  log: Logger,
  { stateDirectory, settingsDirectory, hasKey, starter }: PrivateMeshInit,
): void {
  const file = join(stateDirectory, NAME)
  if (!hasKey && starter === 'program' && [file, join(settingsDirectory, NAME)].some(isPresent)) {
    throw new MeshKeyError(
      { code: 'MESH_KEY_MISSING', file },
      `the node last ran with a mesh key, and has none now\n  hint: restore the key as ${join(settingsDirectory, 'mesh.key')}, or run \`hg node start\` once to go on without one`,
    )
  }
  if (hasKey === isPresent(file)) return
  try {
    if (hasKey) writeFileSync(file, '')
    else rmSync(file)
  } catch (error) {
    log.warn('cannot record whether this node has a mesh key', { why: messageOf(error) })
  }
}
