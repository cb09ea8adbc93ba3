import { rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fields, flag, type Shaped, text } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { isWritable } from '../../base/files/temporary-folder.ts'
import type { Random } from '../../base/random.ts'
import { settingsFolder } from '../../base/state/settings-folder.ts'
import { MeshKeyError, newMeshKey, readMeshKey, replaceMeshKey } from './mesh-key.ts'
import { isPresent } from './misnamed-file.ts'

/** Where a machine's mesh key is, or will be. */
export const isKeyLocation = fields({
  file: text,
  /** Whether this is the key that the node makes by itself, which archives and buckets do not demand. */
  isAutomatic: flag,
  /** Whether other machines may have the key. That is assumed of every key that the user has supplied. */
  hasMembers: flag,
})
export type KeyLocation = Shaped<typeof isKeyLocation>

/** A mesh key as one machine hands it to another. */
export interface SharedKey extends Pick<KeyLocation, 'isAutomatic'> {
  /** In hex. */
  readonly meshKey: string
}

export const AUTOMATIC_KEY_FILE = 'auto-mesh.key'

/** The key that the settings name, or else `mesh.key`, or else the automatic one. */
export function keyLocation(stateDirectory: string, settings: { readonly meshKey: string | undefined }): KeyLocation {
  const supplied = settings.meshKey ?? meshKeyFile(stateDirectory)
  if (settings.meshKey !== undefined || isPresent(supplied)) {
    return { file: supplied, isAutomatic: false, hasMembers: isPresent(supplied) }
  }
  const file = automaticKeyFile(stateDirectory)
  return { file, isAutomatic: true, hasMembers: isPresent(file) && isPresent(membersMarker(file)) }
}

/** The default location of a supplied key, where `hg mesh key new` writes it. */
export function meshKeyFile(stateDirectory: string): string {
  return join(settingsFolder(stateDirectory), 'mesh.key')
}

/** Reads the key. A missing automatic one is created; a new key in place of a supplied one would split the mesh. */
export async function loadMeshKey(random: Random, { file, isAutomatic }: KeyLocation): Promise<Uint8Array> {
  if (isAutomatic && !isPresent(file)) {
    ifThere(() => rmSync(membersMarker(file)))
    await newMeshKey({ random }, file).catch((error: unknown) => {
      // Another process may have been quicker.
      if (!(error instanceof MeshKeyError && error.reason.code === 'MESH_KEY_EXISTS')) throw error
    })
  }
  return readMeshKey(file)
}

/** Records that another machine has the key. Throws if that cannot be written. */
export function noteMember({ file, isAutomatic }: KeyLocation): void {
  if (isAutomatic && !isPresent(membersMarker(file))) writeFileSync(membersMarker(file), '', { mode: 0o600 })
}

/** Replaces this machine's key with another machine's. A supplied key stays one, so all members treat storage alike. */
export async function storeSharedKey(
  { random, stateDirectory }: { readonly random: Random; readonly stateDirectory: string },
  location: KeyLocation,
  { meshKey, isAutomatic }: SharedKey,
): Promise<void> {
  const file = location.isAutomatic && !isAutomatic ? meshKeyFile(stateDirectory) : location.file
  await replaceMeshKey(random, file, meshKey)
  if (file === location.file) return noteMember(location)
  // Otherwise, removing `mesh.key` would return the machine to the mesh that it has left.
  for (const left of [location.file, membersMarker(location.file)]) rmSync(left, { force: true })
}

/** It lies beside the settings, unless those are another user's or read-only. */
function automaticKeyFile(stateDirectory: string): string {
  const folder = settingsFolder(stateDirectory)
  const [shared, own] = [join(folder, AUTOMATIC_KEY_FILE), join(stateDirectory, AUTOMATIC_KEY_FILE)]
  if (shared === own || isPresent(own)) return own
  const mayCreate = isWritable(folder) && ifThere(() => statSync(folder).uid) === process.geteuid?.()
  return mayCreate || isPresent(shared) ? shared : own
}

/** An empty file. Only its name counts. */
function membersMarker(keyFile: string): string {
  return `${keyFile}.shared`
}
