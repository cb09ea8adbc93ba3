import { dirname } from 'node:path'
import { added, fields, flag, nullable, type Shaped, text } from '../../base/data/shape.ts'
import { HybridgridError } from '../../base/errors.ts'
import type { Random } from '../../base/random.ts'
import { isHexKey, newMeshKey, readMeshKey, replaceMeshKey, storeMeshKey } from '../../node/settings/mesh-key.ts'
import { isPresent } from '../../node/settings/misnamed-file.ts'
import type { Settings } from '../../node/settings/settings-table.ts'
import { asDirectoryOwner } from './directory-owner.ts'
import { meshKeyFile } from './settings-files.ts'

/** A request to close the mesh. Without `key`, the machine's own key is used, or a new one if it has none. */
export const isKeyChange = fields({
  key: added(isHexKey),
  /** Whether `key` may replace the machine's own. */
  replaces: added(flag),
  /** A static peer to add until the node's process ends: `HOST:PORT`. */
  peer: added(text),
})
export type KeyChange = Shaped<typeof isKeyChange>

/** Where a node's mesh key belongs, and whether the node has one, in that file or in memory. */
export const isKeyLocation = fields({ file: text, hasKey: flag })
export type KeyLocation = Shaped<typeof isKeyLocation>

/** A node's answer to a `KeyChange`. */
export const isKeyChangeAnswer = fields({ restarts: flag, problem: nullable(text) })

export interface KeyChangeComponents {
  readonly random: Random
  readonly stateDirectory: string
}

export function keyLocation(stateDirectory: string, { meshKey }: Pick<Settings, 'meshKey'>): KeyLocation {
  const file = meshKey ?? meshKeyFile(stateDirectory)
  return { file, hasKey: isPresent(file) }
}

/** Writes the key file if the change calls for it, and returns the key that it then holds. */
export async function applyKeyChange(
  components: KeyChangeComponents,
  settings: Pick<Settings, 'meshKey'>,
  { key, replaces }: KeyChange,
): Promise<Uint8Array> {
  const { file, hasKey } = keyLocation(components.stateDirectory, settings)
  if (key !== undefined) {
    await asDirectoryOwner(dirname(file), () => (replaces ? replaceMeshKey : storeMeshKey)(components, file, key))
  } else if (!hasKey && settings.meshKey === undefined) {
    // A configured key that is missing is an error below: a new one would split the mesh.
    await asDirectoryOwner(dirname(file), () => newMeshKey(components, file))
  }
  return readMeshKey(file)
}

export interface KeyAnswersComponents extends KeyChangeComponents {
  readonly settings: () => Settings
  /** The key that the node runs with. */
  readonly meshKey: () => Uint8Array | undefined
  readonly restart: (settings: Settings) => void
}

/**
 * A running node's handlers for `hg mesh invite` and `hg mesh join`. The node writes the key itself, because only it
 * knows its flags, and a system service's files must belong to the service's user.
 */
export function keyAnswers(components: KeyAnswersComponents): ReadonlyMap<string, (args: unknown) => unknown> {
  const { stateDirectory, settings, meshKey, restart } = components
  const locate = (): KeyLocation => {
    const { file, hasKey } = keyLocation(stateDirectory, settings())
    return { file, hasKey: hasKey || meshKey() !== undefined }
  }
  const close = async (change: KeyChange): Promise<Shaped<typeof isKeyChangeAnswer>> => {
    try {
      const key = await applyKeyChange(components, settings(), change)
      const peers = [...new Set([...settings().peers, ...(change.peer === undefined ? [] : [change.peer])])]
      const restarts = !Buffer.from(key).equals(meshKey() ?? Buffer.alloc(0)) || peers.length > settings().peers.length
      if (restarts) restart({ ...settings(), meshKey: locate().file, peers })
      return { restarts, problem: null }
    } catch (error) {
      if (error instanceof HybridgridError) return { restarts: false, problem: error.message }
      throw error
    }
  }
  return new Map<string, (args: unknown) => unknown>([
    ['mesh-key-location', locate],
    ['close-mesh', (args) => (isKeyChange(args) ? close(args) : undefined)],
  ])
}
