import { HybridgridError, messageOf } from '../../base/errors.ts'
import type { Random } from '../../base/random.ts'
import { brokenLink, refuseMisnamed } from './misnamed-file.ts'
import { createSecretFile, readSecretFile, replaceSecretFile } from './secret-file.ts'
import { newerFormat, refuseNewerFormat } from './stored-formats.ts'
import { decodeTextFile } from './text-file.ts'

type MeshKeyCode = 'MESH_KEY_MISSING' | 'MESH_KEY_UNREADABLE' | 'MESH_KEY_MALFORMED' | 'MESH_KEY_EXISTS'

/** The mesh key cannot be read or created. */
export class MeshKeyError extends HybridgridError<{ readonly code: MeshKeyCode }> {
  constructor(code: MeshKeyCode, problem: string, hint: string, options?: ErrorOptions) {
    super({ code }, `${problem}\n  hint: ${hint}`, options)
  }
}

/** Length of a mesh key. Keys are random, not passwords, because anyone who connects can test guesses offline. */
export const MESH_KEY_BYTES = 32

/** Generates a mesh key and writes it to `file` in hex. Never overwrites an existing key. */
export async function newMeshKey({ random }: { readonly random: Random }, file: string): Promise<Uint8Array> {
  const hex = random.hex(MESH_KEY_BYTES)
  if (await createSecretFile(random, file, `${hex}\n`).catch(unusable(file))) return Buffer.from(hex, 'hex')
  const hint = 'all nodes need the same key; to replace it, first remove the file on each of them'
  throw new MeshKeyError('MESH_KEY_EXISTS', `a mesh key already exists in ${file}`, hint)
}

/** Writes a key in hex to `file`, in place of any key that is there. */
export function replaceMeshKey(random: Random, file: string, hex: string): Promise<void> {
  return replaceSecretFile(random, file, `${hex}\n`).catch(unusable(file))
}

/** Reads the mesh key from `file`. */
export async function readMeshKey(file: string): Promise<Uint8Array> {
  const bytes = await readSecretFile(file).catch(unusable(file))
  if (bytes === undefined) {
    const link = brokenLink(file)
    if (link !== undefined) {
      const problem = `the mesh key cannot be read: ${link} is a broken link`
      throw new MeshKeyError('MESH_KEY_UNREADABLE', problem, 'mount or restore what it points to')
    }
    refuseMisnamed(file)
    const hint = 'create one with `hg mesh key new`, then copy it to every node'
    throw new MeshKeyError('MESH_KEY_MISSING', `there is no mesh key in ${file}`, hint)
  }
  const text = decodeTextFile(file, bytes).trim()
  refuseNewerFormat(newerFormat('mesh key', file, text))
  if (isHexKey(text)) return Buffer.from(text, 'hex')
  const problem = `${file} does not contain a mesh key (${2 * MESH_KEY_BYTES} hex digits)`
  const hint = 'copy the file from another node, or create one with `hg mesh key new`'
  throw new MeshKeyError('MESH_KEY_MALFORMED', problem, hint)
}

/** Whether this is a mesh key in hex. */
export function isHexKey(value: unknown): value is string {
  return typeof value === 'string' && HEX_KEY.test(value)
}

const HEX_KEY = new RegExp(`^[0-9a-fA-F]{${2 * MESH_KEY_BYTES}}$`)

function unusable(file: string): (cause: unknown) => never {
  return (cause) => {
    const hint = 'check that the file belongs to the user the node runs as'
    const problem = `the mesh key ${file} cannot be used: ${messageOf(cause)}`
    throw new MeshKeyError('MESH_KEY_UNREADABLE', problem, hint, { cause })
  }
}
